package io.nexus.cli.backup;

import io.nexus.api.v1.HashringResponse;
import io.nexus.cli.common.RingSegments;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps the ring segments of a backup to those of a cluster that may have fewer. Everything that shared a segment in the
 * backup shares one again. Pool groups depend on that: a backup has no binding for an allocation in the pool group's
 * home segment, so the allocation's pool must stay with the home segment.
 *
 * <p>The cluster itself places single-replica pools. Their segments get numbers that no cluster has, because the backup's numbers
 * may belong to ring segments here.
 *
 * @param targets the cluster's segment for each ring segment of the backup
 */
record SegmentMapping(Map<Integer, Integer> targets) {
    /**
     * A segment of which the cluster already has a pool maps to that pool's segment, because the ring may have grown since an
     * interrupted restore placed the pool.
     */
    static SegmentMapping of(
            List<Integer> backupSegments, Collection<PoolEntry> backupPools, HashringResponse cluster) {
        List<Integer> ring = RingSegments.of(cluster);
        Map<String, Integer> placed = new HashMap<>();
        cluster.getSegmentsList().stream()
                .filter(segment -> ring.contains(segment.getSegment()))
                .forEach(segment -> segment.getPoolsList().forEach(id -> placed.put(id, segment.getSegment())));
        Map<Integer, Integer> targets = new HashMap<>();
        for (PoolEntry pool : backupPools) {
            Integer segment = placed.get(pool.spec().id());
            if (segment != null && backupSegments.contains(pool.segment())) {
                targets.putIfAbsent(pool.segment(), segment);
            }
        }
        for (int index = 0; index < backupSegments.size(); index++) {
            targets.putIfAbsent(backupSegments.get(index), ring.get(index % ring.size()));
        }
        return new SegmentMapping(targets);
    }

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
        return targets.getOrDefault(segment, segment + ClusterPlan.streamsMax(CatalogueEngine.SEGMENTS_MAX));
    }
}
