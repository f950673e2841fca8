package io.nexus.cluster.membership.placement;

import io.nexus.statemachine.command.Command.AdvanceMove;
import io.nexus.statemachine.command.Command.MarkNode;
import io.nexus.statemachine.command.Command.MembershipCommand;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.ReplicaMove;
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
    private static final long MAX_CAUGHT_UP_LAG = 1_000;
    /** A move is abandoned if its destination is unreachable for this long before it becomes a voting replica. */
    private static final long PREPARE_UNREACHABLE_MILLIS = 15_000;

    private final TargetPlacement targetPlacement;

    ProgressEvaluator(TargetPlacement targetPlacement) {
        this.targetPlacement = targetPlacement;
    }

    /** Returns the command that records the next finished step; empty if there is none. */
    Optional<MembershipCommand> next(PlacementSnapshot snapshot) {
        Stream<@Nullable MembershipCommand> moves =
                snapshot.changes().moves().stream().map(move -> advance(snapshot, move));
        Stream<@Nullable MembershipCommand> nodes =
                snapshot.plan().nodes().stream().map(NodeEntry::nodeId).map(node -> membershipChange(snapshot, node));
        return Stream.concat(moves, nodes).flatMap(Stream::ofNullable).findFirst();
    }

    private @Nullable MembershipCommand advance(PlacementSnapshot snapshot, ReplicaMove move) {
        boolean abandon = move.phase() == ReplicaMove.Phase.PREPARE
                ? isDestinationUnfit(snapshot, move)
                : isUnchanged(snapshot, move)
                        && (isDestinationLost(snapshot, move) || isDestinationExcluded(snapshot, move));
        if (abandon) {
            return new AdvanceMove(move.id(), move.phase(), true);
        }
        boolean phaseFinished = switch (move.phase()) {
            case PREPARE -> {
                PlacementSnapshot.NodeView to = snapshot.node(move.to());
                yield to.up() && to.hosted().contains(move.segment());
            }
            case SWITCH -> isSwitched(snapshot, move) || isDestinationLost(snapshot, move);
            case RETIRE -> isSourceRetired(snapshot, move);
        };
        return phaseFinished ? new AdvanceMove(move.id(), move.phase(), false) : null;
    }

    private static boolean isDestinationUnfit(PlacementSnapshot snapshot, ReplicaMove move) {
        return snapshot.membershipState(move.to()) != MembershipState.ACTIVE
                || snapshot.node(move.to()).unreachableMillis() > PREPARE_UNREACHABLE_MILLIS;
    }

    private static boolean isSwitched(PlacementSnapshot snapshot, ReplicaMove move) {
        Set<String> members = snapshot.membersOf(move.segment());
        return members != null
                && members.equals(Set.copyOf(snapshot.assignedNodes(move.segment())))
                && (move.shrinks() || snapshot.serves(move.to(), move.segment()));
    }

    /**
     * Returns whether the destination is lost. The move must then end, so that the replica can be assigned to another
     * node.
     */
    private boolean isDestinationLost(PlacementSnapshot snapshot, ReplicaMove move) {
        return !move.shrinks()
                && (snapshot.membershipState(move.to()) == MembershipState.REMOVED
                        || targetPlacement.isUnreachableTooLong(snapshot, move.to()));
    }

    /** Returns whether the destination is no longer active, or is excluded because no Raft group could add it. */
    private static boolean isDestinationExcluded(PlacementSnapshot snapshot, ReplicaMove move) {
        return !move.shrinks()
                && (snapshot.membershipState(move.to()) != MembershipState.ACTIVE
                        || snapshot.excluded().contains(move.to()));
    }

    /** Returns whether the Raft configuration still lacks the destination and still contains the source. */
    private static boolean isUnchanged(PlacementSnapshot snapshot, ReplicaMove move) {
        Set<String> members = snapshot.membersOf(move.segment());
        return members != null
                && !members.contains(move.to())
                && (move.from().isEmpty() || members.contains(move.from()));
    }

    /** An unreachable source is not waited for: it removes its replica when it returns. */
    private static boolean isSourceRetired(PlacementSnapshot snapshot, ReplicaMove move) {
        PlacementSnapshot.NodeView from = snapshot.node(move.from());
        return !from.up() || !from.hosted().contains(move.segment());
    }

    private static @Nullable MembershipCommand membershipChange(PlacementSnapshot snapshot, String node) {
        MembershipState state = snapshot.membershipState(node);
        if (state == MembershipState.JOINING && isCaughtUp(snapshot, node)) {
            return new MarkNode(node, state, MembershipState.ACTIVE);
        }
        return state.departs() && hasDeparted(snapshot, node) ? new MarkNode(node, state, null) : null;
    }

    private static boolean isCaughtUp(PlacementSnapshot snapshot, String node) {
        PlacementSnapshot.NodeView view = snapshot.node(node);
        return view.up()
                && snapshot.segments().allMatch(segment -> {
                    Long seq = view.replicaSeqs().get(segment);
                    long highestSeq = snapshot.nodes().values().stream()
                            .mapToLong(other -> other.replicaSeqs().getOrDefault(segment, 0L))
                            .max()
                            .orElse(0);
                    return seq != null && highestSeq - seq <= MAX_CAUGHT_UP_LAG;
                });
    }

    private static boolean hasDeparted(PlacementSnapshot snapshot, String node) {
        boolean hasReplicas = snapshot.segments().anyMatch(segment -> {
            Set<String> members = snapshot.membersOf(segment);
            if (members == null) { // a leaderless single-replica segment on another node must not delay this one
                return !snapshot.plan().isSingleReplica(segment)
                        || snapshot.assignedNodes(segment).contains(node);
            }
            return snapshot.assignedNodes(segment).contains(node) || members.contains(node);
        });
        boolean moves = snapshot.changes().moves().stream().anyMatch(move -> move.concerns(node));
        boolean stillHostsGroups = snapshot.membershipState(node) == MembershipState.LEAVING
                && snapshot.node(node).up()
                && !snapshot.node(node).hosted().isEmpty();
        return !hasReplicas && !moves && !stillHostsGroups;
    }
}
