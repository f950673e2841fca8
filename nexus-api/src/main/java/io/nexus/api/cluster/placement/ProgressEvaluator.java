package io.nexus.api.cluster.placement;

import io.nexus.statemachine.command.Command.AdvanceMove;
import io.nexus.statemachine.command.Command.MarkNode;
import io.nexus.statemachine.command.Command.RosterCommand;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.NodeStanding;
import io.nexus.statemachine.model.SeatMove;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects when a phase of a replica move has finished or must be abandoned, and when a node has finished joining or
 * leaving. It uses only state that every node can observe, so a new leader of the meta group continues where the
 * previous one stopped. The result depends only on the snapshot.
 */
final class ProgressEvaluator {
    /** A joining node is caught up when each of its replicas is at most this many change sets behind. */
    private static final long LEVEL_LAG = 1_000;
    /** A move is abandoned if its destination is unreachable for this long before it becomes a voting replica. */
    private static final long PREPARE_SILENT_MILLIS = 15_000;

    private final TargetPlacement wantedSeats;

    ProgressEvaluator(TargetPlacement wantedSeats) {
        this.wantedSeats = wantedSeats;
    }

    /** Returns the command that records the next finished step; empty if there is none. */
    Optional<RosterCommand> next(PlacementSnapshot sight) {
        Stream<@Nullable RosterCommand> moves = sight.changes().moves().stream().map(move -> advance(sight, move));
        Stream<@Nullable RosterCommand> nodes =
                sight.plan().nodes().stream().map(NodeEntry::nodeId).map(node -> mark(sight, node));
        return Stream.concat(moves, nodes).flatMap(Stream::ofNullable).findFirst();
    }

    private @Nullable RosterCommand advance(PlacementSnapshot sight, SeatMove move) {
        boolean isInVain = move.phase() == SeatMove.Phase.PREPARE
                ? unfit(sight, move)
                : isUnchanged(sight, move) && (stranded(sight, move) || unwanted(sight, move));
        if (isInVain) {
            return new AdvanceMove(move.id(), move.phase(), true);
        }
        boolean over = switch (move.phase()) {
            case PREPARE -> {
                PlacementSnapshot.NodeSight to = sight.node(move.to());
                yield to.up() && to.hosted().contains(move.segment());
            }
            case SWITCH -> switched(sight, move) || stranded(sight, move);
            case RETIRE -> retired(sight, move);
        };
        return over ? new AdvanceMove(move.id(), move.phase(), false) : null;
    }

    private static boolean unfit(PlacementSnapshot sight, SeatMove move) {
        return sight.standing(move.to()) != NodeStanding.ACTIVE
                || sight.node(move.to()).silentMillis() > PREPARE_SILENT_MILLIS;
    }

    private static boolean switched(PlacementSnapshot sight, SeatMove move) {
        Set<String> members = sight.membersOf(move.segment());
        return members != null
                && members.equals(Set.copyOf(sight.seats(move.segment())))
                && (move.shrinks() || sight.serves(move.to(), move.segment()));
    }

    /**
     * Returns whether the destination is lost. The move must then end, so that the replica can be assigned to another
     * node.
     */
    private boolean stranded(PlacementSnapshot sight, SeatMove move) {
        return !move.shrinks()
                && (sight.standing(move.to()) == NodeStanding.REMOVED || wantedSeats.silentTooLong(sight, move.to()));
    }

    /** Returns whether the destination is no longer active, or is excluded because no Raft group could add it. */
    private static boolean unwanted(PlacementSnapshot sight, SeatMove move) {
        return !move.shrinks()
                && (sight.standing(move.to()) != NodeStanding.ACTIVE
                        || sight.shutOut().contains(move.to()));
    }

    /** Returns whether the Raft configuration still lacks the destination and still contains the source. */
    private static boolean isUnchanged(PlacementSnapshot sight, SeatMove move) {
        Set<String> members = sight.membersOf(move.segment());
        return members != null
                && !members.contains(move.to())
                && (move.from().isEmpty() || members.contains(move.from()));
    }

    /** An unreachable source is not waited for: it removes its replica when it returns. */
    private static boolean retired(PlacementSnapshot sight, SeatMove move) {
        PlacementSnapshot.NodeSight from = sight.node(move.from());
        return !from.up() || !from.hosted().contains(move.segment());
    }

    private static @Nullable RosterCommand mark(PlacementSnapshot sight, String node) {
        NodeStanding standing = sight.standing(node);
        if (standing == NodeStanding.JOINING && isLevel(sight, node)) {
            return new MarkNode(node, standing, NodeStanding.ACTIVE);
        }
        return standing.departs() && isGone(sight, node) ? new MarkNode(node, standing, null) : null;
    }

    private static boolean isLevel(PlacementSnapshot sight, String node) {
        PlacementSnapshot.NodeSight seen = sight.node(node);
        return seen.up()
                && sight.segments().allMatch(segment -> {
                    Long here = seen.copies().get(segment);
                    long best = sight.nodes().values().stream()
                            .mapToLong(other -> other.copies().getOrDefault(segment, 0L))
                            .max()
                            .orElse(0);
                    return here != null && best - here <= LEVEL_LAG;
                });
    }

    private static boolean isGone(PlacementSnapshot sight, String node) {
        boolean seated = sight.segments().anyMatch(segment -> {
            Set<String> members = sight.membersOf(segment);
            if (members == null) { // a leaderless single-replica segment on another node must not delay this one
                return !sight.plan().isLone(segment) || sight.seats(segment).contains(node);
            }
            return sight.seats(segment).contains(node) || members.contains(node);
        });
        boolean moves = sight.changes().moves().stream().anyMatch(move -> move.concerns(node));
        boolean leftovers = sight.standing(node) == NodeStanding.LEAVING
                && sight.node(node).up()
                && !sight.node(node).hosted().isEmpty();
        return !seated && !moves && !leftovers;
    }
}
