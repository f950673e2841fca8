package io.nexus.api.cluster.placement;

import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.NodeStanding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Who should have the one seat of each lone segment: whoever has it, until that node is drained or leaves. Then the node
 * that can take it and has the fewest. A node that does not answer keeps it, because nobody else could lead the group
 * without its log. Pure.
 */
final class SingleReplicaPlacement {
    private SingleReplicaPlacement() {}

    /** @param ring the seats of the ring's segments and the meta group */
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
