package io.nexus.server.service.allocation;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.StatusTable;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.PoolEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Keeps a retry to the targets of its first attempt. A call that first looks up what to change, such as the release of
 * everything a subscriber holds, would otherwise also change what was created since. Thread-safe, never blocks.
 *
 * <p>Pinning must not cost availability. If the Raft group that stores the pin does not answer in half of the remaining
 * time, a first attempt goes on without that pin. A call that states a retry age fails instead.
 *
 * <p>Without a pin, a retried renewal extends the lease again, a retried allocate may extend or move a later allocation, and a
 * retried release of a BNG also covers the pools that were created since.
 */
public record TargetPins(CommandRouter router) {
    /** Spreads the bits of pool instance and generation before the unit is added. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** The deadline for a pinning command. */
    public static long deadline(Idempotency idempotency, long deadlineNanos) {
        return idempotency.isRetry() ? deadlineNanos : deadlineNanos - (deadlineNanos - System.nanoTime()) / 2;
    }

    /** True if the call may go on without a pin after this failure. */
    public static boolean maySkip(Idempotency idempotency, Problem problem) {
        return !idempotency.isRetry() && StatusTable.row(problem.reason()).retryable();
    }

    /** Identifies one allocation; a later allocation of the same address has another key. */
    public static long key(Allocation allocation) {
        return key(allocation.instance(), allocation.generation(), allocation.unit());
    }

    static long key(int instance, long generation, long unit) {
        return ((long) instance << 32 | generation) * GOLDEN_RATIO + unit;
    }

    /** Returns those of the targets that the first attempt had too. */
    public <T> CompletableFuture<List<T>> retain(
            int segment,
            long commandId,
            Idempotency idempotency,
            List<T> targets,
            ToLongFunction<T> key,
            CallContext context) {
        List<Long> keys = targets.stream().map(key::applyAsLong).toList();
        return pin(segment, commandId, idempotency, keys, context).thenApply(first -> {
            Set<Long> pinned = new HashSet<>(first);
            return targets.stream()
                    .filter(target -> pinned.contains(key.applyAsLong(target)))
                    .toList();
        });
    }

    /** Returns the values that the first attempt passed. */
    public CompletableFuture<List<Long>> pin(
            int segment, long commandId, Idempotency idempotency, List<Long> values, CallContext context) {
        return pin(segment, commandId, idempotency, values, () -> CompletableFuture.completedFuture(values), context);
    }

    /**
     * Pins the targets of a subscriber's bulk call in the meta group, and returns those of the first attempt. If that group is
     * unavailable, a first attempt pins them in each segment that has a pool. A retry with an age therefore asks its targets' segments too.
     *
     * @param statics the segment of each static address by its key; these are rare, so every attempt asks their segments
     */
    CompletableFuture<List<Long>> pinBulk(
            long commandId,
            Idempotency idempotency,
            List<Allocation> allocations,
            Map<Long, Integer> statics,
            CallContext context) {
        Map<Long, Integer> segmentsByKey = new HashMap<>(statics);
        for (Allocation allocation : allocations) {
            PoolEntry pool = context.directory().byInstance(allocation.instance());
            segmentsByKey.put(key(allocation), pool == null ? META_SEGMENT : pool.segment());
        }
        List<Long> keys = List.copyOf(segmentsByKey.keySet());
        Supplier<CompletableFuture<List<Long>>> inAllSegments = () -> pinInEach(
                context.directory().all().stream().map(PoolEntry::segment), commandId, idempotency, keys, context);
        Map<Long, Integer> asked = idempotency.isRetry() ? segmentsByKey : statics;
        return pin(META_SEGMENT, commandId, idempotency, keys, inAllSegments, context)
                .thenCompose(pinned -> pinInEach(
                        pinned.stream().map(asked::get).filter(Objects::nonNull),
                        commandId,
                        idempotency,
                        pinned,
                        context));
    }

    /** Returns the keys that the pins of all these segments have. */
    private CompletableFuture<List<Long>> pinInEach(
            Stream<Integer> segments, long commandId, Idempotency idempotency, List<Long> keys, CallContext context) {
        return Futures.all(segments.distinct()
                        .map(segment -> pin(segment, commandId, idempotency, keys, context))
                        .toList())
                .thenApply(pins -> {
                    Set<Long> common = new HashSet<>(keys);
                    pins.forEach(pinned -> common.retainAll(new HashSet<>(pinned)));
                    return List.copyOf(common);
                });
    }

    private CompletableFuture<List<Long>> pin(
            int segment,
            long commandId,
            Idempotency idempotency,
            List<Long> values,
            Supplier<CompletableFuture<List<Long>>> ifSkipped,
            CallContext context) {
        if (!idempotency.hasReceipts()) {
            return CompletableFuture.completedFuture(values);
        }
        return Futures.either(
                router.submit(
                        segment,
                        commandId,
                        idempotency.once(new DedupCommand.Pin(values)),
                        context.withDeadline(deadline(idempotency, context.deadlineNanos()))),
                result -> CompletableFuture.completedFuture(((Outcome.Pinned) Outcomes.accepted(result)).targets()),
                problem -> maySkip(idempotency, problem)
                        ? ifSkipped.get()
                        : CompletableFuture.failedFuture(problem.exception()));
    }
}
