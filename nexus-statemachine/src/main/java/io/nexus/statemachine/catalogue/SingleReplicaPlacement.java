package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Reason;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The placement of a single-replica pool. The pool goes to the node with the fewest such pools, into that node's
 * single-replica segment, which is created if the node has none. Pure.
 *
 * @param plan a topology that contains the segment
 * @param isNew whether the node must create the segment's Raft group
 * @param refusal the reason why the pool cannot be placed; null on success
 */
record SingleReplicaPlacement(
        ClusterPlan plan,
        int segment,
        String node,
        boolean isNew,
        @Nullable Rejected refusal) {

    /** Returns the placement in an existing single-replica segment. */
    static SingleReplicaPlacement existing(ClusterPlan plan, int segment) {
        return new SingleReplicaPlacement(plan, segment, plan.voters(segment).get(0), false, null);
    }

    /**
     * Chooses the node and segment for a new pool.
     *
     * @param candidates the ids of the candidate nodes; empty for all nodes
     */
    static SingleReplicaPlacement choose(
            List<String> candidates, ClusterState state, ClusterPlan plan, PoolIndex pools) {
        List<String> eligible = plan.nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(node -> state.changes().membershipState(node) == MembershipState.ACTIVE)
                .filter(node -> candidates.isEmpty() || candidates.contains(node))
                .toList();
        if (eligible.isEmpty()) {
            return refused(
                    plan, "The node cannot take new pools: it is joining, draining, leaving or not in the cluster.");
        }
        Optional<String> chosen = eligible.stream()
                .filter(node -> canAddSegment(plan) || firstSegmentOn(plan, node) > 0)
                .min(Comparator.comparing((String node) -> poolCount(plan, node, pools))
                        .thenComparing(Comparator.naturalOrder()));
        if (chosen.isEmpty()) {
            return refused(
                    plan,
                    "The node would need its own single-replica segment, but the cluster is at its limit of "
                            + ClusterPlan.LONE_MAX + ". Choose a node that already has a single-replica pool.");
        }
        String node = chosen.get();
        int existingSegment = firstSegmentOn(plan, node);
        return existingSegment > 0
                ? new SingleReplicaPlacement(plan, existingSegment, node, false, null)
                : new SingleReplicaPlacement(plan.withSingleReplicaSegment(node), plan.groupCount(), node, true, null);
    }

    static boolean canAddSegment(ClusterPlan plan) {
        return plan.segments().filter(plan::isSingleReplica).count() < ClusterPlan.LONE_MAX;
    }

    /** Returns the node's lowest single-replica segment, or 0 if it has none. */
    private static int firstSegmentOn(ClusterPlan plan, String node) {
        return plan.segments()
                .filter(segment -> isSingleReplicaOn(plan, segment, node))
                .findFirst()
                .orElse(0);
    }

    private static int poolCount(ClusterPlan plan, String node, PoolIndex pools) {
        return plan.segments()
                .filter(segment -> isSingleReplicaOn(plan, segment, node))
                .map(pools::countOf)
                .sum();
    }

    private static boolean isSingleReplicaOn(ClusterPlan plan, int segment, String node) {
        return plan.isSingleReplica(segment) && plan.voters(segment).contains(node);
    }

    private static SingleReplicaPlacement refused(ClusterPlan plan, String detail) {
        return new SingleReplicaPlacement(plan, 0, "", false, new Rejected(Reason.INVALID_FIELD, "node", detail));
    }
}
