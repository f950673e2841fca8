package io.nexus.api.transport.http.route;

import io.nexus.api.error.Problem;
import io.nexus.api.mapping.ProtoJson;
import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.lookup.LookupService.LookupView;
import io.nexus.api.transport.http.json.JsonFields;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the routes without the {@code /api/v1} prefix. Their bodies are the gRPC messages as JSON, with the same field
 * names.
 */
public final class ShortRoutes {
    private final AllocationService allocations;
    private final LookupService lookups;

    public ShortRoutes(AllocationService allocations, LookupService lookups) {
        this.allocations = allocations;
        this.lookups = lookups;
    }

    public void register(Routes routes) {
        routes.post("/allocate", this::allocate);
        routes.post("/offer", this::offer);
        routes.post("/confirm", this::confirm);
        routes.post("/decline", this::decline);
        routes.post("/release", this::release);
        routes.post("/renew", this::renew);
        routes.get("/lookup", this::lookup);
    }

    private void allocate(Exchange exchange) {
        AllocateRequest request = RequestParser.allocate(exchange, exchange.body(), "ttl_seconds", "prefix_length");
        exchange.respond(allocations.allocate(request, exchange.context()), granted -> {
            exchange.token(granted.token());
            exchange.json(200, ProtoJson.of(ProtoMapper.response(granted)));
        });
    }

    private void offer(Exchange exchange) {
        AllocateRequest request = RequestParser.allocate(exchange, exchange.body(), "ttl_seconds", "prefix_length");
        exchange.respond(allocations.offer(request, exchange.context()), granted -> {
            exchange.token(granted.token());
            exchange.json(200, ProtoJson.of(ProtoMapper.response(granted)));
        });
    }

    private void confirm(Exchange exchange) {
        JsonFields body = exchange.body();
        ConfirmRequest request = RequestParser.confirm(exchange, body.text("subscriber_id"), body, "ttl_seconds");
        exchange.respond(allocations.confirm(request, exchange.context()), confirmed -> {
            exchange.token(confirmed.token());
            exchange.json(200, ProtoJson.of(ProtoMapper.response(confirmed)));
        });
    }

    private void decline(Exchange exchange) {
        JsonFields body = exchange.body();
        ReleaseRequest request = RequestParser.release(exchange, body.text("subscriber_id"), body);
        exchange.respond(allocations.decline(request, exchange.context()), declined -> {
            exchange.token(declined.token());
            exchange.json(200, ProtoJson.of(ProtoMapper.response(declined)));
        });
    }

    private void release(Exchange exchange) {
        JsonFields body = exchange.body();
        ReleaseRequest request = RequestParser.release(exchange, body.text("subscriber_id"), body);
        exchange.respond(allocations.release(request, exchange.context()), released -> {
            exchange.token(released.token());
            exchange.json(200, ProtoJson.of(ProtoMapper.response(released)));
        });
    }

    private void renew(Exchange exchange) {
        JsonFields body = exchange.body();
        RenewRequest request = RenewRequest.newBuilder()
                .setSubscriberId(body.text("subscriber_id"))
                .setPoolId(body.text("pool_id"))
                .setDuid(body.text("duid"))
                .setIaid(RequestParser.iaid(body))
                .setTtlSeconds(body.integer("ttl_seconds"))
                .setRequestId(body.text("request_id"))
                .setGeneration(body.integer("generation"))
                .setGatewayId(body.text("gateway_id"))
                .setCircuitId(body.text("circuit_id"))
                .setRetryAgeMs(exchange.retryAgeMillis())
                .build();
        exchange.respond(allocations.renew(request, exchange.context()), renewed -> {
            exchange.token(renewed.token());
            exchange.json(200, ProtoJson.of(ProtoMapper.response(renewed)));
        });
    }

    private void lookup(Exchange exchange) {
        String subscriber = exchange.queryOrEmpty("subscriber_id");
        String ip = exchange.queryOrEmpty("ip");
        if (subscriber.isEmpty() == ip.isEmpty()) {
            throw Problem.field("subscriber_id", "exactly one of subscriber_id and ip is required")
                    .exception();
        }
        String space = exchange.queryOrEmpty("space");
        CompletableFuture<LookupView> result = !subscriber.isEmpty()
                ? lookups.bySubscriber(subscriber, exchange.query("pool_id"), exchange.freshness(), exchange.context())
                : lookups.byAddress(ip, space, exchange.freshness(), exchange.context());
        exchange.respond(result, found -> {
            exchange.asOf(found.asOf());
            exchange.json(200, ProtoJson.of(ProtoMapper.response(found)));
        });
    }
}
