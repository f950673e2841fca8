package io.nexus.server.radius;

import io.nexus.cluster.common.concurrent.Scheduler;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Brings the local replica of the catalogue up to date for a login whose realm or named pool it lacks, because the ISP or
 * the pool may have just been created. Concurrent logins share a read barrier. Thread-safe, never blocks.
 */
final class LoginCatchUp {
    /** Allows for a shared read barrier and one of the login's own, and is well below a RADIUS client's timeout. */
    private static final long BRIEF_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ReplicaFreshness replicas;
    private final Scheduler scheduler;

    LoginCatchUp(ReplicaFreshness replicas, Scheduler scheduler) {
        this.replicas = replicas;
        this.scheduler = scheduler;
    }

    /** For a login that would be refused. It loses nothing by waiting, so this fails unless the replica catches up. */
    CompletableFuture<?> beforeRefusal(CallContext context) {
        return replicas.awaitCatalogue(Requests.Freshness.LINEARIZABLE, context.deadlineNanos());
    }

    /**
     * For a login that would be accepted without an address from Nexus. Most such users need none, and a missing leader must
     * not keep them out, so the login continues with the local replica if no leader responds soon. This fails only if the
     * leader has responded and the replica remains behind it.
     */
    CompletableFuture<?> beforeAcceptance(CallContext context) {
        long now = System.nanoTime();
        long waitNanos = Math.min(BRIEF_WAIT_NANOS, (context.deadlineNanos() - now) / 2);
        CompletableFuture<Boolean> caughtUp = replicas.awaitCatalogue(Requests.Freshness.LINEARIZABLE, now + waitNanos)
                .thenApply(current -> true)
                .exceptionallyCompose(thrown -> Problems.of(thrown).reason() == Reason.STALE_READ
                        ? CompletableFuture.failedFuture(thrown)
                        : CompletableFuture.completedFuture(false));
        if (!caughtUp.isDone()) {
            // If this node is the leader and has lost its quorum, its leadership check outlasts the barrier's deadline.
            scheduler.schedule(TimeUnit.NANOSECONDS.toMillis(waitNanos), () -> caughtUp.complete(false));
        }
        return caughtUp;
    }
}
