package io.nexus.api.cluster.placement;

import io.nexus.api.cluster.ClusterView.State;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.NodeStanding;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one node sees it at one moment; what the rules of this package decide on.
 *
 * @param nodes by node id; whoever is in the roster
 * @param members of each segment, as its leader says; missing while no leader is heard of
 * @param shutOut who gets no seat for a while, because groups tried in vain to take it in
 */
record PlacementSnapshot(
        ClusterPlan plan,
        ClusterChanges changes,
        Map<String, NodeSight> nodes,
        Map<Integer, Set<String>> members,
        Set<String> shutOut) {

    /**
     * One node.
     *
     * @param silentMillis since it was seen UP; 0 while it is
     * @param hosted segments whose group runs there
     * @param copies how far its intact copies are, by segment; missing where it has none
     */
    record NodeSight(State state, long silentMillis, Set<Integer> hosted, Map<Integer, Long> copies) {
        static final NodeSight UNSEEN = new NodeSight(State.SUSPECT, 0, Set.of(), Map.of());

        boolean up() {
            return state == State.UP;
        }

        boolean has(int segment) {
            return copies.containsKey(segment);
        }
    }

    NodeSight node(String nodeId) {
        return nodes.getOrDefault(nodeId, NodeSight.UNSEEN);
    }

    NodeStanding standing(String nodeId) {
        return changes.standing(nodeId);
    }

    List<String> seats(int segment) {
        return plan.seats().get(segment);
    }

    /** The meta group first. */
    IntStream segments() {
        return plan.groups();
    }

    /** Those that are to have several members: lone ones are never one short. */
    IntStream replicated() {
        return segments().filter(segment -> !plan.isLone(segment));
    }

    /** The node can get a seat: it has a copy to begin with, and nothing that is left of an earlier seat. */
    boolean canTake(String nodeId, int segment) {
        NodeSight seen = node(nodeId);
        return standing(nodeId) == NodeStanding.ACTIVE
                && !shutOut.contains(nodeId)
                && seen.up()
                && seen.has(segment)
                && !seen.hosted().contains(segment);
    }

    /** Null while no leader is heard of. */
    @Nullable
    Set<String> membersOf(int segment) {
        return members.get(segment);
    }

    /** A member of the segment that does its part. */
    boolean serves(String nodeId, int segment) {
        NodeSight node = node(nodeId);
        return node.up() && node.hosted().contains(segment) && node.has(segment);
    }

    String name(String nodeId) {
        return NodeEntry.nameOf(nodeId, plan.nodes());
    }
}
