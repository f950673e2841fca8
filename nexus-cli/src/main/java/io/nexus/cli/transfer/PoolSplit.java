package io.nexus.cli.transfer;

import io.nexus.api.v1.Group;
import io.nexus.api.v1.PoolSpec;
import java.util.List;

/**
 * The replacement of an imported pool by <em>pieces</em>: new pools that divide its addresses and take over its rows.
 * Only the imports of versions 0.3.0 to 0.5.0 start one.
 *
 * @param groupsBefore the pool groups that contain the pool
 * @param groupsAfter those groups with the pieces in its place, and a group that takes the pool's id
 * @param id tells this split's marker from that of another import
 */
record PoolSplit(
        PoolSpec source,
        List<PoolSpec> pieces,
        List<Group> groupsBefore,
        List<Group> groupsAfter,
        PoolRows rows,
        String id) {}
