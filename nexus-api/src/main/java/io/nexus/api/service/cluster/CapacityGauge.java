package io.nexus.api.service.cluster;

import io.nexus.api.metrics.Meters;
import io.nexus.api.metrics.MetricNames;
import io.nexus.api.service.directory.CatalogueDirectory;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.directory.PoolDirectory.PoolUsage;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Reports the utilization that capacity alerts need. A pool group fills its pools in order, so a full member is normal
 * and only the group's total matters. Draining and sealed pools accept no allocations, and do not count.
 */
public final class CapacityGauge implements Meters.Family {
    private final PoolDirectory pools;
    private final CatalogueDirectory catalogue;

    private CapacityGauge(PoolDirectory pools, CatalogueDirectory catalogue) {
        this.pools = pools;
        this.catalogue = catalogue;
    }

    public static void register(Meters meters, PoolDirectory pools, CatalogueDirectory catalogue) {
        meters.family(MetricNames.CAPACITY_UTILIZATION, new CapacityGauge(pools, catalogue));
    }

    @Override
    public void collect(Meters.Samples samples) {
        Set<String> grouped = new HashSet<>();
        for (GroupEntry group : catalogue.groups()) {
            List<String> members = group.pools();
            grouped.addAll(members);
            add(
                    samples,
                    group.id(),
                    members.stream().map(pools::byId).filter(Objects::nonNull).toList());
        }
        for (PoolEntry pool : pools.all()) {
            if (!grouped.contains(pool.spec().id())) {
                add(samples, pool.spec().id(), List.of(pool));
            }
        }
    }

    private void add(Meters.Samples samples, String id, List<PoolEntry> members) {
        double allocated = 0;
        double size = 0;
        for (PoolEntry pool : members) {
            PoolUsage usage = pools.usage(pool.instance());
            if (usage != null && !usage.sealed() && !pool.spec().terms().draining()) {
                allocated += usage.utilization() * usage.size();
                size += usage.size();
            }
        }
        if (size > 0) {
            samples.add(allocated / size, "pool", id);
        }
    }
}
