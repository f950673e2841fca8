package io.nexus.statemachine.catalogue;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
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
                : new SingleReplicaPlacement(addSegment(plan, node), plan.groupCount(), node, true, null);
    }

    /**
     * Adds the single-replica segments that pools refer to but that a rebuilt catalogue has lost. Each is assigned to a
     * surviving node. If the segment's Raft group still has a leader, the leader hands the group over to that node;
     * otherwise the segment is rebuilt like any other.
     */
    static ClusterState addMissingSegments(ClusterState state, List<PoolEntry> pools) {
        ClusterPlan plan = state.plan();
        int end = plan == null ? 0 : ClusterPlan.streamsMax(plan.segmentCount());
        int last = pools.stream()
                .mapToInt(PoolEntry::segment)
                .filter(segment -> segment < end)
                .max()
                .orElse(0);
        while (plan != null && !plan.has(last)) {
            plan = addSegment(plan, plan.voters(META_SEGMENT).get(0));
        }
        return plan == null || plan.equals(state.plan()) ? state : state.with(plan);
    }

    private static boolean canAddSegment(ClusterPlan plan) {
        return plan.groupCount() < ClusterPlan.streamsMax(plan.segmentCount());
    }

    private static ClusterPlan addSegment(ClusterPlan plan, String node) {
        List<List<String>> assignments = new ArrayList<>(plan.votersBySegment());
        assignments.add(List.of(node));
        return plan.next(plan.nodes(), assignments);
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
