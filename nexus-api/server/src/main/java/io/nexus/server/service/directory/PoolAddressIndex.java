package io.nexus.server.service.directory;

import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Indexes pools by address space and first address. Allows one writer at a time and any number of readers. */
final class PoolAddressIndex {
    /**
     * The number of preceding pools that a search examines. Pools of one address space overlap only while this node
     * knows a new pool but not yet the deletion of its predecessors.
     */
    private static final int NEIGHBOURS_MAX = 16;

    private static final Comparator<Key> ORDER =
            Comparator.comparing(Key::first).thenComparing(Key::instance, Integer::compareUnsigned);

    private final Map<String, ConcurrentSkipListMap<Key, PoolEntry>> spaces = new ConcurrentHashMap<>();

    private record Key(Prefix first, int instance) {}

    void put(PoolEntry pool) {
        spaces.computeIfAbsent(pool.spec().space(), space -> new ConcurrentSkipListMap<>(ORDER))
                .put(keyOf(pool), pool);
    }

    void remove(PoolEntry pool) {
        ConcurrentSkipListMap<Key, PoolEntry> pools = spaces.get(pool.spec().space());
        if (pools != null) {
            pools.remove(keyOf(pool));
        }
    }

    /** Returns the newest pool of the address space that contains the prefix and matches the predicate. */
    @Nullable
    PoolEntry newest(String space, Prefix prefix, Predicate<PoolEntry> condition) {
        ConcurrentSkipListMap<Key, PoolEntry> pools = spaces.get(space);
        if (pools == null) {
            return null;
        }
        PoolEntry newest = null;
        Map.Entry<Key, PoolEntry> below =
                pools.floorEntry(new Key(prefix.isAddress() ? prefix : prefix.firstAddress(), -1));
        for (int i = 0; i < NEIGHBOURS_MAX && below != null; i++) {
            PoolEntry pool = below.getValue();
            boolean newer = newest == null || Integer.compareUnsigned(pool.instance(), newest.instance()) > 0;
            if (newer && pool.spec().contains(prefix) && condition.test(pool)) {
                newest = pool;
            }
            below = pools.lowerEntry(below.getKey());
        }
        return newest;
    }

    private static Key keyOf(PoolEntry pool) {
        return new Key(pool.spec().addresses().first(), pool.instance());
    }
}
