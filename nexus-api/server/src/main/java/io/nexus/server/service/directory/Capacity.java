package io.nexus.server.service.directory;

import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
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
 * @param blocked the unallocated units that no new subscriber can get, because of a strict hold, a quarantine or a decline
 * @param possiblyBlocked the unallocated units that are on soft hold or quarantined. A pool's counters do not separate
 *     the two, and a new subscriber can get only the former.
 * @param waiting the unallocated units that wait for session tables, beyond those that count as blocked. Holds and waits both begin
 *     when a lease ends, so the smaller number is taken to be a part of the larger.
 * @param crossedThreshold the highest utilization threshold that one of the pools has crossed, in percent; 0 for none
 */
public record Capacity(
        @Nullable GroupEntry group,
        List<PoolEntry> pools,
        double allocated,
        double blocked,
        double possiblyBlocked,
        double waiting,
        double size,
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
        double blocked = 0;
        double possiblyBlocked = 0;
        double waiting = 0;
        double size = 0;
        int crossedThreshold = 0;
        for (PoolEntry pool : members) {
            PoolUsage usage = directory.usage(pool.instance());
            if (usage != null && !usage.sealed() && !pool.spec().terms().draining() && !isOnlyOnRequest(pool.spec())) {
                open.add(pool);
                // The excess of a pool that is above 100% takes no room from the next pool.
                long used = Math.max(0, usage.allocated() - usage.toVacate());
                allocated += (double) (members.size() > 1 ? Math.min(used, usage.size()) : used);
                double held = (double) Math.min(usage.onHold(), Math.max(0, usage.size() - used));
                double waits = (double) Math.min(usage.waiting(), Math.max(0, usage.size() - used));
                PoolTerms terms = pool.spec().terms();
                if (terms.holdPolicy() == HoldPolicy.STRICT || terms.holdSeconds() == 0) {
                    blocked += held;
                    waits = Math.max(0, waits - held);
                } else if (terms.quarantineSeconds() > 0) {
                    possiblyBlocked += Math.max(0, held - waits);
                }
                waiting += waits;
                size += (double) usage.size();
                crossedThreshold = Math.max(crossedThreshold, usage.crossedThreshold());
            }
        }
        return new Capacity(group, open, allocated, blocked, possiblyBlocked, waiting, size, crossedThreshold);
    }

    private static boolean isOnlyOnRequest(PoolSpec spec) {
        return !spec.options().onRequest().isEmpty() && new OnRequestUnits(spec).areAll();
    }

    /** Returns the id of the group or pool. */
    public String id() {
        return group == null ? pools.get(0).spec().id() : group.id();
    }

    public double utilization() {
        return allocated / size;
    }

    /** Returns the number of units that are not allocated, blocked or waiting. */
    public double room() {
        return Math.max(0, size - allocated - blocked - waiting);
    }

    public boolean isFull() {
        return room() == 0;
    }

    /** Returns true if the room consists only of units that may be blocked. */
    public boolean mayBeFull() {
        return room() <= possiblyBlocked;
    }

    /** Returns the forecast of all pools together. */
    public PoolForecast forecast(PoolDirectory directory) {
        return PoolForecast.sum(
                pools.stream().map(pool -> directory.forecast(pool.instance())).toList(), (long) (size - allocated));
    }
}
