package io.nexus.cli.backup;

import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;

/**
 * Maps the ring segments of a backup to those of a cluster that may have fewer. Everything that shared a segment in the
 * backup shares one again. Pool groups depend on that: a backup has no binding for an allocation in the pool group's
 * home segment, so the allocation's pool must stay with the home segment.
 *
 * <p>The cluster itself places single-replica pools. Their segments get numbers that no cluster has, because the backup's numbers
 * may belong to ring segments here.
 *
 * @param backupSegments the ring segments in the backup
 * @param clusterSegments the ring segments in the cluster
 */
record SegmentMapping(List<Integer> backupSegments, List<Integer> clusterSegments) {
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
        int index = backupSegments.indexOf(segment);
        return index < 0
                ? segment + ClusterPlan.streamsMax(CatalogueEngine.SEGMENTS_MAX)
                : clusterSegments.get(index % clusterSegments.size());
    }
}
