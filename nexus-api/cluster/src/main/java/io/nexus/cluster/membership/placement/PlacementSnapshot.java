package io.nexus.cluster.membership.placement;

import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One node's view of the cluster at one instant, and the input to all placement decisions.
 *
 * @param nodes the state of every cluster member, by node id
 * @param members the Raft configuration of each segment according to its leader; absent while no leader is known
 * @param excluded the nodes that {@link PlacementBackoff} currently excludes
 * @param poolCounts the number of pools in each segment that has any
 */
record PlacementSnapshot(
        ClusterPlan plan,
        ClusterChanges changes,
        Map<String, NodeView> nodes,
        Map<Integer, Set<String>> members,
        Set<String> excluded,
        Map<Integer, Integer> poolCounts) {

    /**
     * The observed state of one node.
     *
     * @param unreachableMillis the time since the node was last UP; 0 while it is UP
     * @param hosted the segments whose Raft group runs on the node
     * @param replicaSeqs the sequence number of each usable replica on the node, by segment
     * @param hasFixedSegments the node's configuration sets {@code cluster.segments}, or the node has not said so yet
     */
    record NodeView(
            State state,
            long unreachableMillis,
            Set<Integer> hosted,
            Map<Integer, Long> replicaSeqs,
            boolean hasFixedSegments) {
        static final NodeView UNKNOWN = new NodeView(State.SUSPECT, 0, Set.of(), Map.of(), true);

        boolean up() {
            return state == State.UP;
        }

        boolean hasReplica(int segment) {
            return replicaSeqs.containsKey(segment);
        }
    }

    NodeView node(String nodeId) {
        return nodes.getOrDefault(nodeId, NodeView.UNKNOWN);
    }

    MembershipState membershipState(String nodeId) {
        return changes.membershipState(nodeId);
    }

    List<String> assignedNodes(int segment) {
        return plan.voters(segment);
    }

    /** Returns all segments, starting with the meta group. */
    IntStream segments() {
        return plan.groups();
    }

    /** Returns all segments except the single-replica ones. */
    IntStream replicated() {
        return segments().filter(segment -> !plan.isSingleReplica(segment));
    }

    /**
     * Returns whether the node can be assigned a voting replica: it is active, up and not excluded, has a read replica
     * to start from, and runs no Raft group left over from an earlier assignment.
     */
    boolean canHost(String nodeId, int segment) {
        NodeView view = node(nodeId);
        return membershipState(nodeId) == MembershipState.ACTIVE
                && !excluded.contains(nodeId)
                && view.up()
                && view.hasReplica(segment)
                && !view.hosted().contains(segment);
    }

    /** Returns the segment's Raft configuration; null while no leader is known. */
    @Nullable
    Set<String> membersOf(int segment) {
        return members.get(segment);
    }

    /** Returns whether the node is up, runs the segment's Raft group and has a usable replica. */
    boolean serves(String nodeId, int segment) {
        NodeView node = node(nodeId);
        return node.up() && node.hosted().contains(segment) && node.hasReplica(segment);
    }

    boolean isServedByAllVoters(int segment) {
        return assignedNodes(segment).stream().allMatch(node -> serves(node, segment));
    }

    String name(String nodeId) {
        return NodeEntry.nameOf(nodeId, plan.nodes());
    }
}
