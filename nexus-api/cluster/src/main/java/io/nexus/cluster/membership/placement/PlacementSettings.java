package io.nexus.cluster.membership.placement;

import io.nexus.cluster.membership.ring.ReplicationFactor;
import java.time.Duration;

/**
 * The configurable settings of replica placement.
 *
 * @param replication the replication factor, limited by the number of nodes; must be the same on all nodes
 * @param rebalanceDelay the time after which the replicas of an unreachable node move to a spare node
 */
public record PlacementSettings(ReplicationFactor replication, Duration rebalanceDelay) {
    int replicationFactor() {
        return replication.get();
    }
}
