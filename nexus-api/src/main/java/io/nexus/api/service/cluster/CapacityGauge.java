package io.nexus.api.service.cluster;

import io.nexus.api.metrics.Meters;
import io.nexus.api.metrics.MetricNames;
import io.nexus.api.service.directory.Capacity;
import io.nexus.api.service.directory.CatalogueDirectory;
import io.nexus.api.service.directory.PoolDirectory;

/** Reports the utilization of each {@link Capacity}, which Prometheus needs for its capacity alerts. */
public final class CapacityGauge {
    private CapacityGauge() {}

    public static void register(Meters meters, PoolDirectory pools, CatalogueDirectory catalogue) {
        meters.family(
                MetricNames.CAPACITY_UTILIZATION,
                samples -> Capacity.all(pools, catalogue.groups())
                        .forEach(capacity -> samples.add(capacity.utilization(), "pool", capacity.id())));
    }
}
