package io.nexus.server.service.cluster;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.service.directory.Capacity;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolDirectory;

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
