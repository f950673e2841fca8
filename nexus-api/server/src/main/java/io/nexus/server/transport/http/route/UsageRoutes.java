package io.nexus.server.transport.http.route;

import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.mapping.UsageMapper;
import io.nexus.server.service.usage.UsageQueryService;

/** Serves the utilization history and the address map of a pool or pool group. */
public final class UsageRoutes {
    private final UsageQueryService usage;

    public UsageRoutes(UsageQueryService usage) {
        this.usage = usage;
    }

    public void register(Routes routes) {
        routes.get("/api/v1/pools/{id}/usage", this::usage);
        routes.get("/api/v1/pools/{id}/map", this::map);
    }

    private void usage(Exchange exchange) {
        exchange.respond(usage.usage(exchange.path("id"), exchange.freshness(), exchange.context()), answer -> {
            exchange.asOf(answer.asOf());
            exchange.json(200, ProtoJson.withoutUnsetFields(UsageMapper.usage(answer)));
        });
    }

    private void map(Exchange exchange) {
        exchange.respond(
                usage.map(
                        exchange.path("id"), exchange.queryOrEmpty("prefix"), exchange.freshness(), exchange.context()),
                answer -> {
                    exchange.asOf(answer.asOf());
                    exchange.json(200, ProtoJson.of(UsageMapper.map(answer)));
                });
    }
}
