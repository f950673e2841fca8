package io.nexus.api.service.pool;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.Requests;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.history.UnitReader;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.pool.PoolService.PoolView;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.api.service.read.ReplicaFreshness;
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
     */
    public record PoolsSeen(List<PoolView> pools, List<ReadPosition> asOf) {
        private static PoolsSeen of(Map<Integer, ReadPosition> before, List<PoolView> pools) {
            return new PoolsSeen(
                    pools, ReplicaFreshness.pick(before, pools.stream().map(PoolView::entry)));
        }
    }

    /** Reads one pool. Fails with NO_SUCH_POOL if it does not exist. */
    public CompletableFuture<PoolsSeen> get(String id, Requests.Freshness freshness, long deadlineNanos) {
        if (freshness.equals(Requests.Freshness.ANY)) {
            Map<Integer, ReadPosition> before = pools.ages().now();
            return pools.get(id, deadlineNanos).thenApply(pool -> PoolsSeen.of(before, List.of(pool)));
        }
        String known = RequestValidator.pool("id", id);
        return once(List.of(known), freshness, deadlineNanos).thenApply(copies -> {
            Map<Integer, ReadPosition> before = copies.now();
            List<PoolView> found = pools.known(List.of(known));
            if (found.isEmpty()) {
                throw PoolResolver.noSuchPool("id", known);
            }
            return PoolsSeen.of(before, found);
        });
    }

    /**
     * Lists the pools of an address space.
     *
     * @param space empty for all spaces
     */
    public CompletableFuture<PoolsSeen> list(String space, Requests.Freshness freshness, long deadlineNanos) {
        return pools.ages()
                .once(
                        freshness,
                        true,
                        () -> {
                            Set<Integer> segments = segments(pools.list(space).stream());
                            segments.add(META_SEGMENT);
                            return segments;
                        },
                        deadlineNanos)
                .thenApply(copies -> PoolsSeen.of(copies.now(), pools.list(space)));
    }

    /**
     * The result of a reservation read.
     *
     * @param asOf the positions of the catalogue and of the pool's segment
     */
    public record ReservationsSeen(List<UnitReader.Reservation> reservations, List<ReadPosition> asOf) {}

    /** Lists the reservations of a pool. Fails with NO_SUCH_POOL if it does not exist. */
    public CompletableFuture<ReservationsSeen> reservations(
            String poolId, Requests.Freshness freshness, long deadlineNanos) {
        List<String> asked = List.of(RequestValidator.pool("pool_id", poolId));
        return once(asked, freshness, deadlineNanos).thenCompose(copies -> {
            Map<Integer, ReadPosition> before = copies.now();
            return lookups.reservations(poolId)
                    .thenApply(found -> new ReservationsSeen(
                            found,
                            ReplicaFreshness.pick(
                                    before, pools.known(asked).stream().map(PoolView::entry))));
        });
    }

    private CompletableFuture<ReplicaFreshness> once(
            List<String> asked, Requests.Freshness freshness, long deadlineNanos) {
        boolean isKnown = !pools.known(asked).isEmpty();
        return pools.ages().once(freshness, isKnown, () -> concerned(pools.known(asked)), deadlineNanos);
    }

    /**
     * Returns the segments that the read depends on. A sealed pool may have been recreated, which only the catalogue
     * shows.
     */
    private static Set<Integer> concerned(List<PoolView> asked) {
        Set<Integer> segments = segments(asked.stream());
        if (asked.stream().anyMatch(pool -> pool.use().sealed())) {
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
