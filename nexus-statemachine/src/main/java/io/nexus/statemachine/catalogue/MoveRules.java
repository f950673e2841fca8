package io.nexus.statemachine.catalogue;

import static io.nexus.statemachine.catalogue.RosterDecision.changed;
import static io.nexus.statemachine.catalogue.RosterDecision.refused;
import static io.nexus.statemachine.catalogue.RosterDecision.unchanged;

import io.nexus.statemachine.command.Command.AdvanceMove;
import io.nexus.statemachine.command.Command.BeginMove;
import io.nexus.statemachine.command.Command.PreferOwner;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeStanding;
import io.nexus.statemachine.model.SeatMove;
import io.nexus.statemachine.model.SeatMove.Phase;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides the commands that move voting replicas between nodes. A proposer may be mistaken or late, so every command
 * states its preconditions and has no effect if they do not hold. These rules affect only placement, not safety: a Raft
 * group changes its configuration through its own log alone. Pure.
 */
record MoveRules(RosterState state, ClusterPlan plan, long clockMillis) {

    RosterDecision begin(BeginMove command) {
        SeatMove known = changes().moveOf(command.segment());
        if (known != null && known.from().equals(command.from()) && known.to().equals(command.to())) {
            return unchanged(state);
        }
        String problem = problem(command, known);
        if (!problem.isEmpty()) {
            return refused(state, "segment", "%s", problem);
        }
        boolean shrinks = command.to().isEmpty();
        Phase first = shrinks ? Phase.SWITCH : Phase.PREPARE;
        RosterState next =
                state.with(changes().begin(command.segment(), command.from(), command.to(), first, clockMillis));
        return changed(shrinks ? reseated(next, command.segment(), command.from(), "") : next);
    }

    private String problem(BeginMove command, @Nullable SeatMove known) {
        int segment = command.segment();
        if (command.planVersion() != plan.version()) {
            return "The topology has changed since the move was proposed.";
        }
        if (!plan.has(segment)) {
            return "Segment " + segment + " does not exist.";
        }
        if (known != null) {
            return "A replica of segment " + segment + " is already moving.";
        }
        if (changes().moves().size() >= ClusterChanges.MOVES_MAX) {
            return "The cluster is already moving " + ClusterChanges.MOVES_MAX + " replicas, which is the limit.";
        }
        List<String> seats = plan.seats().get(segment);
        if (!command.from().isEmpty() && !seats.contains(command.from())) {
            return "Node " + command.from() + " has no voting replica of segment " + segment + ".";
        }
        if (command.to().isEmpty()) {
            return seats.size() > 1 && !command.from().isEmpty()
                    ? ""
                    : "Segment " + segment + " must keep its last voting replica.";
        }
        boolean may = plan.names(command.to())
                && changes().standing(command.to()) == NodeStanding.ACTIVE
                && !seats.contains(command.to());
        return may
                ? ""
                : "Node " + command.to() + " cannot take a voting replica of segment " + segment
                        + ": it is not an active member, or already has one.";
    }

    RosterDecision advance(AdvanceMove command) {
        SeatMove move = changes().move(command.moveId());
        if (move == null || move.phase() != command.done()) {
            return unchanged(state);
        }
        if (command.giveUp()) {
            RosterState without = state.with(changes().ended(move.id()));
            if (move.phase() == Phase.PREPARE) {
                return changed(without);
            }
            // The target failed before it joined the Raft group, so revert the topology to the actual replicas.
            return move.shrinks()
                    ? refused(
                            state,
                            "move",
                            "The move cannot be aborted: segment %d has already dropped the replica.",
                            move.segment())
                    : changed(reseated(without, move.segment(), move.to(), move.from()));
        }
        return switch (move.phase()) {
            case PREPARE ->
                changed(reseated(
                        state.with(changes().advanced(move.at(Phase.SWITCH))), move.segment(), move.from(), move.to()));
            case SWITCH ->
                changed(state.with(
                        move.isLast() ? changes().ended(move.id()) : changes().advanced(move.at(Phase.RETIRE))));
            case RETIRE -> changed(state.with(changes().ended(move.id())));
        };
    }

    RosterDecision prefer(PreferOwner command) {
        if (command.planVersion() != plan.version()
                || !plan.has(command.segment())
                || !plan.seats().get(command.segment()).contains(command.nodeId())) {
            return refused(state, "segment", "The topology has changed since the preferred leader was proposed.");
        }
        if (plan.seats().get(command.segment()).get(0).equals(command.nodeId())) {
            return unchanged(state);
        }
        return changed(state.with(plan.reseated(command.segment(), seats -> {
            List<String> next = new ArrayList<>(seats);
            next.remove(command.nodeId());
            next.add(0, command.nodeId());
            return next;
        })));
    }

    /** Updates the segment's replica assignments. The target takes the source's position in the leader preference. */
    private RosterState reseated(RosterState before, int segment, String from, String to) {
        return before.with(plan.reseated(segment, seats -> {
            List<String> next = new ArrayList<>(seats);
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
