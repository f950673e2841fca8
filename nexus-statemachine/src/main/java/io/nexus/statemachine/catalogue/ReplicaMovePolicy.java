package io.nexus.statemachine.catalogue;

import static io.nexus.statemachine.catalogue.MembershipDecision.changed;
import static io.nexus.statemachine.catalogue.MembershipDecision.refused;
import static io.nexus.statemachine.catalogue.MembershipDecision.unchanged;

import io.nexus.statemachine.command.Command.AdvanceMove;
import io.nexus.statemachine.command.Command.BeginMove;
import io.nexus.statemachine.command.Command.PreferOwner;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.ReplicaMove;
import io.nexus.statemachine.model.ReplicaMove.Phase;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides the commands that move voting replicas between nodes. A proposer may be mistaken or late, so every command
 * states its preconditions and has no effect if they do not hold. These rules affect only placement, not safety: a Raft
 * group changes its configuration through its own log alone. Pure.
 */
record ReplicaMovePolicy(ClusterState state, ClusterPlan plan, long clockMillis) {

    MembershipDecision begin(BeginMove command) {
        ReplicaMove existing = changes().moveOf(command.segment());
        if (existing != null
                && existing.from().equals(command.from())
                && existing.to().equals(command.to())) {
            return unchanged(state);
        }
        String problem = problem(command, existing);
        if (!problem.isEmpty()) {
            return refused(state, "segment", "%s", problem);
        }
        boolean shrinks = command.to().isEmpty();
        Phase first = shrinks ? Phase.SWITCH : Phase.PREPARE;
        ClusterState next =
                state.with(changes().begin(command.segment(), command.from(), command.to(), first, clockMillis));
        return changed(shrinks ? reassign(next, command.segment(), command.from(), "") : next);
    }

    private String problem(BeginMove command, @Nullable ReplicaMove existing) {
        int segment = command.segment();
        if (command.planVersion() != plan.version()) {
            return "The topology has changed since the move was proposed.";
        }
        if (!plan.has(segment)) {
            return "Segment " + segment + " does not exist.";
        }
        if (existing != null) {
            return "A replica of segment " + segment + " is already moving.";
        }
        if (changes().moves().size() >= ClusterChanges.MOVES_MAX) {
            return "The cluster is already moving " + ClusterChanges.MOVES_MAX + " replicas, which is the limit.";
        }
        List<String> replicas = plan.voters(segment);
        if (!command.from().isEmpty() && !replicas.contains(command.from())) {
            return "Node " + command.from() + " has no voting replica of segment " + segment + ".";
        }
        if (command.to().isEmpty()) {
            return replicas.size() > 1 && !command.from().isEmpty()
                    ? ""
                    : "Segment " + segment + " must keep its last voting replica.";
        }
        boolean isEligible = plan.names(command.to())
                && changes().membershipState(command.to()) == MembershipState.ACTIVE
                && !replicas.contains(command.to());
        return isEligible
                ? ""
                : "Node " + command.to() + " cannot take a voting replica of segment " + segment
                        + ": it is not an active member, or already has one.";
    }

    MembershipDecision advance(AdvanceMove command) {
        ReplicaMove move = changes().move(command.moveId());
        if (move == null || move.phase() != command.done()) {
            return unchanged(state);
        }
        if (command.giveUp()) {
            ClusterState aborted = state.with(changes().ended(move.id()));
            if (move.phase() == Phase.PREPARE) {
                return changed(aborted);
            }
            // The target failed before it joined the Raft group, so revert the topology to the actual replicas.
            return move.shrinks()
                    ? refused(
                            state,
                            "move",
                            "The move cannot be aborted: segment %d has already dropped the replica.",
                            move.segment())
                    : changed(reassign(aborted, move.segment(), move.to(), move.from()));
        }
        return switch (move.phase()) {
            case PREPARE ->
                changed(reassign(
                        state.with(changes().advanced(move.at(Phase.SWITCH))), move.segment(), move.from(), move.to()));
            case SWITCH ->
                changed(state.with(
                        move.isLast() ? changes().ended(move.id()) : changes().advanced(move.at(Phase.RETIRE))));
            case RETIRE -> changed(state.with(changes().ended(move.id())));
        };
    }

    MembershipDecision preferLeader(PreferOwner command) {
        if (command.planVersion() != plan.version()
                || !plan.has(command.segment())
                || !plan.voters(command.segment()).contains(command.nodeId())) {
            return refused(state, "segment", "The topology has changed since the preferred leader was proposed.");
        }
        if (plan.voters(command.segment()).get(0).equals(command.nodeId())) {
            return unchanged(state);
        }
        return changed(state.with(plan.withVoters(command.segment(), replicas -> {
            List<String> next = new ArrayList<>(replicas);
            next.remove(command.nodeId());
            next.add(0, command.nodeId());
            return next;
        })));
    }

    /** Updates the segment's replica assignments. The target takes the source's position in the leader preference. */
    private ClusterState reassign(ClusterState before, int segment, String from, String to) {
        return before.with(plan.withVoters(segment, replicas -> {
            List<String> next = new ArrayList<>(replicas);
            if (from.isEmpty()) {
                next.add(to);
            } else if (to.isEmpty()) {
                next.remove(from);
            } else {
                next.replaceAll(node -> node.equals(from) ? to : node);
            }
            return next;
        }));
    }

    private ClusterChanges changes() {
        return state.changes();
    }
}
