package io.nexus.server.transport.http.route;

import com.google.protobuf.Message;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.crdt.Token;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.allocation.AllocationService.Granted;
import io.nexus.server.service.allocation.AllocationService.Released;
import io.nexus.server.service.allocation.AllocationService.Renewed;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.lookup.LookupService.LookupView;
import io.nexus.server.service.sync.SyncService;
import io.nexus.server.transport.AllocationOperations;
import io.nexus.server.transport.AllocationOperations.Operation;
import io.nexus.server.transport.LargeRequestLimit;
import java.util.concurrent.CompletableFuture;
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
    private final SyncService sync;
    private final LargeRequestLimit pages = LargeRequestLimit.forPages();

    public ShortRoutes(AllocationService allocations, LookupService lookups, SyncService sync) {
        this.sync = sync;
        this.operations = new AllocationOperations(allocations, lookups);
        this.lookups = lookups;
    }

    public void register(Routes routes) {
        routes.post("/allocate", write(operations.allocate, AllocateRequest.getDefaultInstance(), Granted::token));
        routes.post("/offer", write(operations.offer, AllocateRequest.getDefaultInstance(), Granted::token));
        routes.post("/confirm", write(operations.confirm, ConfirmRequest.getDefaultInstance(), Renewed::token));
        routes.post("/decline", write(operations.decline, ReleaseRequest.getDefaultInstance(), Released::token));
        routes.post("/release", write(operations.release, ReleaseRequest.getDefaultInstance(), Released::token));
        routes.post("/renew", write(operations.renew, RenewRequest.getDefaultInstance(), Renewed::token));
        routes.post("/sync", this::sync);
        routes.get("/lookup", this::lookup);
    }

    private void sync(Exchange exchange) {
        exchange.respond(
                sync.sync(MessageParser.parseSync(exchange.pageBody(pages)), exchange.context()),
                response -> exchange.json(200, ProtoJson.of(response)));
    }

    private static <Q extends Message, T, R extends Message> Consumer<Exchange> write(
            Operation<Q, T, R> operation, Q prototype, Function<T, @Nullable Token> token) {
        return exchange -> {
            Q request = MessageParser.parse(prototype, exchange.body(), exchange.retryAgeMillis());
            exchange.respond(operation.call().apply(request, exchange.context()), result -> {
                exchange.token(token.apply(result));
                exchange.json(200, ProtoJson.of(operation.response().apply(result)));
            });
        };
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
