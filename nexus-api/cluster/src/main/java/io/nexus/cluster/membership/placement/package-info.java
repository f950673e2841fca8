/**
 * Decides which nodes hold the voting replicas of each segment, and moves replicas accordingly.
 *
 * <p>The {@link io.nexus.cluster.membership.placement.Rebalancer} on the meta group's leader compares the target placement
 * with the topology and records each move in the meta group's log. It polls on its own thread. On every node, the
 * {@link io.nexus.cluster.membership.placement.ReplicaReconciler} carries the moves out on the disk thread.
 */
@NullMarked
package io.nexus.cluster.membership.placement;

import org.jspecify.annotations.NullMarked;
