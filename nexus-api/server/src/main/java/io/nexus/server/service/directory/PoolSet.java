package io.nexus.server.service.directory;

import io.nexus.statemachine.model.PoolEntry;
import java.util.Set;

/**
 * The pools of a limited credential at one moment, in a form that another node can apply.
 *
 * @param ids ids of pools and pool groups
 * @param spaces address spaces, each standing for all its pools
 */
public record PoolSet(Set<String> ids, Set<String> spaces) {
    public PoolSet {
        ids = Set.copyOf(ids);
        spaces = Set.copyOf(spaces);
    }

    public boolean contains(PoolEntry pool) {
        return ids.contains(pool.spec().id()) || spaces.contains(pool.spec().space());
    }
}
