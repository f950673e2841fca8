package io.nexus.server.service.read;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.ReplicaIntegrity;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports the position, role and staleness of this node's replicas. Callers take that state before they read rows, so
 * the rows are at least as new as reported.
 *
 * <p>Querying Raft for every segment would cost more than the rest of a lookup, so lookups without a consistency
 * requirement share briefly cached state. A cached staleness stays a valid bound, because a replica only advances.
 * Thread-safe.
 */
final class LocalReplicas {
    /** How long the role and staleness of one replica are reused. */
    private static final long STATE_TTL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** How long the positions of all replicas are reused as one list. */
    private static final long SUMMARY_TTL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ClusterView cluster;
    private final RaftGroupView raftGroups;
    private final ReplicaIntegrity integrity;
    private final StoreReader reader;
    private final Map<Integer, CachedState> cachedStates = new ConcurrentHashMap<>();
    private volatile @Nullable CachedSegments cachedSegments;
    private volatile @Nullable Summary cachedSummary;

    private record CachedState(long takenAtNanos, SegmentRead state) {}

    private record CachedSegments(ClusterPlan topology, Set<Integer> segments) {}

    /** The state of all replicas. The staleness in {@code positions} is computed for the time when it expires. */
    private record Summary(Set<Integer> segments, long takenAtNanos, boolean allIntact, List<ReadPosition> positions) {}

    LocalReplicas(ClusterView cluster, RaftGroupView raftGroups, ReplicaIntegrity integrity, StoreReader reader) {
        this.cluster = cluster;
        this.raftGroups = raftGroups;
        this.integrity = integrity;
        this.reader = reader;
    }

    /** Returns every segment except the meta group, as the same object until the topology changes. */
    @SuppressWarnings("ReferenceEquality") // A new topology is a new object.
    Set<Integer> allSegments() {
        ClusterPlan topology = cluster.plan();
        CachedSegments cached = cachedSegments;
        if (cached == null || cached.topology != topology) {
            cached = new CachedSegments(
                    topology,
                    Collections.unmodifiableSet(
                            new TreeSet<>(topology.segments().boxed().toList())));
            cachedSegments = cached;
        }
        return cached.segments;
    }

    /** Returns false while the replica is suspected to be corrupt or is being replaced. */
    boolean isIntact(int segment) {
        return integrity.isIntact(segment);
    }

    boolean areIntact(Set<Integer> segments) {
        for (int segment : segments) {
            if (!isIntact(segment)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Runs a query against the replicas and returns one entry for each segment. Blocks on disk.
     *
     * @param exactStaleness false to accept cached state, which may overstate the staleness slightly
     */
    Map<Integer, SegmentRead> read(LookupQuery query, Set<Integer> segments, boolean exactStaleness) {
        Map<Integer, SegmentRead> reads = new TreeMap<>();
        for (int segment : segments) {
            reads.put(segment, exactStaleness ? currentState(segment) : recentState(segment));
        }
        reader.read(query, segments)
                .forEach((segment, found) ->
                        reads.computeIfPresent(segment, (key, state) -> state.withAllocations(found)));
        return reads;
    }

    /** Returns the state of a replica, without allocations. */
    SegmentRead currentState(int segment) {
        // The order matters: the clock, then the staleness, then the position. A later value can only be newer.
        long now = System.nanoTime();
        ReplicaRole role = ReplicaRole.of(raftGroups.group(segment));
        long stalenessMillis = cluster.stalenessMillis(segment);
        long asOfNanos = now - TimeUnit.MILLISECONDS.toNanos(Math.max(0, stalenessMillis));
        SegmentRead state =
                SegmentRead.ofReplica(segment, reader.position(segment), role, stalenessMillis >= 0, asOfNanos);
        cachedStates.put(segment, new CachedState(now, state));
        return state;
    }

    /** Like {@link #currentState}, but may reuse a cached role and staleness. */
    private SegmentRead recentState(int segment) {
        CachedState cached = cachedStates.get(segment);
        return cached != null && System.nanoTime() - cached.takenAtNanos < STATE_TTL_NANOS && isIntact(segment)
                ? cached.state.advancedTo(reader.position(segment))
                : currentState(segment);
    }

    /**
     * Runs a query that has no consistency requirement. Returns null if it finds nothing or a replica is not intact.
     *
     * @param mayBlock false to read only the store's in-memory data
     */
    @Nullable
    LookupResult find(LookupQuery query, Set<Integer> segments, boolean mayBlock) {
        if (segments == allSegments()) { // by identity: lookups in all segments share one summary
            Summary summary = summary(segments);
            Map<Integer, List<Allocation>> rows = summary.allIntact ? readRows(query, segments, mayBlock) : Map.of();
            return rows.isEmpty() ? null : LookupResult.of(rows.values(), summary.positions);
        }
        if (!areIntact(segments)) {
            return null;
        }
        List<SegmentRead> states = new ArrayList<>(segments.size());
        for (int segment : segments) {
            states.add(recentState(segment));
        }
        Map<Integer, List<Allocation>> rows = readRows(query, segments, mayBlock);
        return rows.isEmpty() ? null : LookupResult.of(rows.values(), SegmentRead.positions(states, System.nanoTime()));
    }

    private Map<Integer, List<Allocation>> readRows(LookupQuery query, Set<Integer> segments, boolean mayBlock) {
        return mayBlock ? reader.read(query, segments) : reader.readCached(query, segments);
    }

    private Summary summary(Set<Integer> all) {
        long now = System.nanoTime();
        Summary summary = cachedSummary;
        if (summary == null || summary.segments != all || now - summary.takenAtNanos >= SUMMARY_TTL_NANOS) {
            boolean allIntact = areIntact(all);
            List<ReadPosition> positions = all.stream()
                    .map(segment -> recentState(segment).position(now + SUMMARY_TTL_NANOS))
                    .toList();
            summary = new Summary(all, now, allIntact, positions);
            cachedSummary = summary;
        }
        return summary;
    }
}
