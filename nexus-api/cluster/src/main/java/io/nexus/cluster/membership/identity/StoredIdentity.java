package io.nexus.cluster.membership.identity;

import io.nexus.statemachine.model.ClusterPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code node.json}. Jackson derives the JSON field names from the component names, so they must not
 * change.
 *
 * @param format the file format, {@link #FORMAT}
 * @param nodeId a UUID that was generated with the data directory
 * @param groups the segments whose Raft group was created on this node and not removed; if one is missing later, it was
 *     lost
 * @param plan the topology; null while the node is blank
 */
public record StoredIdentity(
        int format,
        String nodeId,
        BootstrapStage stage,
        List<Integer> groups,
        @Nullable ClusterPlan plan) {
    static final int FORMAT = 1;

    public StoredIdentity {
        nodeId = NodeIdentity.uuidText("node id", nodeId);
        groups = List.copyOf(groups);
        if (format != FORMAT) {
            throw new IllegalArgumentException("file format " + format + " is not supported; expected " + FORMAT);
        }
        if ((stage == BootstrapStage.BLANK) != (plan == null)) {
            throw new IllegalArgumentException("\"plan\" must be null in stage BLANK and set in every other stage");
        }
    }

    public static StoredIdentity blank(String nodeId) {
        return new StoredIdentity(FORMAT, nodeId, BootstrapStage.BLANK, List.of(), null);
    }

    public StoredIdentity with(BootstrapStage newStage, ClusterPlan newPlan) {
        return new StoredIdentity(format, nodeId, newStage, groups, newPlan);
    }

    StoredIdentity withGroups(List<Integer> newGroups) {
        return new StoredIdentity(format, nodeId, stage, newGroups, plan);
    }
}
