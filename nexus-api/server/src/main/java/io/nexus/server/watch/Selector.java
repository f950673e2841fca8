package io.nexus.server.watch;

import io.nexus.server.watch.keyspace.BlockKeys;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One criterion of a watch. A null component matches anything.
 *
 * @param allocations matches allocations
 * @param pools matches the configuration and threshold state of pools, or their blocks if the path names them
 * @param address matches the allocation that contains this address
 * @param subtree matches keys of this subtree, and then no allocations or pools
 * @param path the decoded path below the subtree or the pool; everything under it matches
 */
record Selector(
        boolean allocations,
        boolean pools,
        @Nullable String pool,
        @Nullable String subscriber,
        @Nullable String space,
        @Nullable Prefix address,
        @Nullable String subtree,
        List<String> path) {
    static final Selector EVERYTHING = new Selector(true, true, null, null, null, null, null, List.of());
    static final Selector ALL_ALLOCATIONS = new Selector(true, false, null, null, null, null, null, List.of());
    static final Selector ALL_POOLS = new Selector(false, true, null, null, null, null, null, List.of());

    static Selector pool(String pool) {
        return new Selector(true, true, pool, null, null, null, null, List.of());
    }

    /** Selects one key of a pool, or, if {@code leaf} is null, its configuration and threshold state. */
    static Selector ofPool(String pool, @Nullable String leaf) {
        return new Selector(false, true, pool, null, null, null, null, leaf == null ? List.of() : List.of(leaf));
    }

    /** Selects one block of a pool, or all its blocks if {@code block} is null. */
    static Selector blocks(String pool, @Nullable Prefix block) {
        List<String> path =
                block == null ? List.of(BlockKeys.DIRECTORY) : List.of(BlockKeys.DIRECTORY, block.toString());
        return new Selector(false, true, pool, null, null, null, null, path);
    }

    static Selector allocations(@Nullable String pool, @Nullable String subscriber) {
        String id = subscriber == null ? null : Ids.subscriber(subscriber);
        return new Selector(true, false, pool, id, null, null, null, List.of());
    }

    static Selector space(String space) {
        return new Selector(true, false, null, null, space, null, null, List.of());
    }

    static Selector subtree(String name, List<String> path) {
        return new Selector(false, false, null, null, null, null, name, path);
    }

    Selector withAddress(@Nullable String addressSpace, Prefix exact) {
        return new Selector(allocations, pools, pool, subscriber, addressSpace, exact, subtree, path);
    }

    /**
     * Returns the most selective index key that every matching value has (see {@link IndexKey#of(Watched)}). An IPv6
     * address is no index key, because it may lie inside an allocated prefix.
     */
    IndexKey indexKey() {
        Prefix exact = address;
        if (subtree != null) {
            return new IndexKey(IndexKey.Kind.SUBTREE, subtree);
        } else if (subscriber != null) {
            return new IndexKey(IndexKey.Kind.SUBSCRIBER, subscriber);
        } else if (exact != null && exact.family() == Family.IPV4) {
            return new IndexKey(IndexKey.Kind.ADDRESS, exact.address());
        } else if (pool != null) {
            return new IndexKey(IndexKey.Kind.POOL, pool);
        }
        return IndexKey.ANY;
    }

    /**
     * Returns the text whose hash resume tokens contain. Clients keep their tokens across an upgrade, so the text never
     * changes. A new component is appended, and only if it is set.
     */
    String tokenText() {
        return "Selector[allocations=" + allocations
                + ", pools=" + pools
                + ", pool=" + pool
                + ", subscriber=" + subscriber
                + ", space=" + space
                + ", address=" + (address == null ? "null" : address.address() + "/" + address.length())
                + ", subtree=" + subtree
                + ", path=[" + String.join(", ", path) + "]]";
    }

    /**
     * True if the selector names blocks of this pool. A wider selector matches no block, because programs that were written
     * before blocks existed expect only the other keys of a pool.
     */
    boolean namesBlocksOf(PoolEntry entry) {
        return !path.isEmpty() && matches(entry, BlockKeys.DIRECTORY);
    }

    boolean matches(Watched value) {
        if (value instanceof Watched.Allocated allocated) {
            return allocations && matches(allocated.view().allocation());
        } else if (value instanceof Watched.PoolConfig configured) {
            return matches(configured.pool(), "config");
        } else if (value instanceof Watched.PoolThreshold threshold) {
            return matches(threshold.pool(), "threshold");
        } else if (value instanceof Watched.BoundBlock block) {
            return namesBlocksOf(block.pool())
                    && (path.size() == 1 || path.get(1).equals(block.prefix()));
        }
        return subtree != null && matches(value.path());
    }

    /** Matches a key whose first element is the subtree's name. */
    private boolean matches(List<String> key) {
        int last = 1 + path.size();
        return key.get(0).equals(subtree)
                && key.size() >= last
                && key.subList(1, last).equals(path);
    }

    private boolean matches(PoolEntry entry, String leaf) {
        boolean isLeaf = path.isEmpty() || path.get(0).equals(leaf);
        return pools && isLeaf && (pool == null || pool.equals(entry.spec().id()));
    }

    private boolean matches(Allocation allocation) {
        return (pool == null || pool.equals(allocation.poolId()))
                && (subscriber == null || subscriber.equals(allocation.holder().subscriber()))
                && (space == null || space.equals(allocation.space()))
                && (address == null || allocation.prefix().contains(address));
    }
}
