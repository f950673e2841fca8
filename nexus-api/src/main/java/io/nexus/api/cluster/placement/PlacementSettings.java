package io.nexus.api.cluster.placement;

import java.time.Duration;

/**
 * What an operator may set.
 *
 * @param members of each segment, where there are so many nodes; the same on all nodes
 * @param rebalanceDelay after which the seats of a node that does not answer go to a spare one
 */
public record PlacementSettings(int members, Duration rebalanceDelay) {}
