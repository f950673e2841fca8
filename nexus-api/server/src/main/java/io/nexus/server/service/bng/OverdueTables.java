package io.nexus.server.service.bng;

import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.OptInRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * An opted-in RADIUS BNG that has missed three tables.
 *
 * @param pools the pools that miss its tables; not empty
 * @param reachesOtherPools further pools get tables under this label on time
 */
public record OverdueTables(String label, List<InPool> pools, boolean reachesOtherPools) {
    /** A pool that misses the tables, and its row of the BNG. */
    public record InPool(OptInStatus status, OptInRow bng) {
        public String id() {
            return status.pool().spec().id();
        }
    }

    /** Returns the overdue BNGs in the order of their labels. Visits every pool, and reads only memory. */
    public static List<OverdueTables> find(PoolDirectory directory, long nowMillis) {
        Map<String, List<InPool>> overdue = new TreeMap<>();
        Set<String> onTime = new HashSet<>();
        for (PoolEntry pool : directory.all()) {
            OptInStatus status = OptInStatus.of(pool, directory);
            for (OptInRow bng : status.bngs()) {
                if (status.isOverdue(bng, nowMillis)) {
                    overdue.computeIfAbsent(bng.label(), label -> new ArrayList<>())
                            .add(new InPool(status, bng));
                } else {
                    onTime.add(bng.label());
                }
            }
        }
        return overdue.entrySet().stream()
                .map(each -> new OverdueTables(each.getKey(), each.getValue(), onTime.contains(each.getKey())))
                .toList();
    }

    /** Returns the pools that the BNG has used. Only those stop reusing addresses. */
    public List<InPool> stalledPools() {
        return pools.stream().filter(pool -> pool.bng().usesPool()).toList();
    }
}
