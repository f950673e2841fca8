package io.nexus.server.service.check;

import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the pool of an address in logarithmic time, among pools that do not overlap. Immutable. */
public final class PoolsByAddress {
    private final Map<String, NavigableMap<Prefix, PoolSpec>> spaces = new HashMap<>();

    public PoolsByAddress(Stream<PoolSpec> pools) {
        pools.forEach(pool -> spaces.computeIfAbsent(pool.space(), space -> new TreeMap<>())
                .put(pool.addresses().first(), pool));
    }

    public @Nullable PoolSpec containing(String space, Prefix address) {
        NavigableMap<Prefix, PoolSpec> pools = spaces.get(space);
        Map.Entry<Prefix, PoolSpec> below = pools == null ? null : pools.floorEntry(address);
        return below != null && below.getValue().contains(address) ? below.getValue() : null;
    }
}
