package io.nexus.api.cluster.placement;

import io.nexus.api.cluster.ClusterView.State;
import io.nexus.api.cluster.LocalState;
import io.nexus.api.cluster.PeerReport;
import io.nexus.api.cluster.ReplicaAssignments;
import io.nexus.api.cluster.heartbeat.FailureDetector;
import io.nexus.api.raft.RaftGroupControl;
import io.nexus.api.raft.RaftGroupView.GroupState;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next Raft configuration change that brings a group led by this node closer to the topology.
 *
 * <p>In a group of three or more, a replica is replaced in one change. A group of one or two adds the new replica first
 * and removes the old one afterwards. The leader never removes itself: it transfers leadership to a replica that stays,
 * and that replica removes it.
 *
 * <p>A new replica counts towards the quorum before it has the segment's data, so a replica is removed only when the
 * others have the data. The exception is that removing a node that is down does not wait for other nodes that are down.
 * The planner keeps no state; after a crash, it continues from the group's current configuration.
 *
 * <p>Runs on the disk thread and reads only memory.
 */
final class ConfigurationChangePlanner {
    private final LocalState self;
    private final FailureDetector watch;
    private final RaftGroupControl control;

    ConfigurationChangePlanner(LocalState self, FailureDetector watch, RaftGroupControl control) {
        this.self = self;
        this.watch = watch;
        this.control = control;
    }

    /** Returns the next change for a group that this node leads; null if none is needed or possible now. */
    @Nullable
    ReplicaOperation next(ClusterPlan plan, GroupState state) {
        int segment = state.segment();
        List<String> members = state.members();
        List<String> seated = plan.seats().get(segment);
        List<String> surplus = members.stream()
                .filter(node -> !seated.contains(node))
                .sorted(Comparator.comparing((String node) -> !isDown(node)).thenComparing(Comparator.naturalOrder()))
                .toList();
        boolean selfGoes = surplus.contains(self.selfId());
        String old = surplus.stream()
                .filter(node -> !node.equals(self.selfId()))
                .findFirst()
                .orElse(null);
        NodeEntry newcomer = newcomer(plan, state);
        if (old != null && newcomer != null && members.size() > 2) {
            return othersHaveTheRows(state, old)
                    ? ReplicaOperation.ofOthers(
                            "replace a voting replica", segment, () -> control.replaceMember(segment, old, newcomer))
                    : null;
        }
        String heir = selfGoes ? heir(state, seated) : null;
        if (heir != null) {
            return ReplicaOperation.ofOthers(
                    "transfer leadership before a replica move",
                    segment,
                    () -> control.transferLeadership(segment, heir));
        }
        if (newcomer != null) {
            return othersHaveTheRows(state, newcomer.nodeId())
                    ? ReplicaOperation.ofOthers(
                            "add a voting replica", segment, () -> control.addMember(segment, newcomer))
                    : null;
        }
        return old != null && members.containsAll(seated) && othersHaveTheRows(state, old)
                ? ReplicaOperation.ofOthers(
                        "remove a voting replica", segment, () -> control.removeMember(segment, old))
                : null;
    }

    /** Returns an assigned node that is not in the configuration yet and has started its empty replica. */
    private @Nullable NodeEntry newcomer(ClusterPlan plan, GroupState state) {
        ReplicaAssignments seats = new ReplicaAssignments(plan, self.selfId());
        return plan.seats().get(state.segment()).stream()
                .filter(node -> !state.members().contains(node))
                .filter(node -> !node.equals(self.selfId()) && waits(node, state.segment()))
                .sorted()
                .map(seats::entry)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns an assigned replica that is in the configuration, is up and has the data. The preferred leader comes
     * first.
     */
    private @Nullable String heir(GroupState state, List<String> seated) {
        return seated.stream()
                .filter(node -> state.members().contains(node))
                .filter(node -> watch.liveness(node).state() == State.UP)
                .filter(node -> hasRows(node, state.segment()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns whether every other voting replica has the segment's data. If the excluded node is down, removing it
     * gives up no available copy of the data, so other nodes that are down are not waited for.
     */
    private boolean othersHaveTheRows(GroupState state, String but) {
        boolean isLost = isDown(but);
        return state.members().stream()
                .filter(member -> !member.equals(self.selfId()) && !member.equals(but))
                .filter(member -> !isLost || !isDown(member))
                .allMatch(member -> hasRows(member, state.segment()));
    }

    private boolean hasRows(String node, int segment) {
        PeerReport report = watch.report(node);
        PeerReport.Copy copy = report == null ? null : report.copies().get(segment);
        return copy != null && copy.intact();
    }

    private boolean waits(String nodeId, int segment) {
        PeerReport report = watch.report(nodeId);
        return report != null
                && report.hosted().contains(segment)
                && watch.liveness(nodeId).state() == State.UP;
    }

    /** Also true for a node that is no longer a cluster member. */
    private boolean isDown(String nodeId) {
        return watch.liveness(nodeId).state() == State.DOWN;
    }
}
