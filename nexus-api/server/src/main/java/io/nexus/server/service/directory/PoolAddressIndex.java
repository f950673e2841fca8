package io.nexus.server.service.directory;

import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Indexes pools by address space and one address or prefix of each pool. Allows one writer at a time and any number of readers. */
final class PoolAddressIndex {
    /**
     * The number of preceding pools that a search examines. Pools of one address space overlap only while this node
     * knows a new pool but not yet the deletion of its predecessors.
     */
    private static final int NEIGHBOURS_MAX = 16;

    private static final Comparator<Key> ORDER =
            Comparator.comparing(Key::address).thenComparing(Key::instance, Integer::compareUnsigned);

    private final Map<String, ConcurrentSkipListMap<Key, PoolEntry>> spaces = new ConcurrentHashMap<>();

    private final Function<PoolSpec, @Nullable Prefix> addressOf;

    private record Key(Prefix address, int instance) {}

    /** @param addressOf returns null for a pool that the index leaves out */
    PoolAddressIndex(Function<PoolSpec, @Nullable Prefix> addressOf) {
        this.addressOf = addressOf;
    }

    void put(PoolEntry pool) {
        Prefix address = addressOf.apply(pool.spec());
        if (address != null) {
            spaces.computeIfAbsent(pool.spec().space(), space -> new ConcurrentSkipListMap<>(ORDER))
                    .put(new Key(address, pool.instance()), pool);
        }
    }

    void remove(PoolEntry pool) {
        Prefix address = addressOf.apply(pool.spec());
        ConcurrentSkipListMap<Key, PoolEntry> pools = spaces.get(pool.spec().space());
        if (address != null && pools != null) {
            pools.remove(new Key(address, pool.instance()));
        }
    }

    /** Replaces an entry so that a concurrent reader finds the pool throughout, and for a moment perhaps twice. */
    void replace(@Nullable PoolEntry before, PoolEntry after) {
        put(after);
        if (before != null && !Objects.equals(addressOf.apply(before.spec()), addressOf.apply(after.spec()))) {
            remove(before);
        }
    }

    /** Returns the pools of the address space whose indexed address lies in the range. */
    List<PoolEntry> inRange(String space, AddressRange range) {
        ConcurrentSkipListMap<Key, PoolEntry> pools = spaces.get(space);
        return pools == null
                ? List.of()
                : List.copyOf(pools.subMap(new Key(range.first(), 0), true, new Key(range.last(), -1), true)
                        .values());
    }

    /** Returns the pools of the address space whose indexed prefix contains this prefix or lies in it. */
    Stream<PoolEntry> overlapping(String space, Prefix prefix) {
        ConcurrentSkipListMap<Key, PoolEntry> pools = spaces.get(space);
        if (pools == null) {
            return Stream.empty();
        }
        return IntStream.rangeClosed(0, prefix.length()).boxed().flatMap(length -> {
            Prefix first = Prefix.masked(prefix.family(), prefix.hi(), prefix.lo(), length);
            Prefix last = length == prefix.length() ? prefix.lastAddress() : first;
            return pools.subMap(new Key(first, 0), true, new Key(last, -1), true).values().stream();
        });
    }

    /** Returns the newest pool of the address space that contains the prefix and matches the predicate. Needs an index of first addresses. */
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
}
