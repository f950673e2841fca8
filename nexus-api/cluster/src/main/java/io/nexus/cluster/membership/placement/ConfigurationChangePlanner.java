package io.nexus.cluster.membership.placement;

import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.ReplicaAssignments;
import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.raft.RaftGroupControl;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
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
    private final FailureDetector failureDetector;
    private final RaftGroupControl control;

    ConfigurationChangePlanner(LocalState self, FailureDetector failureDetector, RaftGroupControl control) {
        this.self = self;
        this.failureDetector = failureDetector;
        this.control = control;
    }

    /** Returns the next change for a group that this node leads; null if none is needed or possible now. */
    @Nullable
    ReplicaOperation next(ClusterPlan plan, GroupState state) {
        int segment = state.segment();
        List<String> members = state.members();
        List<String> assigned = plan.voters(segment);
        List<String> surplus = members.stream()
                .filter(node -> !assigned.contains(node))
                .sorted(Comparator.comparing((String node) -> !isDown(node)).thenComparing(Comparator.naturalOrder()))
                .toList();
        boolean selfIsSurplus = surplus.contains(self.selfId());
        String outgoing = surplus.stream()
                .filter(node -> !node.equals(self.selfId()))
                .findFirst()
                .orElse(null);
        NodeEntry incoming = findIncoming(plan, state);
        if (outgoing != null && incoming != null && members.size() > 2) {
            return othersHaveData(state, outgoing)
                    ? ReplicaOperation.reconfiguration(
                            "replace a voting replica",
                            segment,
                            () -> control.replaceMember(segment, outgoing, incoming))
                    : null;
        }
        String transferee = selfIsSurplus ? findTransferee(state, assigned) : null;
        if (transferee != null) {
            return ReplicaOperation.reconfiguration(
                    "transfer leadership before a replica move",
                    segment,
                    () -> control.transferLeadership(segment, transferee));
        }
        if (incoming != null) {
            return othersHaveData(state, incoming.nodeId())
                    ? ReplicaOperation.reconfiguration(
                            "add a voting replica", segment, () -> control.addMember(segment, incoming))
                    : null;
        }
        return outgoing != null && members.containsAll(assigned) && othersHaveData(state, outgoing)
                ? ReplicaOperation.reconfiguration(
                        "remove a voting replica", segment, () -> control.removeMember(segment, outgoing))
                : null;
    }

    /** Returns an assigned node that is not in the configuration yet and has started its empty replica. */
    private @Nullable NodeEntry findIncoming(ClusterPlan plan, GroupState state) {
        ReplicaAssignments assignments = new ReplicaAssignments(plan, self.selfId());
        return plan.voters(state.segment()).stream()
                .filter(node -> !state.members().contains(node))
                .filter(node -> !node.equals(self.selfId()) && isReadyToJoin(node, state.segment()))
                .sorted()
                .map(assignments::entry)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns an assigned replica that is in the configuration, is up and has the data. The preferred leader comes
     * first.
     */
    private @Nullable String findTransferee(GroupState state, List<String> assigned) {
        return assigned.stream()
                .filter(node -> state.members().contains(node))
                .filter(node -> failureDetector.liveness(node).state() == State.UP)
                .filter(node -> hasData(node, state.segment()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns whether every other voting replica has the segment's data. If the excluded node is down, removing it
     * gives up no available copy of the data, so other nodes that are down are not waited for.
     */
    private boolean othersHaveData(GroupState state, String excluded) {
        boolean excludedIsDown = isDown(excluded);
        return state.members().stream()
                .filter(member -> !member.equals(self.selfId()) && !member.equals(excluded))
                .filter(member -> !excludedIsDown || !isDown(member))
                .allMatch(member -> hasData(member, state.segment()));
    }

    private boolean hasData(String node, int segment) {
        PeerReport report = failureDetector.report(node);
        PeerReport.Replica replica = report == null ? null : report.replicas().get(segment);
        return replica != null && replica.intact();
    }

    private boolean isReadyToJoin(String nodeId, int segment) {
        PeerReport report = failureDetector.report(nodeId);
        return report != null
                && report.hosted().contains(segment)
                && failureDetector.liveness(nodeId).state() == State.UP;
    }

    /** Also true for a node that is no longer a cluster member. */
    private boolean isDown(String nodeId) {
        return failureDetector.liveness(nodeId).state() == State.DOWN;
    }
}
