package io.nexus.cluster.membership;

import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Looks up the replica assignments of a topology on behalf of one node. */
public record ReplicaAssignments(ClusterPlan plan, String selfId) {
    /** Returns the segments of which this node is assigned a voting replica, in ascending order. */
    public Set<Integer> localSegments() {
        Set<Integer> segments = new TreeSet<>();
        for (int segment = 0; segment < plan.groupCount(); segment++) {
            if (plan.voters(segment).contains(selfId)) {
                segments.add(segment);
            }
        }
        return Collections.unmodifiableSet(segments);
    }

    /** Returns the nodes that are assigned a voting replica of the segment, preferred leader first. */
    public List<NodeEntry> members(int segment) {
        return plan.voters(segment).stream().map(this::require).toList();
    }

    public @Nullable NodeEntry entry(String nodeId) {
        return plan.nodes().stream()
                .filter(entry -> entry.nodeId().equals(nodeId))
                .findFirst()
                .orElse(null);
    }

    private NodeEntry require(String nodeId) {
        NodeEntry entry = entry(nodeId);
        if (entry == null) {
            throw new IllegalArgumentException(
                    "the topology assigns a replica to node " + nodeId + ", which is not a cluster member");
        }
        return entry;
    }

    /**
     * Derives a command id from a description of the command. Every node derives the same id on every attempt, so the
     * state machine deduplicates repeated proposals.
     */
    public static long commandId(String description) {
        return UUID.nameUUIDFromBytes(description.getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
    }
}
