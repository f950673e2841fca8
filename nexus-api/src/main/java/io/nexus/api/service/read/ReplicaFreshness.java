package io.nexus.api.service.read;

import static io.nexus.api.common.concurrent.Futures.guarded;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.error.Problem;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.Requests;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.NodeStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How far this node's copies of the segments are and how old at most, for answers that are read from many rows.
 * Thread-safe, never blocks.
 *
 * @param level since when copies are known to have everything that their owners had, by this node's nanoTime
 */
public record ReplicaFreshness(
        NodeStore store,
        ClusterView cluster,
        RaftGroupView groups,
        ConsistencyWaiter waiter,
        Map<Integer, Long> level) {

    /** Pools, ISPs and segments are made seldom, a few times in a cluster's life. */
    private static final long CATALOGUE_AGE_MILLIS = 3_000;

    /** As old as the heartbeats say. */
    public ReplicaFreshness(NodeStore store, ClusterView cluster, RaftGroupView groups, ConsistencyWaiter waiter) {
        this(store, cluster, groups, waiter, Map.of());
    }

    /**
     * The same copies once they are as fresh as a caller wants them.
     *
     * @param isKnown false: a pool or a group is named that this node does not know
     * @param segments as in {@link ConsistencyWaiter#level}; not asked for where the copies will do as they are
     */
    public CompletableFuture<ReplicaFreshness> once(
            Requests.Freshness freshness, boolean isKnown, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return guarded(() -> once(RequestValidator.consistency(freshness), isKnown, segments, deadlineNanos));
    }

    /** The same for what is in the catalogue alone: a write elsewhere is of no consequence there. */
    public CompletableFuture<ReplicaFreshness> catalogueOnce(Requests.Freshness freshness, long deadlineNanos) {
        return guarded(() -> {
            ReadConsistency demand = RequestValidator.consistency(freshness);
            ConsistencyTokenValidator.requireSegment(demand.token(), cluster.plan());
            return once(demand.in(META_SEGMENT), true, () -> Set.of(META_SEGMENT), deadlineNanos);
        });
    }

    private CompletableFuture<ReplicaFreshness> once(
            ReadConsistency demand, boolean isKnown, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return !demand.strict() && isKnown
                ? CompletableFuture.completedFuture(this)
                : waiter.level(demand, segments, deadlineNanos)
                        .thenApply(since -> new ReplicaFreshness(store, cluster, groups, waiter, since));
    }

    /** There may be something in the catalogue that this node has not heard of. */
    public static boolean isCatalogueOld(ClusterView cluster) {
        long age = cluster.stalenessMillis(META_SEGMENT);
        return age < 0 || age > CATALOGUE_AGE_MILLIS;
    }

    /** To be called before a final answer that rests on something not being there: another node may know it. */
    public void requireRecentCatalogue() {
        if (isCatalogueOld(cluster)) {
            throw Problem.retry(
                            Reason.STALE_READ,
                            Duration.ofSeconds(1),
                            "this node has not heard of the catalogue's owner lately, and there may be a pool or an ISP that it"
                                    + " does not know: try again, or ask another node")
                    .exception();
        }
    }

    /** This node's id. */
    public String selfId() {
        return cluster.selfId();
    }

    /** Of all segments, to be asked before anything is read: what is read is at least of then. */
    public Map<Integer, ReadPosition> now() {
        Map<Integer, ReadPosition> all = new TreeMap<>();
        for (int segment = 0; segment < cluster.plan().groupCount(); segment++) {
            all.put(segment, of(segment));
        }
        return all;
    }

    /** Of one segment, before it is read; 0 is the catalogue. */
    public ReadPosition of(int segment) {
        ReplicaRole role = ReplicaRole.of(groups.group(segment));
        long staleness = stalenessMillis(segment);
        Position position = store.segment(segment).position();
        return position == null
                ? new ReadPosition(segment, 0, 0, staleness, role)
                : new ReadPosition(segment, position.incarnation(), position.seq(), staleness, role);
    }

    /** An age that is not known stays so: the copy may have been found to be wrong since. */
    private long stalenessMillis(int segment) {
        long heard = cluster.stalenessMillis(segment);
        Long since = level.get(segment);
        return since == null ? heard : Math.min(heard, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since) + 1);
    }

    /** Those of the catalogue and of the pools' segments. */
    public static List<ReadPosition> pick(Map<Integer, ReadPosition> all, Stream<PoolEntry> pools) {
        Set<Integer> segments = pools.map(PoolEntry::segment).collect(Collectors.toSet());
        segments.add(META_SEGMENT);
        return pick(all, segments);
    }

    /** Those of the segments that were read. */
    public static List<ReadPosition> pick(Map<Integer, ReadPosition> all, Set<Integer> segments) {
        return all.values().stream()
                .filter(row -> segments.contains(row.segment()))
                .toList();
    }
}
