package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the topology in which a new node replaces an old one, at the same position in the member list and in every
 * replica assignment.
 */
record NodeReplacement(ClusterPlan current, String oldNodeId, NodeEntry node) {

    /** Returns whether the new node is a member and the old one is not. */
    boolean isDone() {
        return current.names(node.nodeId()) && !current.names(oldNodeId);
    }

    /** Returns the reason why the replacement is impossible, or null. Call it only if {@link #isDone} is false. */
    @Nullable
    String problem() {
        if (!current.names(oldNodeId)) {
            return "Node " + oldNodeId + " is not in the cluster.";
        }
        return current.names(node.nodeId()) ? "Node " + node.nodeId() + " is already in the cluster." : null;
    }

    ClusterPlan plan() {
        List<NodeEntry> nodes = new ArrayList<>(current.nodes());
        nodes.replaceAll(entry -> entry.nodeId().equals(oldNodeId) ? node : entry);
        List<List<String>> assignments = new ArrayList<>();
        for (List<String> group : current.votersBySegment()) {
            List<String> members = new ArrayList<>(group);
            members.replaceAll(member -> member.equals(oldNodeId) ? node.nodeId() : member);
            assignments.add(members);
        }
        return current.next(nodes, assignments);
    }
}
