package io.nexus.statemachine.model;

import java.util.List;

/**
 * A pool group as stored in the catalogue: an ordered list of pools, where allocation falls through to the next pool
 * when one is full.
 *
 * @param id shares one namespace with pool ids
 * @param space the address space of all its pools
 * @param family the address family of all its pools
 * @param pools at least one pool id, without duplicates; a pool in a group cannot be deleted, so each id refers to one
 *     pool instance
 * @param instance distinguishes groups that reuse an id; issued by the catalogue from 1 and never reused
 * @param home the segment that stores which pool each subscriber is bound to; it never changes
 * @param revision starts at 0 and increases with each change
 */
public record GroupEntry(
        String id, String space, Family family, List<String> pools, int instance, int home, int revision) {
    /** The maximum number of pool groups. Every node keeps them all in memory. */
    public static final int GROUPS_MAX = 10_000;
    /** The maximum number of pools in a group below feature level 3. */
    public static final int POOLS_MAX = 64;

    private static final int LEVEL_3_POOLS_MAX = 512;

    public GroupEntry {
        pools = List.copyOf(pools);
    }

    /** Returns the maximum number of pools in a group. */
    public static int poolsMax(int featureLevel) {
        return featureLevel >= FeatureLevel.LEVEL_3 ? LEVEL_3_POOLS_MAX : POOLS_MAX;
    }

    /** Returns the next revision, with the given pools. */
    public GroupEntry with(List<String> otherPools) {
        return after(otherPools, revision + 1);
    }

    /** Returns this group with the given pools and revision. */
    public GroupEntry after(List<String> laterPools, int laterRevision) {
        return new GroupEntry(id, space, family, laterPools, instance, home, laterRevision);
    }
}
