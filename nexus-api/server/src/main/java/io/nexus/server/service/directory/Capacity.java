package io.nexus.server.service.directory;

import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The room for new subscribers in a pool group, or in a pool outside every group. A group fills its pools in order, so
 * a full member is normal and only the group's total matters. Draining and sealed pools accept no allocations, and do
 * not count. Nor does a pool whose addresses are all on request, such as one for imported fixed addresses.
 *
 * @param group null for a pool outside every group
 * @param pools the pools that count; not empty
 * @param counts the units of those pools by state
 * @param crossedThreshold the highest utilization threshold that one of the pools has crossed, in percent; 0 for none
 */
public record Capacity(
        @Nullable GroupEntry group,
        List<PoolEntry> pools,
        double allocated,
        double size,
        UnitCounts counts,
        int crossedThreshold) {

    /** Returns the capacity of each of these groups, and of each pool of the directory that none of them contains. */
    public static List<Capacity> all(PoolDirectory directory, List<GroupEntry> groups) {
        List<Capacity> all = new ArrayList<>();
        Set<String> grouped = new HashSet<>();
        for (GroupEntry group : groups) {
            grouped.addAll(group.pools());
            List<PoolEntry> members = group.pools().stream()
                    .map(directory::byId)
                    .filter(Objects::nonNull)
                    .toList();
            all.add(of(group, members, directory));
        }
        for (PoolEntry pool : directory.all()) {
            if (!grouped.contains(pool.spec().id())) {
                all.add(of(null, List.of(pool), directory));
            }
        }
        all.removeIf(capacity -> capacity.size == 0);
        return all;
    }

    private static Capacity of(@Nullable GroupEntry group, List<PoolEntry> members, PoolDirectory directory) {
        List<PoolEntry> open = new ArrayList<>();
        double allocated = 0;
        UnitCounts counts = UnitCounts.NONE;
        double size = 0;
        int crossedThreshold = 0;
        for (PoolEntry pool : members) {
            PoolUsage usage = directory.usage(pool.instance());
            if (usage != null && !usage.sealed() && !pool.spec().terms().draining() && !isOnlyOnRequest(pool.spec())) {
                open.add(pool);
                // The excess of a pool that is above 100% takes no room from the next pool.
                long used = Math.max(0, usage.allocated() - usage.toVacate());
                allocated += (double) (members.size() > 1 ? Math.min(used, usage.size()) : used);
                counts = counts.plus(directory.unitCounts(pool));
                size += (double) usage.size();
                crossedThreshold = Math.max(crossedThreshold, usage.crossedThreshold());
            }
        }
        return new Capacity(group, open, allocated, size, counts, crossedThreshold);
    }

    private static boolean isOnlyOnRequest(PoolSpec spec) {
        return !spec.options().onRequest().isEmpty()
                && new UnitClassifier(spec, AwaitedTablesRow.NONE).isOnlyOnRequest();
    }

    /** Returns the id of the group or pool. */
    public String id() {
        return group == null ? pools.get(0).spec().id() : group.id();
    }

    public double utilization() {
        return allocated / size;
    }

    public boolean isFull() {
        return counts.room() == 0;
    }

    /** Returns the forecast of all pools together. */
    public PoolForecast forecast(PoolDirectory directory) {
        return PoolForecast.sum(
                pools.stream().map(pool -> directory.forecast(pool.instance())).toList(),
                (long) (size - allocated) - counts.of(UnitStatus.State.WITHHELD));
    }
}
