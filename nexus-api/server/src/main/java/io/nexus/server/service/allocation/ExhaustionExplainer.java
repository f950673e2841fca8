package io.nexus.server.service.allocation;

import io.nexus.api.v1.AddressCounts;
import io.nexus.api.v1.AddressWait;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.AddressStatusText;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/**
 * Adds to POOL_EXHAUSTED which addresses are withheld, and how many leases silent BNGs hold. The node adds this, because the texts of the
 * state machine's rejections are replicated state and never change. Reads only memory.
 *
 * @param silentLeasesByPool counts the leases of silent BNGs by pool id; must not block
 */
record ExhaustionExplainer(ToLongFunction<String> silentLeasesByPool) {
    /** Keeps the message short enough for a log line. */
    private static final int WAITS_MAX = 2;

    /** @param id the pool or pool group in which the call allocates */
    <T> CompletableFuture<T> explain(String id, CompletableFuture<T> call, CallContext context) {
        return call.exceptionallyCompose(thrown -> {
            Problem problem = Problems.of(thrown);
            if (problem.reason() != Reason.POOL_EXHAUSTED) {
                return call;
            }
            Problem explained = withWaits(problem, id, context);
            throw withMessage(explained, explained.message() + silentLeases(id, context))
                    .exception();
        });
    }

    /**
     * Replaces the stored message, whose counts overlap, if this node's replica shows the same exhaustion. The replica may also lag, or the
     * pool may have another reason to refuse, and the waits then follow the stored message.
     */
    static Problem withWaits(Problem problem, String id, CallContext context) {
        if (problem.reason() != Reason.POOL_EXHAUSTED) {
            return problem;
        }
        boolean isGroup = context.resolver().localGroup(id) != null;
        List<PoolEntry> pools = poolIds(id, context).stream()
                .map(context.directory()::byId)
                .filter(Objects::nonNull)
                .filter(pool -> !pool.spec().terms().draining())
                .toList();
        AddressCounts counts = new AddressStatusText(context.directory(), context.scope()).counts(pools);
        StringBuilder message = new StringBuilder(
                counts.getFree() > 0 || counts.getReserved() + counts.getWithheld() == 0
                        ? problem.message()
                        : (isGroup ? "Pool group " : "Pool ") + id + " is exhausted: " + counts.getLeased()
                                + " leased, " + counts.getReserved() + " reserved and " + counts.getWithheld()
                                + " withheld.");
        List<AddressWait> waits = counts.getWithheldForList();
        for (AddressWait wait : waits.subList(0, Math.min(WAITS_MAX, waits.size()))) {
            message.append(' ').append(AddressStatusText.sentence(wait, isGroup));
            if (!wait.getCommand().isEmpty()) {
                message.append(' ').append(AddressStatusText.remedy(wait.getCommand()));
            }
        }
        if (waits.size() > WAITS_MAX) {
            message.append(isGroup ? " `nexus group show " : " `nexus pool show ")
                    .append(id)
                    .append("` lists further waits.");
        }
        return withMessage(problem, message.toString());
    }

    private String silentLeases(String id, CallContext context) {
        long leases =
                poolIds(id, context).stream().mapToLong(silentLeasesByPool).sum();
        return leases == 0
                ? ""
                : " Silent BNGs hold " + leases + (leases == 1 ? " lease" : " leases")
                        + "; see `nexus bng list`. If a BNG's sessions have ended, run `nexus release --bng BNG --pool "
                        + id + " --if-silent`, which also frees addresses that are in use.";
    }

    private static List<String> poolIds(String id, CallContext context) {
        GroupEntry group = context.resolver().localGroup(id);
        return group == null ? List.of(id) : group.pools();
    }

    private static Problem withMessage(Problem problem, String message) {
        return new Problem(problem.reason(), message, problem.field(), problem.retryAfter());
    }
}
