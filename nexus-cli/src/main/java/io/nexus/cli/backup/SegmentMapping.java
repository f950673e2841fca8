package io.nexus.cli.backup;

import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;

/**
 * Maps the ring segments of a backup to those of a cluster that may have fewer. Everything that shared a segment in the
 * backup shares one again. Pool groups depend on that: a backup has no binding for an allocation in the pool group's
 * home segment, so the allocation's pool must stay with the home segment.
 *
 * <p>The cluster itself places single-replica pools, whose segments follow those of the ring.
 *
 * @param backupSegments the number of ring segments in the backup
 * @param clusterSegments the number of ring segments in the cluster
 */
record SegmentMapping(int backupSegments, int clusterSegments) {
    PoolEntry map(PoolEntry pool) {
        return new PoolEntry(pool.spec(), pool.instance(), map(pool.segment()), pool.revision(), pool.returning());
    }

    GroupEntry map(GroupEntry group) {
        return new GroupEntry(
                group.id(),
                group.space(),
                group.family(),
                group.pools(),
                group.instance(),
                map(group.home()),
                group.revision());
    }

    private int map(int segment) {
        return segment > backupSegments ? segment : (segment - 1) % clusterSegments + 1;
    }
}
