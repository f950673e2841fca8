package io.nexus.cluster.membership.placement;

import io.nexus.statemachine.command.Command.BeginMove;
import io.nexus.statemachine.command.Command.MembershipCommand;
import io.nexus.statemachine.command.Command.PreferOwner;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.MembershipState;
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
    private final TargetPlacement targetPlacement;

    MoveSelector(TargetPlacement targetPlacement) {
        this.targetPlacement = targetPlacement;
    }

    /**
     * A possible move. An empty {@code from} adds a replica, and an empty {@code to} removes one.
     *
     * @param isRepair whether the move restores a missing or lost replica
     */
    private record Candidate(int segment, String from, String to, boolean isRepair) {}

    /**
     * Returns the command that begins the next move or changes a preferred leader; empty if none is needed or allowed
     * now.
     */
    Optional<MembershipCommand> choose(PlacementSnapshot snapshot) {
        List<List<String>> target = targetPlacement.of(snapshot);
        long version = snapshot.plan().version();
        if (snapshot.changes().moves().size() >= ClusterChanges.MOVES_MAX) {
            return Optional.empty();
        }
        boolean allHealthy = snapshot.replicated()
                .filter(segment -> snapshot.changes().moveOf(segment) == null)
                .allMatch(snapshot::isServedByAllVoters);
        Optional<MembershipCommand> move = snapshot.segments()
                .filter(segment -> snapshot.changes().moveOf(segment) == null)
                .filter(segment -> snapshot.membersOf(segment) != null) // a move needs a leader
                .mapToObj(segment -> candidate(snapshot, segment, target.get(segment)))
                .filter(Objects::nonNull)
                .filter(candidate -> candidate.isRepair || allHealthy)
                .min(Comparator.comparing((Candidate candidate) -> !candidate.isRepair)
                        .thenComparing(Candidate::segment))
                .map(candidate -> new BeginMove(version, candidate.segment, candidate.from, candidate.to));
        return move.isPresent() || !allHealthy || !snapshot.changes().moves().isEmpty()
                ? move
                : preferredLeaderChange(snapshot, target);
    }

    private @Nullable Candidate candidate(PlacementSnapshot snapshot, int segment, List<String> target) {
        List<String> assigned = snapshot.assignedNodes(segment);
        List<String> outgoing = assigned.stream()
                .filter(node -> !target.contains(node))
                .sorted(Comparator.comparing((String node) -> !isLost(snapshot, node))
                        .thenComparing(node -> snapshot.node(node).up()))
                .toList();
        Optional<String> to = target.stream()
                .filter(node -> !assigned.contains(node) && snapshot.canHost(node, segment))
                .findFirst();
        boolean grows = assigned.size() < target.size();
        if (to.isPresent() && grows) {
            return new Candidate(segment, "", to.get(), true);
        }
        if (to.isPresent() && !outgoing.isEmpty()) {
            return new Candidate(segment, outgoing.get(0), to.get(), isLost(snapshot, outgoing.get(0)));
        }
        boolean shrinks = assigned.size() > target.size() && !outgoing.isEmpty() && !isNodeJoining(snapshot);
        return shrinks ? new Candidate(segment, outgoing.get(0), "", isLost(snapshot, outgoing.get(0))) : null;
    }

    /**
     * Returns whether a node is joining. A replica then waits to move there, instead of being removed and added again.
     */
    private static boolean isNodeJoining(PlacementSnapshot snapshot) {
        return snapshot.nodes().entrySet().stream()
                .anyMatch(node -> snapshot.membershipState(node.getKey()) == MembershipState.JOINING
                        && node.getValue().up());
    }

    private boolean isLost(PlacementSnapshot snapshot, String node) {
        return snapshot.membershipState(node) == MembershipState.REMOVED
                || targetPlacement.isUnreachableTooLong(snapshot, node);
    }

    /** Once no move is left to start, returns the command that corrects one segment's preferred leader. */
    private static Optional<MembershipCommand> preferredLeaderChange(
            PlacementSnapshot snapshot, List<List<String>> target) {
        return snapshot.segments()
                .filter(segment -> !target.get(segment)
                        .get(0)
                        .equals(snapshot.assignedNodes(segment).get(0)))
                .filter(segment -> snapshot.assignedNodes(segment)
                        .contains(target.get(segment).get(0)))
                .mapToObj(segment -> (MembershipCommand) new PreferOwner(
                        snapshot.plan().version(), segment, target.get(segment).get(0)))
                .findFirst();
    }
}
