package io.nexus.server.alert;

import io.nexus.api.v1.DismissCollisionsRequest;
import io.nexus.api.v1.DismissCollisionsResponse;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.statemachine.command.DismissCollisions;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.PoolEntry;
import java.util.concurrent.CompletableFuture;

/** Dismisses the collisions that an operator has dealt with. Thread-safe; never blocks. */
public record CollisionService(CommandRouter router) {
    public CompletableFuture<DismissCollisionsResponse> dismiss(
            DismissCollisionsRequest request, Idempotency idempotency, CallContext context) {
        String poolId = RequestValidator.pool("pool_id", request.getPoolId());
        if (request.getAll() != request.getIp().isEmpty()) {
            throw Problem.field("ip", "Name an address, or else set all.").exception();
        }
        return new PoolCommands(router)
                .submitOnce(
                        poolId,
                        context.ids().of("dismiss collisions", poolId, idempotency.requestId()),
                        idempotency,
                        pool -> new DismissCollisions(
                                pool.instance(),
                                request.getAll() ? DismissCollisions.ALL_UNITS : unit(pool, request.getIp())),
                        context,
                        request.getIp())
                .thenApply(result -> DismissCollisionsResponse.newBuilder()
                        .setDismissed((int) result.accepted().count())
                        .setMore(result.accepted().count() == DismissCollisions.ROWS_MAX)
                        .build());
    }

    private static long unit(PoolEntry pool, String ip) {
        return AddressPlan.of(pool.spec())
                .unitOnceContaining(RequestValidator.value("ip", AddressText.parseAddressOrPrefix(ip)))
                .orElseThrow(() -> Problem.field(
                                "ip", "%s is not in pool %s.", ip, pool.spec().id())
                        .exception());
    }
}
