package io.nexus.api.cluster.placement;

import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.NodeStanding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Computes the target node of each single-replica segment. The replica stays where it is until its node drains or
 * leaves, and then moves to the eligible node with the fewest such segments. An unreachable node keeps its replica,
 * because no other node has the Raft log. All methods are pure.
 */
final class SingleReplicaPlacement {
    private SingleReplicaPlacement() {}

    /**
     * Appends the targets of the single-replica segments.
     *
     * @param ring the target assignments of the meta group and of the segments on the hash ring
     */
    static List<List<String>> addTo(List<List<String>> ring, PlacementSnapshot sight) {
        if (sight.plan().groupCount() == ring.size()) {
            return ring;
        }
        List<List<String>> all = new ArrayList<>(ring);
        for (int segment = ring.size(); segment < sight.plan().groupCount(); segment++) {
            all.add(wanted(sight, segment));
        }
        return all;
    }

    private static List<String> wanted(PlacementSnapshot sight, int segment) {
        List<String> seats = sight.seats(segment);
        boolean stays = seats.stream()
                .allMatch(node -> sight.standing(node) == NodeStanding.ACTIVE || !sight.serves(node, segment));
        if (stays) {
            return seats;
        }
        Optional<String> heir = sight.plan().nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(node -> sight.canTake(node, segment))
                .min(Comparator.comparing((String node) -> seatsOf(sight, node))
                        .thenComparing(Comparator.naturalOrder()));
        return heir.map(List::of).orElse(seats);
    }

    private static long seatsOf(PlacementSnapshot sight, String node) {
        return sight.segments()
                .filter(segment ->
                        sight.plan().isLone(segment) && sight.seats(segment).contains(node))
                .count();
    }
}
