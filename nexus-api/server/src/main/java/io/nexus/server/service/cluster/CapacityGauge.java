package io.nexus.server.service.cluster;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.service.directory.Capacity;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.ShareRoom;
import io.nexus.server.service.directory.UnitCounts;
import io.nexus.server.service.directory.UnitStatus.Cause;
import io.nexus.server.service.directory.UnitStatus.State;
import java.util.EnumMap;
import java.util.Map;

/** Reports the addresses of each pool by state, and how full each {@link Capacity} is, which Prometheus needs for its capacity alerts. */
public final class CapacityGauge {
    /** Each state has a gauge of its own, because the series limit keeps the highest values, which would be the free addresses. */
    private static final Map<State, String> METRICS_BY_STATE = new EnumMap<>(Map.of(
            State.LEASED,
            MetricNames.POOL_LEASED,
            State.RESERVED,
            MetricNames.POOL_RESERVED,
            State.WITHHELD,
            MetricNames.POOL_WITHHELD,
            State.FREE,
            MetricNames.POOL_FREE));

    private CapacityGauge() {}

    public static void register(Meters meters, PoolDirectory pools, CatalogueDirectory catalogue) {
        meters.family(
                MetricNames.CAPACITY_UTILIZATION,
                samples -> Capacity.all(pools, catalogue.groups())
                        .forEach(capacity -> samples.add(capacity.utilization(), "pool", capacity.id())));
        meters.family(
                MetricNames.CAPACITY_USED,
                samples -> Capacity.all(pools, catalogue.groups())
                        .forEach(capacity -> samples.add(capacity.counts().used(), "pool", capacity.id())));
        meters.family(
                MetricNames.CAPACITY_RESERVED,
                samples -> Capacity.all(pools, catalogue.groups()).stream()
                        .filter(CapacityGauge::hasOnlyReservedOrDeclinedLeft)
                        .forEach(capacity -> samples.add(1, "pool", capacity.id())));
        METRICS_BY_STATE.forEach((state, name) -> meters.family(
                name,
                samples -> pools.all()
                        .forEach(pool -> samples.add(
                                (double) pools.unitCounts(pool).of(state),
                                "pool",
                                pool.spec().id()))));
    }

    /** Also true if Nexus' share is full, because the range of another allocator counts as reserved. */
    private static boolean hasOnlyReservedOrDeclinedLeft(Capacity capacity) {
        UnitCounts counts = capacity.counts();
        ShareRoom share = ShareRoom.of(capacity);
        return capacity.isFull()
                ? counts.of(State.RESERVED) + counts.of(Cause.DECLINE) + counts.of(Cause.CONFLICT) > 0
                : share != null && share.isFull();
    }
}
