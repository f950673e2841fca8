package io.nexus.api.watch;

import io.nexus.statemachine.model.Allocation;
import java.util.List;

/** A key of the {@link WatchIndex}: an attribute, such as a pool id, by which the watchers of a value are found. */
record Facet(Kind kind, String name) {
    static final Facet ANY = new Facet(Kind.ANY, "");

    enum Kind {
        ANY,
        POOL,
        SUBSCRIBER,
        ADDRESS,
        SUBTREE
    }

    /**
     * Returns the index keys of a value. Every selector that matches the value has one of them as its
     * {@link Selector#facet}.
     */
    static List<Facet> of(Watched value) {
        if (value instanceof Watched.Held held) {
            Allocation allocation = held.holding().allocation();
            return List.of(
                    ANY,
                    new Facet(Kind.POOL, allocation.poolId()),
                    new Facet(Kind.SUBSCRIBER, allocation.owner().subscriber()),
                    new Facet(Kind.ADDRESS, allocation.prefix().address()));
        } else if (value instanceof Watched.Configured configured) {
            return List.of(ANY, new Facet(Kind.POOL, configured.pool().spec().id()));
        } else if (value instanceof Watched.Level level) {
            return List.of(ANY, new Facet(Kind.POOL, level.pool().spec().id()));
        }
        return List.of(new Facet(Kind.SUBTREE, value.path().get(0)));
    }
}
