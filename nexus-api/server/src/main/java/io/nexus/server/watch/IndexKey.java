package io.nexus.server.watch;

import io.nexus.statemachine.model.Allocation;
import java.util.List;

/** A key of the {@link WatchIndex}: an attribute, such as a pool id, by which the watchers of a value are found. */
record IndexKey(Kind kind, String name) {
    static final IndexKey ANY = new IndexKey(Kind.ANY, "");

    enum Kind {
        ANY,
        POOL,
        SUBSCRIBER,
        ADDRESS,
        SUBTREE
    }

    /**
     * Returns the index keys of a value. Every selector that matches the value has one of them as its
     * {@link Selector#indexKey}.
     */
    static List<IndexKey> of(Watched value) {
        if (value instanceof Watched.Allocated allocated) {
            Allocation allocation = allocated.view().allocation();
            return List.of(
                    ANY,
                    new IndexKey(Kind.POOL, allocation.poolId()),
                    new IndexKey(Kind.SUBSCRIBER, allocation.holder().subscriber()),
                    new IndexKey(Kind.ADDRESS, allocation.prefix().address()));
        } else if (value instanceof Watched.PoolConfig configured) {
            return List.of(ANY, new IndexKey(Kind.POOL, configured.pool().spec().id()));
        } else if (value instanceof Watched.PoolThreshold threshold) {
            return List.of(ANY, new IndexKey(Kind.POOL, threshold.pool().spec().id()));
        } else if (value instanceof Watched.BoundBlock block) {
            return List.of(new IndexKey(Kind.POOL, block.pool().spec().id()));
        }
        return List.of(new IndexKey(Kind.SUBTREE, value.path().get(0)));
    }
}
