package io.nexus.server.service.pool;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Keeps a limited provisioner from widening its scope, or that of another credential, by a change to the catalogue.
 * Thread-safe; never blocks.
 */
final class ProvisioningGuard {
    static final int ANY_REVISION = -1;

    private final ReplicaFreshness freshness;

    ProvisioningGuard(ReplicaFreshness freshness) {
        this.freshness = freshness;
    }

    /**
     * Runs a change. For a limited caller, the local catalogue catches up first, so that the checks do not count a pool that
     * has left the scope. The rejections that may name another tenant's pool, pool group or ISP get a neutral message.
     */
    <T> CompletableFuture<T> run(CallContext context, Supplier<CompletableFuture<T>> change) {
        if (context.scope().isUnlimited()) {
            return context.isForced()
                    ? Futures.guarded(change)
                    : tryToCatchUp(context).thenCompose(caughtUp -> Futures.guarded(change));
        }
        return Futures.guarded(() -> freshness.awaitCatalogue(Requests.Freshness.LINEARIZABLE, context.deadlineNanos()))
                .thenCompose(caughtUp -> change.get())
                .exceptionally(thrown -> {
                    throw redacted(Problems.of(thrown)).exception();
                });
    }

    /**
     * Returns the revision that a write must find. A limited caller's write applies only to the revision that was checked
     * against its scope, so it cannot name a later one, which a concurrent write of the operator may create.
     */
    static int expectedRevision(int checked, int requested, CallContext context) {
        if (context.scope().isUnlimited()) {
            return requested;
        }
        if (requested > checked) {
            throw revisionMismatch(checked, requested);
        }
        return requested == ANY_REVISION ? checked : requested;
    }

    static RuntimeException revisionMismatch(int current, int requested) {
        return Problem.of(Reason.VERSION_MISMATCH, "The revision is %d, not %d. Read it again.", current, requested)
                .exception();
    }

    private static Problem redacted(Problem problem) {
        String message = switch (problem.reason()) {
            case POOL_OVERLAPS -> "The addresses overlap another pool of the address space. Choose other addresses.";
            case POOL_EXISTS -> "The id belongs to a pool or pool group with other settings. Choose another id.";
            case POOL_IN_USE ->
                "The pool or pool group is in use. Release its allocations, and remove it from every pool group and ISP.";
            case REALM_TAKEN -> "The realm belongs to another ISP.";
            case INVALID_FIELD ->
                "radius_attribute".equals(problem.field()) && problem.message().contains("group")
                        ? "The pools of a pool group must agree on the RADIUS attribute. Remove the pool from its groups first."
                        : problem.message();
            default -> problem.message();
        };
        return new Problem(problem.reason(), message, problem.field(), problem.retryAfter());
    }

    /**
     * Lets {@link ConfigurationGuard} see the changes that were made through other nodes. If the leader does not respond, the write
     * itself reports that with the usual error.
     */
    private CompletableFuture<Boolean> tryToCatchUp(CallContext context) {
        return Futures.guarded(() -> freshness.awaitCatalogue(
                        Requests.Freshness.LINEARIZABLE, Futures.partialDeadline(context.deadlineNanos(), 4)))
                .handle((replicas, thrown) -> thrown == null);
    }
}
