package io.nexus.server.transport.http.route;

import io.nexus.api.v1.ListEventsRequest;
import io.nexus.api.v1.ListRefusalsRequest;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.service.events.EventQueryService;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Serves the lists of recent events and of refused logins and allocations. */
public final class EventRoutes {
    private final EventQueryService queries;

    public EventRoutes(EventQueryService queries) {
        this.queries = queries;
    }

    public void register(Routes routes) {
        routes.get("/api/v1/events", this::events);
        routes.get("/api/v1/refusals", this::refusals);
    }

    private void events(Exchange exchange) {
        String kinds = exchange.queryOrEmpty("kind");
        ListEventsRequest request = ListEventsRequest.newBuilder()
                .addAllKinds(kinds.isEmpty() ? List.of() : List.of(kinds.split(",", -1)))
                .setPool(exchange.queryOrEmpty("pool"))
                .setBng(exchange.queryOrEmpty("bng"))
                .setSinceSeconds(exchange.duration("since", ChronoUnit.SECONDS))
                .setLimit(EventQueryService.limit(exchange.integer("limit")))
                .build();
        exchange.respond(
                queries.events(request, exchange.context()), response -> exchange.json(200, ProtoJson.of(response)));
    }

    private void refusals(Exchange exchange) {
        ListRefusalsRequest request = ListRefusalsRequest.newBuilder()
                .setSubscriber(exchange.queryOrEmpty("subscriber"))
                .setPool(exchange.queryOrEmpty("pool"))
                .setBng(exchange.queryOrEmpty("bng"))
                .setSinceSeconds(exchange.duration("since", ChronoUnit.SECONDS))
                .setLimit(EventQueryService.limit(exchange.integer("limit")))
                .build();
        exchange.respond(
                queries.refusals(request, exchange.context()), response -> exchange.json(200, ProtoJson.of(response)));
    }
}
