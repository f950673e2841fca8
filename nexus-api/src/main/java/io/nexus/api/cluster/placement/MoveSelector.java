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
 * Selects the next replica move. At most one move runs per segment, and two in the cluster. Repairs, which add a
 * missing replica or move one off a lost node, have priority. All other moves wait while any segment has an unhealthy
 * replica. The result depends only on the snapshot.
 */
final class MoveSelector {
    private final TargetPlacement wantedSeats;

    MoveSelector(TargetPlacement wantedSeats) {
        this.wantedSeats = wantedSeats;
    }

    /**
     * A possible move. An empty {@code from} adds a replica, and an empty {@code to} removes one.
     *
     * @param repairs whether the move restores a missing or lost replica
     */
    private record Candidate(int segment, String from, String to, boolean repairs) {}

    /**
     * Returns the command that begins the next move or changes a preferred leader; empty if none is needed or allowed
     * now.
     */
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
                .filter(segment -> sight.membersOf(segment) != null) // a move needs a leader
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

    /**
     * Returns whether a node is joining. A replica then waits to move there, instead of being removed and added again.
     */
    private static boolean anotherComes(PlacementSnapshot sight) {
        return sight.nodes().entrySet().stream()
                .anyMatch(node -> sight.standing(node.getKey()) == NodeStanding.JOINING
                        && node.getValue().up());
    }

    private boolean lost(PlacementSnapshot sight, String node) {
        return sight.standing(node) == NodeStanding.REMOVED || wantedSeats.silentTooLong(sight, node);
    }

    /** Once no move is left to start, returns the command that corrects one segment's preferred leader. */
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
