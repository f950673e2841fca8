package io.nexus.api.service.directory;

import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Indexes pools by address space and first address. Allows one writer at a time and any number of readers. */
final class PoolMap {
    /**
     * The number of preceding pools that a search examines. Pools of one address space overlap only while this node
     * knows a new pool but not yet the deletion of its predecessors.
     */
    private static final int NEIGHBOURS_MAX = 16;

    private static final Comparator<Place> ORDER =
            Comparator.comparing(Place::first).thenComparing(Place::instance, Integer::compareUnsigned);

    private final Map<String, ConcurrentSkipListMap<Place, PoolEntry>> spaces = new ConcurrentHashMap<>();

    private record Place(Prefix first, int instance) {}

    void put(PoolEntry pool) {
        spaces.computeIfAbsent(pool.spec().space(), space -> new ConcurrentSkipListMap<>(ORDER))
                .put(place(pool), pool);
    }

    void remove(PoolEntry pool) {
        ConcurrentSkipListMap<Place, PoolEntry> pools = spaces.get(pool.spec().space());
        if (pools != null) {
            pools.remove(place(pool));
        }
    }

    /** Returns the newest pool of the address space that contains the prefix and matches the predicate. */
    @Nullable
    PoolEntry newest(String space, Prefix prefix, Predicate<PoolEntry> which) {
        ConcurrentSkipListMap<Place, PoolEntry> pools = spaces.get(space);
        if (pools == null) {
            return null;
        }
        PoolEntry newest = null;
        Map.Entry<Place, PoolEntry> below =
                pools.floorEntry(new Place(prefix.isAddress() ? prefix : prefix.firstAddress(), -1));
        for (int i = 0; i < NEIGHBOURS_MAX && below != null; i++) {
            PoolEntry pool = below.getValue();
            boolean newer = newest == null || Integer.compareUnsigned(pool.instance(), newest.instance()) > 0;
            if (newer && pool.spec().contains(prefix) && which.test(pool)) {
                newest = pool;
            }
            below = pools.lowerEntry(below.getKey());
        }
        return newest;
    }

    private static Place place(PoolEntry pool) {
        return new Place(pool.spec().addresses().first(), pool.instance());
    }
}
