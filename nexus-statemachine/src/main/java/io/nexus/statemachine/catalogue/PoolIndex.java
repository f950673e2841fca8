package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the catalogue's pools by id, by instance and, within each space, by address and by default gateway. The hash maps are
 * never iterated, because their order is not deterministic.
 */
final class PoolIndex {
    private final Map<String, PoolEntry> byId = new HashMap<>();
    private final Map<Integer, PoolEntry> byInstance = new HashMap<>();
    private final Map<String, NavigableMap<Prefix, PoolEntry>> bySpace = new HashMap<>();
    private final Map<Integer, Integer> countBySegment = new HashMap<>();

    /** For each space, the default gateways that lie outside their pools, with the number of pools that have each. */
    private final Map<String, NavigableMap<Prefix, Integer>> outsideGateways = new HashMap<>();

    void clear() {
        outsideGateways.clear();
        byId.clear();
        byInstance.clear();
        bySpace.clear();
        countBySegment.clear();
    }

    int size() {
        return byId.size();
    }

    int countOf(int segment) {
        return countBySegment.getOrDefault(segment, 0);
    }

    @Nullable
    PoolEntry byId(String id) {
        return byId.get(id);
    }

    @Nullable
    PoolEntry byInstance(int instance) {
        return byInstance.get(instance);
    }

    /** Returns the lowest pool in the space that overlaps the range, or null. */
    @Nullable
    PoolEntry overlapping(String space, AddressRange range) {
        return allOverlapping(space, range).findFirst().orElse(null);
    }

    /**
     * The pools of the space that have addresses in common with the range, ascending. The pools of a space are disjoint
     * and keyed by their first address, so only the last one that starts before the range can reach into it.
     */
    Stream<PoolEntry> allOverlapping(String space, AddressRange range) {
        NavigableMap<Prefix, PoolEntry> pools = bySpace.get(space);
        if (pools == null) {
            return Stream.empty();
        }
        Prefix before = pools.floorKey(range.first());
        return pools.subMap(before != null ? before : range.first(), true, range.last(), true).values().stream()
                .filter(pool -> pool.spec().addresses().overlaps(range));
    }

    @Nullable
    PoolEntry containing(String space, Prefix address) {
        return overlapping(space, AddressRange.of(address));
    }

    /** Returns the addresses of the range that are the default gateway of a pool which does not contain them, ascending. */
    Stream<Prefix> outsideGatewaysIn(String space, AddressRange range) {
        NavigableMap<Prefix, Integer> gateways = outsideGateways.get(space);
        return gateways == null
                ? Stream.empty()
                : gateways.subMap(range.first(), true, range.last(), true).keySet().stream();
    }

    private void countOutsideGateway(PoolSpec spec, int change) {
        Prefix gateway = spec.outsideGateway();
        if (gateway != null) {
            NavigableMap<Prefix, Integer> gateways =
                    outsideGateways.computeIfAbsent(spec.space(), space -> new TreeMap<>());
            gateways.merge(gateway, change, Integer::sum);
            gateways.remove(gateway, 0);
            outsideGateways.remove(spec.space(), Map.of());
        }
    }

    void add(PoolEntry entry) {
        PoolSpec spec = entry.spec();
        Invariant.check(
                overlapping(spec.space(), spec.addresses()) == null,
                "pool %s overlaps another pool in space %s",
                spec.id(),
                spec.space());
        PoolEntry sameId = byId.put(spec.id(), entry);
        PoolEntry sameInstance = byInstance.put(entry.instance(), entry);
        Invariant.check(
                sameId == null && sameInstance == null, "the id or instance of pool %s is already indexed", spec.id());
        bySpace.computeIfAbsent(spec.space(), space -> new TreeMap<>())
                .put(spec.addresses().first(), entry);
        countBySegment.merge(entry.segment(), 1, Integer::sum);
        countOutsideGateway(spec, 1);
    }

    void remove(PoolEntry entry) {
        PoolSpec spec = entry.spec();
        byId.remove(spec.id());
        byInstance.remove(entry.instance());
        countBySegment.merge(entry.segment(), -1, Integer::sum);
        countOutsideGateway(spec, -1);
        NavigableMap<Prefix, PoolEntry> pools = bySpace.get(spec.space());
        PoolEntry removed = pools == null ? null : pools.remove(spec.addresses().first());
        Invariant.check(pools != null && entry.equals(removed), "pool %s is missing from the address index", spec.id());
        if (pools != null && pools.isEmpty()) {
            bySpace.remove(spec.space());
        }
    }
}
