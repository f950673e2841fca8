package io.nexus.cluster.membership.placement;

import io.nexus.statemachine.command.Command.AddSegment;
import io.nexus.statemachine.command.Command.MembershipCommand;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.MembershipState;
import java.util.List;
import java.util.Optional;

/**
 * Adds a segment to the ring while the cluster has more active nodes than ring segments, so that every node can lead one. The result
 * depends only on the snapshot.
 *
 * <p>The ring grows only while every member is up. A member that is down may have {@code cluster.segments} in its configuration, or the
 * new node may be its replacement, and a segment is never removed. The earlier segments must be healthy too, so that a fault which keeps
 * one new Raft group from starting does not affect several.
 *
 * <p>A new segment is logged together with its first voters, and only they bootstrap its Raft group. A node that became a voter
 * later would start a second, empty history, and a single first voter would leave the first writes on one disk.
 */
record RingGrowth(TargetPlacement targetPlacement) {
    /** Returns the command that adds the next segment; empty if none is needed or allowed now. */
    Optional<MembershipCommand> next(PlacementSnapshot snapshot) {
        ClusterPlan plan = snapshot.plan();
        long active = snapshot.nodes().keySet().stream()
                .filter(node -> snapshot.membershipState(node) == MembershipState.ACTIVE)
                .count();
        if (active <= plan.ringSegments().size()
                || plan.featureLevel() < FeatureLevel.LEVEL_6
                || !snapshot.changes().moves().isEmpty()
                || !snapshot.nodes().values().stream().allMatch(node -> node.up() && !node.hasFixedSegments())
                || !snapshot.replicated()
                        .allMatch(segment ->
                                snapshot.membersOf(segment) != null && snapshot.isServedByAllVoters(segment))) {
            return Optional.empty();
        }
        List<String> voters = targetPlacement.ofNextSegment(snapshot);
        return voters.stream()
                        .allMatch(node -> snapshot.membershipState(node) == MembershipState.ACTIVE
                                && !snapshot.excluded().contains(node))
                ? Optional.of(new AddSegment(plan.version(), voters))
                : Optional.empty();
    }
}
