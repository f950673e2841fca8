package io.nexus.api.cluster.placement;

import io.nexus.statemachine.command.Command.BeginMove;
import io.nexus.statemachine.command.Command.PreferOwner;
import io.nexus.statemachine.command.Command.RosterCommand;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.NodeStanding;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Which seat moves next. One move for each segment, two in the cluster. What repairs (a seat that is missing, or on a
 * node that is given up) goes first and always; everything else waits while any segment lacks a member. Pure.
 */
final class MoveSelector {
    private final TargetPlacement wantedSeats;

    MoveSelector(TargetPlacement wantedSeats) {
        this.wantedSeats = wantedSeats;
    }

    /** @param repairs it makes good a seat that serves nobody */
    private record Candidate(int segment, String from, String to, boolean repairs) {}

    /** The command that begins it; empty if all is as it should be, or must wait. */
    Optional<RosterCommand> choose(PlacementSnapshot sight) {
        List<List<String>> wanted = wantedSeats.of(sight);
        long version = sight.plan().version();
        if (sight.changes().moves().size() >= ClusterChanges.MOVES_MAX) {
            return Optional.empty();
        }
        boolean whole = sight.replicated()
                .filter(segment -> sight.changes().moveOf(segment) == null)
                .allMatch(segment -> sight.seats(segment).stream().allMatch(node -> sight.serves(node, segment)));
        Optional<RosterCommand> move = sight.segments()
                .filter(segment -> sight.changes().moveOf(segment) == null)
                .filter(segment -> sight.membersOf(segment) != null) // only a leader can carry it out
                .mapToObj(segment -> candidate(sight, segment, wanted.get(segment)))
                .filter(Objects::nonNull)
                .filter(candidate -> candidate.repairs || whole)
                .min(Comparator.comparing((Candidate candidate) -> !candidate.repairs)
                        .thenComparing(Candidate::segment))
                .map(candidate -> new BeginMove(version, candidate.segment, candidate.from, candidate.to));
        return move.isPresent() || !whole || !sight.changes().moves().isEmpty() ? move : preference(sight, wanted);
    }

    private @Nullable Candidate candidate(PlacementSnapshot sight, int segment, List<String> wanted) {
        List<String> seats = sight.seats(segment);
        List<String> going = seats.stream()
                .filter(node -> !wanted.contains(node))
                .sorted(Comparator.comparing((String node) -> !lost(sight, node))
                        .thenComparing(node -> sight.node(node).up()))
                .toList();
        Optional<String> to = wanted.stream()
                .filter(node -> !seats.contains(node) && sight.canTake(node, segment))
                .findFirst();
        boolean grows = seats.size() < wanted.size();
        if (to.isPresent() && grows) {
            return new Candidate(segment, "", to.get(), true);
        }
        if (to.isPresent() && !going.isEmpty()) {
            return new Candidate(segment, going.get(0), to.get(), lost(sight, going.get(0)));
        }
        boolean shrinks = seats.size() > wanted.size() && !going.isEmpty() && !anotherComes(sight);
        return shrinks ? new Candidate(segment, going.get(0), "", lost(sight, going.get(0))) : null;
    }

    /** Who is just joining takes the seat in a moment: better than to go without it until then. */
    private static boolean anotherComes(PlacementSnapshot sight) {
        return sight.nodes().entrySet().stream()
                .anyMatch(node -> sight.standing(node.getKey()) == NodeStanding.JOINING
                        && node.getValue().up());
    }

    private boolean lost(PlacementSnapshot sight, String node) {
        return sight.standing(node) == NodeStanding.REMOVED || wantedSeats.silentTooLong(sight, node);
    }

    /** Seats are where they should be: now who leads by preference. */
    private static Optional<RosterCommand> preference(PlacementSnapshot sight, List<List<String>> wanted) {
        return sight.segments()
                .filter(segment ->
                        !wanted.get(segment).get(0).equals(sight.seats(segment).get(0)))
                .filter(segment ->
                        sight.seats(segment).contains(wanted.get(segment).get(0)))
                .mapToObj(segment -> (RosterCommand) new PreferOwner(
                        sight.plan().version(), segment, wanted.get(segment).get(0)))
                .findFirst();
    }
}
