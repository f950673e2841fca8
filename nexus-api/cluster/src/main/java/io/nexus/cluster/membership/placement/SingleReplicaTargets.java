package io.nexus.cluster.membership.placement;

import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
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

    /**
     * Appends the targets of the single-replica segments.
     *
     * @param ringAssignments the target assignments of the meta group and of the segments on the hash ring
     */
    static List<List<String>> addTo(List<List<String>> ringAssignments, PlacementSnapshot snapshot) {
        if (snapshot.plan().groupCount() == ringAssignments.size()) {
            return ringAssignments;
        }
        List<List<String>> all = new ArrayList<>(ringAssignments);
        for (int segment = ringAssignments.size(); segment < snapshot.plan().groupCount(); segment++) {
            all.add(targetOf(snapshot, segment));
        }
        return all;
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
