package io.nexus.api.client.gateway;

import io.nexus.api.v1.Group;
import io.nexus.api.v1.WatchRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks pool group definitions from the watch, and derives the gateway's watch filter: the configured pools, the pools
 * of the configured groups, and all group definitions. A pool that leaves a group stays watched, because subscribers
 * keep their allocations in it. Any pool that this gateway allocates from is watched too, or the cache would miss the
 * release. Thread-safe.
 */
final class PoolGroups {
    private static final String GROUPS_PREFIX = "/nexus/groups";
    /** A watch accepts this many pools besides the groups prefix. With more pools, the gateway watches all of them. */
    private static final int MAX_WATCHED_POOLS = 999;

    private static final WatchRequest ALL_POOLS_FILTER = WatchRequest.newBuilder()
            .addPrefixes("/nexus/allocations")
            .addPrefixes(GROUPS_PREFIX)
            .build();

    private final Set<String> configured;
    private final Map<String, Group> byId = new HashMap<>();
    private final Set<String> seenInSnapshot = new HashSet<>();
    private final Set<String> discoveredPools = new LinkedHashSet<>();
    private boolean hadSnapshot;
    private boolean watchesWholeScope;
    private volatile WatchRequest filter = ALL_POOLS_FILTER;

    /**
     * Creates a tracker that knows no groups yet.
     *
     * @param configured the configured pools and pool groups, or empty for all
     */
    PoolGroups(List<String> configured) {
        this.configured = new LinkedHashSet<>(configured);
        updateFilter();
    }

    /** Returns the current watch filter, which is the same object until it changes. */
    WatchRequest filter() {
        return filter;
    }

    /** Returns a group's pools in order, or an empty list if the group is unknown. */
    synchronized List<String> pools(String group) {
        Group known = byId.get(group);
        return known == null ? List.of() : known.getPoolsList();
    }

    /** Adds a pool that this gateway has allocated from to the filter. */
    synchronized void addPool(String pool) {
        if (!configured.isEmpty() && !configured.contains(pool) && discoveredPools.add(pool)) {
            updateFilter();
        }
    }

    /* --------------- Watch events --------------- */

    synchronized void snapshotBegins() {
        seenInSnapshot.clear();
    }

    synchronized void snapshotEnds() {
        hadSnapshot = true;
        byId.keySet().retainAll(seenInSnapshot);
        updateFilter();
    }

    synchronized void put(Group group) {
        seenInSnapshot.add(group.getId());
        byId.put(group.getId(), group);
        updateFilter();
    }

    synchronized void remove(Group group) {
        byId.remove(group.getId());
        updateFilter();
    }

    /**
     * Handles a refused watch. If the credential has worked before, a watched pool has left its scope. The gateway then
     * watches all pools, which the node restricts to the scope, so that the remaining pools stay current.
     */
    synchronized void onPermissionDenied() {
        watchesWholeScope = hadSnapshot || !discoveredPools.isEmpty();
        updateFilter();
    }

    private void updateFilter() {
        Set<String> pools = new LinkedHashSet<>();
        for (String id : configured) {
            if (byId.containsKey(id)) {
                discoveredPools.addAll(pools(id));
            } else {
                pools.add(id);
            }
        }
        pools.addAll(discoveredPools);
        WatchRequest updated = configured.isEmpty() || watchesWholeScope || pools.size() > MAX_WATCHED_POOLS
                ? ALL_POOLS_FILTER
                : WatchRequest.newBuilder()
                        .addAllPools(pools)
                        .addPrefixes(GROUPS_PREFIX)
                        .build();
        filter = updated.equals(filter) ? filter : updated;
    }
}
