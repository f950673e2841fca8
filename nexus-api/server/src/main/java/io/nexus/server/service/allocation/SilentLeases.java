package io.nexus.server.service.allocation;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/**
 * Adds to POOL_EXHAUSTED how many leases silent BNGs hold. The node adds this, because the texts of the state machine's
 * rejections are replicated state and never change.
 *
 * @param byPool counts those leases by pool id; must not block
 */
record SilentLeases(ToLongFunction<String> byPool) {
    /** @param id the pool or pool group in which the call allocates */
    <T> CompletableFuture<T> explain(String id, CompletableFuture<T> call, CallContext context) {
        return call.exceptionallyCompose(thrown -> {
            Problem problem = Problems.of(thrown);
            long leases = problem.reason() == Reason.POOL_EXHAUSTED ? count(id, context) : 0;
            if (leases == 0) {
                return call;
            }
            throw new Problem(
                            problem.reason(),
                            problem.message() + " Silent BNGs hold " + leases + (leases == 1 ? " lease" : " leases")
                                    + "; see `nexus bng list`. If a BNG's sessions have ended, run `nexus release"
                                    + " --bng BNG --pool " + id
                                    + " --if-silent`, which also frees addresses that are in use.",
                            problem.field(),
                            problem.retryAfter())
                    .exception();
        });
    }

    private long count(String id, CallContext context) {
        GroupEntry group = context.resolver().localGroup(id);
        return (group == null ? List.of(id) : group.pools())
                .stream().mapToLong(byPool).sum();
    }
}
