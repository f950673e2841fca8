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
 * How the leader of a group brings its members to those that the plan seats, one change at a time.
 *
 * <p>A seat is swapped in one step where that is allowed (more stay than come); a group of one or two takes the
 * newcomer in first and lets the old member go afterwards. A leader never removes itself: it hands leadership to a
 * member that stays, which removes it. Nobody is let go before the others have their rows, because a member counts in
 * the majority before it has them; but of those that are gone, none waits for another. What was done before a crash is
 * seen from the members that the group has.
 *
 * <p>Reads memory only; called on the disk executor.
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

    /** The next change of a group that this node leads; null if there is none, or it must wait. */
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
                            "replace a member", segment, () -> control.replaceMember(segment, old, newcomer))
                    : null;
        }
        String heir = selfGoes ? heir(state, seated) : null;
        if (heir != null) {
            return ReplicaOperation.ofOthers(
                    "hand over a group whose seat moves", segment, () -> control.transferLeadership(segment, heir));
        }
        if (newcomer != null) {
            return othersHaveTheRows(state, newcomer.nodeId())
                    ? ReplicaOperation.ofOthers("take a member in", segment, () -> control.addMember(segment, newcomer))
                    : null;
        }
        return old != null && members.containsAll(seated) && othersHaveTheRows(state, old)
                ? ReplicaOperation.ofOthers("let a member go", segment, () -> control.removeMember(segment, old))
                : null;
    }

    /** A node that the plan seats and that waits with an empty member. */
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

    /** A member that stays, answers and has the rows; the preferred owner if it can be. */
    private @Nullable String heir(GroupState state, List<String> seated) {
        return seated.stream()
                .filter(node -> state.members().contains(node))
                .filter(node -> watch.liveness(node).state() == State.UP)
                .filter(node -> hasRows(node, state.segment()))
                .findFirst()
                .orElse(null);
    }

    /**
     * A member counts in the majority before it has its rows: let go of one disk only when the others have them. With a
     * node that is down no disk is let go of, so others that are down too are not waited for.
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

    /** Also whoever is off the roster. */
    private boolean isDown(String nodeId) {
        return watch.liveness(nodeId).state() == State.DOWN;
    }
}
