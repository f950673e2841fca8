package io.nexus.server.service.pool;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.SegmentPools;
import io.nexus.server.service.history.UnitReader;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.pool.PoolService.PoolView;
import io.nexus.server.service.read.IdPage;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Reads pools, their usage and their reservations with the requested consistency. Thread-safe; never blocks. */
public final class PoolReader {

    private final PoolService pools;
    private final LookupService lookups;

    public PoolReader(PoolService pools, LookupService lookups) {
        this.pools = pools;
        this.lookups = lookups;
    }

    /**
     * The result of a pool read.
     *
     * @param asOf the positions of the catalogue and of the pools' segments
     * @param next the token of the next page; empty on the last page
     */
    public record PoolListing(List<PoolView> pools, List<ReadPosition> asOf, String next) {
        private static PoolListing of(Map<Integer, ReadPosition> positions, List<PoolView> pools) {
            return of(positions, pools, "");
        }

        private static PoolListing of(Map<Integer, ReadPosition> positions, List<PoolView> pools, String next) {
            return new PoolListing(
                    pools, ReplicaFreshness.select(positions, pools.stream().map(PoolView::entry)), next);
        }
    }

    /** Reads one pool. Fails with NO_SUCH_POOL if it does not exist. */
    public CompletableFuture<PoolListing> get(String id, Requests.Freshness freshness, CallContext context) {
        if (freshness.equals(Requests.Freshness.ANY)) {
            Map<Integer, ReadPosition> positions = pools.replicaFreshness().positions();
            return pools.get(id, context).thenApply(pool -> PoolListing.of(positions, List.of(pool)));
        }
        String poolId = RequestValidator.pool("id", id);
        return awaitConsistency(List.of(poolId), freshness, context).thenApply(replicas -> {
            Map<Integer, ReadPosition> positions = replicas.positions();
            List<PoolView> found = pools.localPools(List.of(poolId), context);
            if (found.isEmpty()) {
                throw PoolService.missing("id", poolId, context);
            }
            return PoolListing.of(positions, found);
        });
    }

    /**
     * Lists the pools of an address space.
     *
     * @param space empty for all spaces
     */
    public CompletableFuture<PoolListing> list(
            String space, IdPage page, Requests.Freshness freshness, CallContext context) {
        return pools.replicaFreshness()
                .await(
                        freshness,
                        true,
                        () -> SegmentPools.of(PoolService.entries(space, context))
                                .segmentsWithMeta(),
                        context.deadlineNanos())
                .thenApply(replicas -> {
                    Map<Integer, ReadPosition> positions = replicas.positions();
                    IdPage.Selected<PoolEntry> selected = page.select(
                            PoolService.entries(space, context),
                            pool -> pool.spec().id());
                    return PoolListing.of(positions, pools.listed(selected.entries(), context), selected.next());
                });
    }

    /**
     * The result of a reservation read.
     *
     * @param next the token of the next page; empty on the last page
     * @param asOf the positions of the catalogue and of the pool's segment
     */
    public record ReservationListing(List<UnitReader.Reservation> reservations, String next, List<ReadPosition> asOf) {}

    /** Lists the reservations of a pool. Fails with NO_SUCH_POOL if it does not exist. */
    public CompletableFuture<ReservationListing> reservations(
            String poolId, ReservationQuery query, Requests.Freshness freshness, CallContext context) {
        List<String> requested = List.of(RequestValidator.pool("pool_id", poolId));
        return awaitConsistency(requested, freshness, context).thenCompose(replicas -> {
            Map<Integer, ReadPosition> positions = replicas.positions();
            return lookups.reservations(poolId, query.scan(), context)
                    .thenApply(found -> query.page(
                            found,
                            ReplicaFreshness.select(
                                    positions,
                                    pools.localPools(requested, context).stream()
                                            .map(PoolView::entry))));
        });
    }

    private CompletableFuture<ReplicaFreshness> awaitConsistency(
            List<String> requested, Requests.Freshness freshness, CallContext context) {
        boolean isKnown = !pools.localPools(requested, context).isEmpty();
        return pools.replicaFreshness()
                .await(
                        freshness,
                        isKnown,
                        () -> requiredSegments(pools.localPools(requested, context)),
                        context.deadlineNanos());
    }

    /**
     * Returns the segments that the read depends on. A sealed pool may have been recreated, which only the catalogue
     * shows.
     */
    private static Set<Integer> requiredSegments(List<PoolView> requested) {
        Set<Integer> segments = segments(requested.stream());
        if (requested.stream().anyMatch(pool -> pool.usage().sealed())) {
            segments.add(META_SEGMENT);
        }
        return segments;
    }

    private static Set<Integer> segments(Stream<PoolView> pools) {
        Set<Integer> segments = new TreeSet<>();
        pools.forEach(pool -> segments.add(pool.entry().segment()));
        return segments;
    }
}
