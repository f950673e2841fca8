package io.nexus.cli.transfer;

import io.nexus.api.v1.Group;
import io.nexus.api.v1.PoolSpec;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The replacement of an imported pool by <em>pieces</em>: new pools that divide its addresses and take over its rows.
 *
 * @param groupsBefore the pool groups that contain the pool
 * @param groupsAfter those groups with the pieces in its place, and a group that takes the pool's id
 * @param id tells this split's marker from that of another import
 */
public record PoolSplit(
        PoolSpec source,
        List<PoolSpec> pieces,
        List<Group> groupsBefore,
        List<Group> groupsAfter,
        PoolRows rows,
        String id) {
    public PoolSplit(
            PoolSpec source, List<PoolSpec> pieces, List<Group> groupsBefore, List<Group> groupsAfter, PoolRows rows) {
        this(source, pieces, groupsBefore, groupsAfter, rows, UUID.randomUUID().toString());
    }

    /** Changes a copy of the cluster's pools and pool groups as the split changes the cluster. */
    public void applyTo(Map<String, PoolSpec> pools, Map<String, List<String>> groups) {
        pools.remove(source.getId());
        pieces.forEach(piece -> pools.put(piece.getId(), piece));
        groupsBefore.forEach(group -> groups.remove(group.getId()));
        groupsAfter.forEach(group -> groups.put(group.getId(), group.getPoolsList()));
    }
}
