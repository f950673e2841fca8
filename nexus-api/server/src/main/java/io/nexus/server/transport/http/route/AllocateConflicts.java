package io.nexus.server.transport.http.route;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.StatusTable;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.statemachine.model.Reason;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the status of a refused {@code POST /api/v1/allocations}. The BNG client reads 409 as "already allocated",
 * looks the subscriber up and uses that address with the mask and default gateway of the pool that it asked for. A
 * subscriber with an address in another pool therefore gets 422.
 */
record AllocateConflicts(LookupService lookups) {
    private static final int UNPROCESSABLE = 422;
    private static final long LOOKUP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The conflicts of a request with only a pool and a subscriber, which is all that the BNG client sends. */
    private static final Set<Reason> AMBIGUOUS_CONFLICTS = EnumSet.of(
            Reason.POOL_EXHAUSTED,
            Reason.POOL_DRAINING,
            Reason.POOL_SEALED,
            Reason.POOL_CHANGED,
            Reason.SUBSCRIBER_LIMIT);

    /** Never fails. If the lookup fails, the status is 422, which no client takes for a success. */
    CompletableFuture<Integer> status(AllocateRequest request, Problem problem, CallContext context) {
        int usualStatus = StatusTable.row(problem.reason()).http();
        if (!AMBIGUOUS_CONFLICTS.contains(problem.reason())) {
            return CompletableFuture.completedFuture(usualStatus);
        }
        long now = System.nanoTime();
        CallContext step = context.withDeadline(now + Math.min(context.deadlineNanos() - now, LOOKUP_TIMEOUT_NANOS));
        return lookups.bySubscriber(request.getSubscriberId(), null, Requests.Freshness.ANY, step)
                .thenApply(found -> found.allocations().stream()
                        .anyMatch(view -> !view.allocation().poolId().equals(request.getPoolId())))
                .exceptionally(unknown -> true)
                .thenApply(holdsElsewhere -> holdsElsewhere ? UNPROCESSABLE : usualStatus);
    }
}
