package io.nexus.server.service.read;

import static io.nexus.cluster.common.concurrent.Futures.guarded;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.crdt.Position;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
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
 * Reports the position and staleness of the local replicas for reads of many rows, such as listings. A reader first
 * calls {@link #await}, and takes the positions from the instance that it returns. Thread-safe; never blocks.
 *
 * @param caughtUpAt by segment, the local {@link System#nanoTime} as of which a read barrier found the replica to have every
 *     acknowledged write
 */
public record ReplicaFreshness(
        NodeStore store,
        ClusterView cluster,
        RaftGroupView raftGroups,
        ConsistencyWaiter waiter,
        Map<Integer, Long> caughtUpAt) {

    /** The bound is generous, because pools, ISPs and segments are rarely created. */
    private static final long CATALOGUE_STALENESS_MAX_MILLIS = 3_000;

    /**
     * Waits until the replicas are as fresh as requested, and returns an instance that reports the improved staleness.
     *
     * @param isKnown false if the request names a pool or pool group that this node does not know
     * @param segments see {@link ConsistencyWaiter#awaitConsistency}; not called if no wait is needed
     */
    public CompletableFuture<ReplicaFreshness> await(
            Requests.Freshness freshness, boolean isKnown, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return guarded(() -> await(RequestValidator.consistency(freshness), isKnown, segments, deadlineNanos));
    }

    /** Waits for the catalogue only. A consistency token of another segment is validated but not awaited. */
    public CompletableFuture<ReplicaFreshness> awaitCatalogue(Requests.Freshness freshness, long deadlineNanos) {
        return guarded(() -> {
            ReadConsistency consistency = RequestValidator.consistency(freshness);
            ConsistencyTokenValidator.requireSegment(consistency.token(), cluster.plan());
            return await(consistency.restrictedTo(META_SEGMENT), true, () -> Set.of(META_SEGMENT), deadlineNanos);
        });
    }

    private CompletableFuture<ReplicaFreshness> await(
            ReadConsistency consistency, boolean isKnown, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return !consistency.isStrict() && isKnown
                ? CompletableFuture.completedFuture(this)
                : waiter.awaitConsistency(consistency, segments, deadlineNanos)
                        .thenApply(barrierResult ->
                                new ReplicaFreshness(store, cluster, raftGroups, waiter, barrierResult));
    }

    /** Returns whether the local catalogue is stale enough that it may lack an entry. */
    public static boolean isCatalogueStale(ClusterView cluster) {
        long stalenessMillis = cluster.stalenessMillis(META_SEGMENT);
        return stalenessMillis < 0 || stalenessMillis > CATALOGUE_STALENESS_MAX_MILLIS;
    }

    /** Throws STALE_READ if the local catalogue is stale. Call it before reporting that an entry does not exist. */
    public void requireRecentCatalogue() {
        if (isCatalogueStale(cluster)) {
            throw staleCatalogue();
        }
    }

    /**
     * Guards a write to all pools. Without a pool it would reach no leader, so even a node that is cut off would report
     * success. Throws STALE_READ if the list is empty and the catalogue is stale.
     */
    public void requirePoolOrRecentCatalogue(List<PoolEntry> knownPools) {
        if (knownPools.isEmpty()) {
            requireRecentCatalogue();
        }
    }

    /** Returns the error of {@link #requireRecentCatalogue}. */
    public static RuntimeException staleCatalogue() {
        return Problem.retry(
                        Reason.STALE_READ,
                        Duration.ofSeconds(1),
                        "This node has had no recent contact with the catalogue's leader, so it may not know every"
                                + " pool or ISP. Retry, or use another node.")
                .exception();
    }

    public String selfId() {
        return cluster.selfId();
    }

    /** Returns the positions of all segments. Call it before reading rows, so that they are at least as new. */
    public Map<Integer, ReadPosition> positions() {
        Map<Integer, ReadPosition> all = new TreeMap<>();
        for (int segment = 0; segment < cluster.plan().groupCount(); segment++) {
            all.put(segment, position(segment));
        }
        return all;
    }

    /** Returns the position of one segment. Call it before reading its rows. */
    public ReadPosition position(int segment) {
        ReplicaRole role = ReplicaRole.of(raftGroups.group(segment));
        long staleness = stalenessMillis(segment);
        Position position = store.segment(segment).position();
        return position == null
                ? new ReadPosition(segment, 0, 0, staleness, role)
                : new ReadPosition(segment, position.incarnation(), position.seq(), staleness, role);
    }

    /** An unknown staleness (-1) stays unknown despite a barrier, because the replica may have become suspect since. */
    private long stalenessMillis(int segment) {
        long fromHeartbeats = cluster.stalenessMillis(segment);
        Long caughtUpNanos = caughtUpAt.get(segment);
        return caughtUpNanos == null
                ? fromHeartbeats
                : Math.min(fromHeartbeats, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - caughtUpNanos) + 1);
    }

    /** Selects the positions of the catalogue and of the pools' segments. */
    public static List<ReadPosition> select(Map<Integer, ReadPosition> all, Stream<PoolEntry> pools) {
        return select(all, segmentsOf(pools));
    }

    /** Returns the segments that a read of these pools depends on: their own and the catalogue's. */
    public static Set<Integer> segmentsOf(Stream<PoolEntry> pools) {
        return Stream.concat(Stream.of(META_SEGMENT), pools.map(PoolEntry::segment))
                .collect(Collectors.toSet());
    }

    /** Selects the positions of the given segments. */
    public static List<ReadPosition> select(Map<Integer, ReadPosition> all, Set<Integer> segments) {
        return all.values().stream()
                .filter(position -> segments.contains(position.segment()))
                .toList();
    }
}
