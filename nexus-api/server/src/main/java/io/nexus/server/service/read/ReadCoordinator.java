package io.nexus.server.service.read;

import static io.nexus.cluster.common.concurrent.Futures.guarded;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.server.service.ReadConsistency;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for reads that must meet a {@link ReadConsistency}. Every node has a replica of every segment, so the
 * coordinator reads locally and involves the segments' leaders only where the local replicas are not good enough.
 *
 * <ul>
 *   <li>{@link #lookup} finds the allocations of one subscriber or address. It first reads on the calling thread, and from
 *       memory only unless that is a lookup thread. Otherwise it continues in a {@link PendingLookup}, which can fall
 *       back to the leaders.
 *   <li>{@link #awaitConsistency} and {@link #readAfterBarrier} serve reads of many rows, which only the local store can answer.
 *       They wait at a {@link ReadBarrier} until the local replicas have caught up.
 * </ul>
 *
 * <p>Every read takes a replica's position and staleness before it reads the rows, so the rows are at least as new as
 * reported. Thread-safe. No method blocks unless its documentation says so.
 */
public final class ReadCoordinator implements ConsistencyWaiter {
    private final ClusterView cluster;
    private final LookupThreads executor;
    private final LocalReplicas replicas;
    private final ReadBarrier barrier;
    private final PendingLookup.Context lookupContext;

    /**
     * The result of a read from the local replicas.
     *
     * @param positions one for each segment that the read covers
     * @param lagging the segments, including the catalogue, whose replicas may lack acknowledged writes
     */
    public record LocalRead<T>(T value, List<ReadPosition> positions, Set<Integer> lagging) {}

    /** @param executor reads the store and may block; futures complete on it or on gRPC threads */
    public ReadCoordinator(ReadSources sources, LookupThreads executor) {
        this.cluster = sources.cluster();
        this.executor = executor;
        StoreReader reader = new StoreReader(sources.store(), sources.directory());
        this.replicas = new LocalReplicas(
                new UnusedSegmentView(cluster, sources.directory()), sources.raftGroups(), sources.integrity(), reader);
        LinearizableReader localLeader = new LinearizableReader(sources, executor);
        LeaderReads leaders = new LeaderReads(
                sources.peers(),
                sources.raftGroups(),
                localLeader,
                new LeaderReadBatcher(
                        sources.peers(), () -> cluster.plan().clusterId(), sources.termReports()::report, executor),
                sources.outageTimeoutNanos(),
                executor);
        this.barrier = new ReadBarrier(cluster, sources.directory(), sources.waiters(), replicas, leaders, executor);
        this.lookupContext =
                new PendingLookup.Context(cluster, sources.directory(), reader, replicas, barrier, leaders, executor);
    }

    /** Returns every segment of the current topology, without the meta group. */
    public Set<Integer> allSegments() {
        return replicas.allSegments();
    }

    /**
     * Looks up allocations. The result is empty only if leaders have confirmed that; see {@link PendingLookup}.
     *
     * @param pool the pool that the local directory associates with the query; null to search all segments
     */
    public CompletableFuture<LookupResult> lookup(
            LookupQuery query, @Nullable PoolEntry pool, ReadConsistency consistency, long deadlineNanos) {
        Set<Integer> all = allSegments();
        Set<Integer> segments = pool == null ? all : Set.of(pool.segment());
        return guarded(() -> {
            ConsistencyTokenValidator.requireSegment(consistency.token(), cluster.plan());
            // A lookup thread reads the disk at once: RocksDB's exception for a cache miss costs more than that read.
            boolean mayBlock = executor.ownsCurrentThread();
            LookupResult found = consistency.isStrict() ? null : lookupInline(query, segments, mayBlock);
            if (found != null) {
                return CompletableFuture.completedFuture(found);
            }
            PendingLookup pending = new PendingLookup(lookupContext, query, segments, all, consistency, deadlineNanos);
            return mayBlock && !consistency.isStrict() && replicas.areIntact(segments)
                    ? pending.confirmMiss()
                    : pending.start();
        });
    }

    /** Returns null if nothing is found, the read would need the disk, or a replica is not intact. */
    public @Nullable LookupResult lookupCached(LookupQuery query, Set<Integer> segments) {
        return lookupInline(query, segments, false);
    }

    /**
     * The fast path, which serves most lookups. It runs on the calling thread, because a handoff to another thread and
     * back would cost as much as the lookup itself.
     */
    private @Nullable LookupResult lookupInline(LookupQuery query, Set<Integer> segments, boolean mayBlock) {
        try {
            return replicas.find(query, segments, mayBlock);
        } catch (RuntimeException e) {
            // Usually the rows are not in memory. A real failure recurs on the slow path, which reports it.
            return null;
        }
    }

    /** Searches all local replicas, which may lag, and never asks a leader. Blocks on disk. */
    public LookupResult lookupLocal(LookupQuery query) {
        return SegmentRead.merge(replicas.read(query, allSegments(), false).values(), System.nanoTime());
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> awaitConsistency(
            ReadConsistency consistency, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return guarded(() -> {
            ConsistencyTokenValidator.requireSegment(consistency.token(), cluster.plan());
            return barrier.require(consistency, segments, Map.of(), deadlineNanos);
        });
    }

    /**
     * Runs a read once the local replicas have every write that was acknowledged before this call. If a leader is
     * unreachable or a replica does not catch up in time, the read still runs and reports the segment as lagging.
     *
     * @param consistency the minimum; the future fails if it cannot be met
     * @param segments the segments that the read covers; called again as the catalogue catches up
     * @param read runs on the executor and may block on disk
     */
    public <T> CompletableFuture<LocalRead<T>> readAfterBarrier(
            LookupQuery query,
            ReadConsistency consistency,
            Supplier<Set<Integer>> segments,
            Supplier<T> read,
            long deadlineNanos) {
        return barrier.bestEffort(query, segments, deadlineNanos)
                .thenCompose(caughtUpAt -> barrier.require(consistency, segments, caughtUpAt, deadlineNanos))
                .thenApplyAsync(caughtUpAt -> readLocal(segments.get(), caughtUpAt, read), executor);
    }

    /** Runs a read on the calling thread without a barrier, so every segment counts as lagging. Blocks on disk. */
    public <T> LocalRead<T> readLocal(Set<Integer> segments, Supplier<T> read) {
        return readLocal(segments, Map.of(), read);
    }

    private <T> LocalRead<T> readLocal(Set<Integer> segments, Map<Integer, Long> caughtUpAt, Supplier<T> read) {
        Set<Integer> lagging = new TreeSet<>(segments);
        lagging.add(META_SEGMENT);
        lagging.removeIf(segment -> caughtUpAt.containsKey(segment) && replicas.isIntact(segment));
        List<SegmentRead> states = new ArrayList<>(segments.size());
        for (int segment : segments) {
            SegmentRead state = replicas.currentState(segment);
            Long nanos = caughtUpAt.get(segment);
            states.add(nanos == null || lagging.contains(segment) ? state : state.caughtUpAt(nanos));
        }
        T value = read.get();
        return new LocalRead<>(value, SegmentRead.positions(states, System.nanoTime()), lagging);
    }
}
