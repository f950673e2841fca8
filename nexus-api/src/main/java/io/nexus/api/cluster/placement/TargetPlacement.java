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
 * Who should sit where: the ring over the nodes that keep their seats. A node that was silent for too long is left out,
 * but only if there are enough others: a seat on a silent node is better than none, because it may come back with its
 * disk. So is one that has no seat because no group gets to take it in. A pure function; the last answer is kept, because
 * it is asked for all the time. Used by one thread.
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

    /** In the form of {@link ClusterPlan#seats}; the plan's own seats if there is nobody to seat. */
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

    /** Members of a segment in a cluster of so many nodes. */
    int membersOf(int nodes) {
        return Math.min(settings.members(), nodes);
    }

    /** As many voters as the cluster should have; silent ones keep their seat where nobody can take it. */
    private static List<String> metaSeats(HashRing ring, List<String> previous, List<String> staying) {
        int voters = RingPlanner.metaVoters(staying.size());
        Set<String> seats = new LinkedHashSet<>(RingPlanner.metaSeats(ring, voters, previous));
        previous.stream().filter(staying::contains).forEach(seats::add);
        return List.copyOf(seats).subList(0, Math.min(voters, seats.size()));
    }
}
