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
    private static final String GROUPS = "/nexus/groups";
    /** A watch accepts this many pools besides the groups prefix. With more pools, the gateway watches all of them. */
    private static final int POOLS_MAX = 999;

    private static final WatchRequest EVERYTHING = WatchRequest.newBuilder()
            .addPrefixes("/nexus/allocations")
            .addPrefixes(GROUPS)
            .build();

    private final Set<String> named;
    private final Map<String, Group> byId = new HashMap<>();
    private final Set<String> toldInSnapshot = new HashSet<>();
    private final Set<String> further = new LinkedHashSet<>();
    private volatile WatchRequest filter = EVERYTHING;

    /**
     * Creates a tracker that knows no groups yet.
     *
     * @param named the configured pools and pool groups, or empty for all
     */
    PoolGroups(List<String> named) {
        this.named = new LinkedHashSet<>(named);
        learnt();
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
    synchronized void gave(String pool) {
        if (!named.isEmpty() && !named.contains(pool) && further.add(pool)) {
            learnt();
        }
    }

    /* --------------- Watch events --------------- */

    synchronized void snapshotBegins() {
        toldInSnapshot.clear();
    }

    synchronized void snapshotEnds() {
        byId.keySet().retainAll(toldInSnapshot);
        learnt();
    }

    synchronized void put(Group group) {
        toldInSnapshot.add(group.getId());
        byId.put(group.getId(), group);
        learnt();
    }

    synchronized void remove(Group group) {
        byId.remove(group.getId());
        learnt();
    }

    private void learnt() {
        Set<String> pools = new LinkedHashSet<>();
        for (String id : named) {
            if (byId.containsKey(id)) {
                further.addAll(pools(id));
            } else {
                pools.add(id);
            }
        }
        pools.addAll(further);
        WatchRequest wanted = named.isEmpty() || pools.size() > POOLS_MAX
                ? EVERYTHING
                : WatchRequest.newBuilder()
                        .addAllPools(pools)
                        .addPrefixes(GROUPS)
                        .build();
        filter = wanted.equals(filter) ? filter : wanted;
    }
}
