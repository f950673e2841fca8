package io.nexus.cluster.membership.heartbeat;

import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Tracks the peers whose disks lack a {@link DiskMarks mark} that they once sent to this node. Normally those peers
 * must stop. But if a majority of a Raft group was rolled back while this node was down, no node could warn them, and
 * they may have served for days. Both sides may then hold acknowledged writes that the other lacks, so this node stops
 * itself and leaves the decision to the operator.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class RolledBackPeers {
    private final Set<String> nodes = ConcurrentHashMap.newKeySet();

    /** Records whether a peer reported that its disk lacks the mark that this node has from it. */
    public void record(String nodeId, boolean rolledBack) {
        if (rolledBack) {
            nodes.add(nodeId);
        } else {
            nodes.remove(nodeId);
        }
    }

    /**
     * Returns the reason why this node must stop instead of the rolled-back peers; empty if they are no majority of any
     * Raft group.
     */
    public Optional<DataDirectoryException> checkMajority(ClusterPlan plan) {
        return plan.votersBySegment().stream().anyMatch(this::hasRolledBackMajority)
                ? Optional.of(stopException(plan))
                : Optional.empty();
    }

    /**
     * Returns whether the rolled-back replicas could have committed entries on their own. Otherwise every quorum
     * includes a replica with an intact disk.
     */
    private boolean hasRolledBackMajority(List<String> members) {
        long rolledBackCount = members.stream().filter(nodes::contains).count();
        return members.size() > 1 && rolledBackCount > members.size() / 2;
    }

    private DataDirectoryException stopException(ClusterPlan plan) {
        String names = plan.nodes().stream()
                .filter(node -> nodes.contains(node.nodeId()))
                .map(NodeEntry::name)
                .collect(Collectors.joining(", "));
        return new DataDirectoryException("This node refuses to run: the disks of " + names
                + " were restored from old copies, and those nodes are a majority of a Raft group. They may"
                + " have acknowledged writes since then that exist nowhere else, while this node has writes"
                + " that they lost. Do not empty any data directory before you have read \"Rolled-back"
                + " disks\" in docs/operations/disaster-recovery.md.");
    }
}
