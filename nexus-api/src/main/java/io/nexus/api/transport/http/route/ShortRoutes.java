package io.nexus.api.transport.http.route;

import com.google.protobuf.Message;
import io.nexus.api.error.Problem;
import io.nexus.api.mapping.ProtoJson;
import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.AllocationService.Granted;
import io.nexus.api.service.allocation.AllocationService.Released;
import io.nexus.api.service.allocation.AllocationService.Renewed;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.lookup.LookupService.LookupView;
import io.nexus.api.transport.AllocationOperations;
import io.nexus.api.transport.AllocationOperations.Operation;
import io.nexus.api.transport.http.json.JsonFields;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.crdt.Token;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the routes without the {@code /api/v1} prefix. Their bodies are the gRPC messages as JSON, with the same field
 * names.
 */
public final class ShortRoutes {
    private final AllocationOperations operations;
    private final LookupService lookups;

    public ShortRoutes(AllocationService allocations, LookupService lookups) {
        this.operations = new AllocationOperations(allocations, lookups);
        this.lookups = lookups;
    }

    public void register(Routes routes) {
        routes.post("/allocate", write(operations.allocate, ShortRoutes::allocateRequest, Granted::token));
        routes.post("/offer", write(operations.offer, ShortRoutes::allocateRequest, Granted::token));
        routes.post("/confirm", write(operations.confirm, ShortRoutes::confirmRequest, Renewed::token));
        routes.post("/decline", write(operations.decline, ShortRoutes::releaseRequest, Released::token));
        routes.post("/release", write(operations.release, ShortRoutes::releaseRequest, Released::token));
        routes.post("/renew", write(operations.renew, ShortRoutes::renewRequest, Renewed::token));
        routes.get("/lookup", this::lookup);
    }

    private static <Q, T, R extends Message> Consumer<Exchange> write(
            Operation<Q, T, R> operation,
            BiFunction<Exchange, JsonFields, Q> parser,
            Function<T, @Nullable Token> token) {
        return exchange -> exchange.respond(
                operation.call().apply(parser.apply(exchange, exchange.body()), exchange.context()), result -> {
                    exchange.token(token.apply(result));
                    exchange.json(200, ProtoJson.of(operation.response().apply(result)));
                });
    }

    private static AllocateRequest allocateRequest(Exchange exchange, JsonFields body) {
        return RequestParser.allocate(exchange, body, "ttl_seconds", "prefix_length");
    }

    private static ConfirmRequest confirmRequest(Exchange exchange, JsonFields body) {
        return RequestParser.confirm(exchange, body.text("subscriber_id"), body, "ttl_seconds");
    }

    private static ReleaseRequest releaseRequest(Exchange exchange, JsonFields body) {
        return RequestParser.release(exchange, body.text("subscriber_id"), body);
    }

    private static RenewRequest renewRequest(Exchange exchange, JsonFields body) {
        return RenewRequest.newBuilder()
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
    }

    /** Takes query parameters instead of a request message, so it calls the service itself. */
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
