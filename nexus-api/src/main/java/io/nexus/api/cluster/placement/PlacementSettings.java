package io.nexus.api.cluster.placement;

import java.time.Duration;

/**
 * The configurable settings of replica placement.
 *
 * @param replicationFactor the replication factor, limited by the number of nodes; must be the same on all nodes
 * @param rebalanceDelay the time after which the replicas of an unreachable node move to a spare node
 */
public record PlacementSettings(int replicationFactor, Duration rebalanceDelay) {}
