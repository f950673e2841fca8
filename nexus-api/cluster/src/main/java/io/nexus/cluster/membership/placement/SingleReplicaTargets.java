package io.nexus.cluster.membership.placement;

import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Computes the target node of each single-replica segment. The replica stays where it is until its node drains or
 * leaves, and then moves to the eligible node with the fewest such segments. An unreachable node keeps its replica,
 * because no other node has the Raft log. All methods are pure.
 */
final class SingleReplicaTargets {
    private SingleReplicaTargets() {}

    /** Returns the assignments of all Raft groups with the targets of the single-replica segments in their places. */
    static List<List<String>> applyTo(List<List<String>> assignments, PlacementSnapshot snapshot) {
        return snapshot.segments()
                .mapToObj(segment -> snapshot.plan().isSingleReplica(segment)
                        ? targetOf(snapshot, segment)
                        : assignments.get(segment))
                .toList();
    }

    private static List<String> targetOf(PlacementSnapshot snapshot, int segment) {
        List<String> assigned = snapshot.assignedNodes(segment);
        boolean stays = assigned.stream()
                .allMatch(node ->
                        snapshot.membershipState(node) == MembershipState.ACTIVE || !snapshot.serves(node, segment));
        if (stays) {
            return assigned;
        }
        Optional<String> destination = snapshot.plan().nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(node -> snapshot.canHost(node, segment))
                .min(Comparator.comparing((String node) -> singleReplicaCount(snapshot, node))
                        .thenComparing(Comparator.naturalOrder()));
        return destination.map(List::of).orElse(assigned);
    }

    private static long singleReplicaCount(PlacementSnapshot snapshot, String node) {
        return snapshot.segments()
                .filter(segment -> snapshot.plan().isSingleReplica(segment)
                        && snapshot.assignedNodes(segment).contains(node))
                .count();
    }
}
