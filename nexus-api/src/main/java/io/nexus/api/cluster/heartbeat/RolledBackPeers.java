package io.nexus.api.cluster.heartbeat;

import io.nexus.api.cluster.identity.DataDirectoryException;
import io.nexus.api.cluster.identity.DiskMarks;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The other nodes whose disks do not know what they once told this one, see {@link DiskMarks}. They must stop, but not
 * always: if most disks were put back from old copies while this node was away, nobody could tell them, and they may have
 * served for days. Who would stop so many stays out himself, and leaves it to the operator.
 *
 * <p>Thread-safe, never blocks.
 */
public final class RolledBackPeers {
    private final Set<String> nodes = ConcurrentHashMap.newKeySet();

    /** What a node answered when it was asked whether its disk knows its mark. */
    public void answered(String nodeId, boolean forgot) {
        if (forgot) {
            nodes.add(nodeId);
        } else {
            nodes.remove(nodeId);
        }
    }

    /** Why this node must stop, and not those with the old disks; empty if they must, or there are none. */
    public Optional<DataDirectoryException> outnumber(ClusterPlan plan) {
        return plan.seats().stream().anyMatch(this::isDecidedByOldDisks)
                ? Optional.of(refused(plan))
                : Optional.empty();
    }

    /** True if old disks alone may have given answers: where each majority has a good one, that one has them all. */
    private boolean isDecidedByOldDisks(List<String> members) {
        long old = members.stream().filter(nodes::contains).count();
        return members.size() > 1 && old > members.size() / 2;
    }

    private DataDirectoryException refused(ClusterPlan plan) {
        String names = plan.nodes().stream()
                .filter(node -> nodes.contains(node.nodeId()))
                .map(NodeEntry::name)
                .collect(Collectors.joining(", "));
        return new DataDirectoryException(
                "This node stays out: the disks of " + names
                        + " were put back from old copies, and without these nodes there is no majority. They may have served"
                        + " since, and then have answers that are nowhere else; this node has answers that they forgot. Empty no"
                        + " data directory before you have read \"Rolled-back disks\" in docs/operations/disaster-recovery.md.");
    }
}
