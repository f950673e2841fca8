package io.nexus.statemachine.model;

import org.jspecify.annotations.Nullable;

/**
 * The past and planned size of a pool, in addition to its current CIDR.
 *
 * @param widest contains every address that the pool ever had; the pool's rows use the units of this CIDR
 * @param shrinksTo the part that remains once the rest is unused; null unless the pool is shrinking
 */
public record PoolExtent(Prefix widest, @Nullable Prefix shrinksTo) {
    /** Returns the extent of a pool that has not shrunk and is not shrinking. */
    public static PoolExtent of(Prefix cidr) {
        return new PoolExtent(cidr, null);
    }
}
