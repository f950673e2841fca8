package io.nexus.api.cluster.placement;

import io.nexus.api.cluster.ring.HashRing;
import io.nexus.api.cluster.ring.RingPlanner;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes the desired replica assignments from the hash ring of the nodes whose membership state lets them keep
 * replicas. A node that has been unreachable for longer than the rebalance delay is left out, but only if enough other
 * nodes remain: a replica on an unreachable node is better than none, because the node may return with its disk. The
 * same applies to a node without replicas that {@link PlacementBackoff} excludes.
 *
 * <p>The result depends only on the snapshot, and is cached because it is requested several times a second. Not
 * thread-safe.
 */
final class TargetPlacement {
    private final PlacementSettings settings;
    private @Nullable Answer last;

    TargetPlacement(PlacementSettings settings) {
        this.settings = settings;
    }

    private record Answer(ClusterPlan plan, List<String> staying, List<String> seated, List<List<String>> seats) {}

    PlacementSettings settings() {
        return settings;
    }

    /**
     * Returns the target in the form of {@link ClusterPlan#seats}, or the current assignments if no node is eligible.
     */
    List<List<String>> of(PlacementSnapshot sight) {
        ClusterPlan plan = sight.plan();
        List<String> staying = plan.nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(node -> sight.standing(node).keepsSeats())
                .toList();
        if (staying.isEmpty()) {
            return plan.seats();
        }
        List<String> answering = staying.stream()
                .filter(node -> !silentTooLong(sight, node))
                .filter(node -> !sight.shutOut().contains(node)
                        || plan.seats().stream().anyMatch(seats -> seats.contains(node)))
                .toList();
        boolean enough = answering.size() >= membersOf(staying.size());
        List<String> seated = enough ? answering : staying;
        Answer known = last;
        if (known == null
                || !known.plan.equals(plan)
                || !known.staying.equals(staying)
                || !known.seated.equals(seated)) {
            known = new Answer(plan, staying, seated, plan(plan, staying, seated));
            last = known;
        }
        return SingleReplicaPlacement.addTo(known.seats, sight);
    }

    private List<List<String>> plan(ClusterPlan plan, List<String> staying, List<String> seated) {
        HashRing ring = HashRing.of(plan.hashSeed(), plan.virtualNodes(), seated);
        List<List<String>> wanted =
                new ArrayList<>(RingPlanner.seats(ring, plan.segmentCount(), settings.members(), ofRing(plan)));
        wanted.set(0, metaSeats(ring, plan.seats().get(0), staying));
        return List.copyOf(wanted);
    }

    private static List<List<String>> ofRing(ClusterPlan plan) {
        return plan.seats().subList(0, plan.segmentCount() + 1);
    }

    boolean silentTooLong(PlacementSnapshot sight, String nodeId) {
        return sight.node(nodeId).silentMillis() > settings.rebalanceDelay().toMillis();
    }

    /** Returns the number of voting replicas per segment in a cluster of the given size. */
    int membersOf(int nodes) {
        return Math.min(settings.members(), nodes);
    }

    /** Returns the target voters of the meta group. An unreachable voter stays if no other node can replace it. */
    private static List<String> metaSeats(HashRing ring, List<String> previous, List<String> staying) {
        int voters = RingPlanner.metaVoters(staying.size());
        Set<String> seats = new LinkedHashSet<>(RingPlanner.metaSeats(ring, voters, previous));
        previous.stream().filter(staying::contains).forEach(seats::add);
        return List.copyOf(seats).subList(0, Math.min(voters, seats.size()));
    }
}
