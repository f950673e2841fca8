package io.nexus.cluster.membership.placement;

import io.nexus.cluster.membership.ring.HashRing;
import io.nexus.cluster.membership.ring.LeaderPlanner;
import io.nexus.cluster.membership.ring.RingPlanner;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the desired replica assignments from the hash ring of the nodes whose membership state lets them keep
 * replicas. A node that has been unreachable for longer than the rebalance delay is left out, but only if enough other
 * nodes remain: a replica on an unreachable node is better than none, because the node may return with its disk. The
 * same applies to a node without replicas that {@link PlacementBackoff} excludes.
 *
 * <p>The voters depend only on the snapshot. The result is cached because it is requested several times a second. Not
 * thread-safe.
 */
final class TargetPlacement {
    private final PlacementSettings settings;
    private @Nullable CachedTarget cached;

    TargetPlacement(PlacementSettings settings) {
        this.settings = settings;
    }

    private record CachedTarget(
            int voters,
            ClusterPlan plan,
            List<String> staying,
            List<String> eligible,
            Map<Integer, Integer> poolCounts,
            List<List<String>> assignments) {}

    PlacementSettings settings() {
        return settings;
    }

    /**
     * Returns the target in the form of {@link ClusterPlan#votersBySegment}, or the current assignments if no node is eligible.
     */
    List<List<String>> of(PlacementSnapshot snapshot) {
        return SingleReplicaTargets.applyTo(ofRing(snapshot, snapshot.plan()), snapshot);
    }

    /** Returns the voters that one more ring segment would have, preferred leader first. */
    List<String> ofNextSegment(PlacementSnapshot snapshot) {
        ClusterPlan plan = snapshot.plan();
        return ofRing(snapshot, plan.withRingSegment(List.of())).get(plan.groupCount());
    }

    private List<List<String>> ofRing(PlacementSnapshot snapshot, ClusterPlan plan) {
        List<String> staying = plan.nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(node -> snapshot.membershipState(node).keepsReplicas())
                .toList();
        if (staying.isEmpty()) {
            return plan.votersBySegment();
        }
        List<String> reachable = staying.stream()
                .filter(node -> !isUnreachableTooLong(snapshot, node))
                .filter(node -> !snapshot.excluded().contains(node)
                        || plan.votersBySegment().stream().anyMatch(assigned -> assigned.contains(node)))
                .toList();
        boolean enough = reachable.size() >= replicaCount(staying.size());
        List<String> eligible = enough ? reachable : staying;
        CachedTarget target = cached;
        if (target == null
                || target.voters != settings.replicationFactor()
                || !target.plan.equals(plan)
                || !target.staying.equals(staying)
                || !target.eligible.equals(eligible)
                || !target.poolCounts.equals(snapshot.poolCounts())) {
            target = new CachedTarget(
                    settings.replicationFactor(),
                    plan,
                    staying,
                    eligible,
                    snapshot.poolCounts(),
                    compute(plan, staying, eligible, snapshot.poolCounts()));
            cached = target;
        }
        return target.assignments;
    }

    /** Leaves the assignments of the single-replica segments as they are. */
    private List<List<String>> compute(
            ClusterPlan plan, List<String> staying, List<String> eligible, Map<Integer, Integer> poolCounts) {
        HashRing ring = HashRing.of(plan.hashSeed(), plan.virtualNodes(), eligible);
        List<Integer> segments = plan.ringSegments();
        List<List<String>> previous =
                Stream.concat(Stream.of(0), segments.stream()).map(plan::voters).toList();
        List<List<String>> planned = RingPlanner.assign(ring, segments.size(), settings.replicationFactor(), previous);
        List<List<String>> balanced = LeaderPlanner.balance(
                planned.subList(1, planned.size()),
                leaders(plan.votersBySegment(), segments),
                leaders(cached == null ? List.of() : cached.assignments, segments),
                segments.stream()
                        .map(segment -> poolCounts.getOrDefault(segment, 0))
                        .toList());
        List<List<String>> assignments = new ArrayList<>(plan.votersBySegment());
        assignments.set(0, metaAssignment(ring, plan.voters(0), staying));
        for (int index = 0; index < segments.size(); index++) {
            assignments.set(segments.get(index), balanced.get(index));
        }
        return List.copyOf(assignments);
    }

    /** Returns the preferred leader of each segment, or an empty id for a segment that has no voters yet. */
    private static List<String> leaders(List<List<String>> assignments, List<Integer> segments) {
        return segments.stream()
                .map(segment -> segment < assignments.size()
                                && !assignments.get(segment).isEmpty()
                        ? assignments.get(segment).get(0)
                        : "")
                .toList();
    }

    boolean isUnreachableTooLong(PlacementSnapshot snapshot, String nodeId) {
        return snapshot.node(nodeId).unreachableMillis()
                > settings.rebalanceDelay().toMillis();
    }

    /** Returns the number of voting replicas per segment in a cluster of the given size. */
    int replicaCount(int nodes) {
        return Math.min(settings.replicationFactor(), nodes);
    }

    /** Returns the target voters of the meta group. An unreachable voter stays if no other node can replace it. */
    private static List<String> metaAssignment(HashRing ring, List<String> previous, List<String> staying) {
        int voters = RingPlanner.metaVoters(staying.size());
        Set<String> nodes = new LinkedHashSet<>(RingPlanner.assignMetaVoters(ring, voters, previous));
        previous.stream().filter(staying::contains).forEach(nodes::add);
        return List.copyOf(nodes).subList(0, Math.min(voters, nodes.size()));
    }
}
