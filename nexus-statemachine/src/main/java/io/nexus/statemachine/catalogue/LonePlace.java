package io.nexus.statemachine.catalogue;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.NodeStanding;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The placement of a single-replica pool. The pool goes to the node with the fewest such pools, into that node's
 * single-replica segment, which is created if the node has none. Pure.
 *
 * @param plan a topology that contains the segment
 * @param isNew whether the node must create the segment's Raft group
 * @param refusal the reason why the pool cannot be placed; null on success
 */
record LonePlace(
        ClusterPlan plan,
        int segment,
        String node,
        boolean isNew,
        @Nullable Rejected refusal) {

    /** Returns the placement in an existing single-replica segment. */
    static LonePlace known(ClusterPlan plan, int segment) {
        return new LonePlace(plan, segment, plan.seats().get(segment).get(0), false, null);
    }

    /**
     * Chooses the node and segment for a new pool.
     *
     * @param wanted the ids of the candidate nodes; empty for all nodes
     */
    static LonePlace choose(List<String> wanted, RosterState roster, ClusterPlan plan, PoolIndex pools) {
        List<String> serving = plan.nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(node -> roster.changes().standing(node) == NodeStanding.ACTIVE)
                .filter(node -> wanted.isEmpty() || wanted.contains(node))
                .toList();
        if (serving.isEmpty()) {
            return refused(
                    plan, "The node cannot take new pools: it is joining, draining, leaving or not in the cluster.");
        }
        Optional<String> chosen = serving.stream()
                .filter(node -> mayGrow(plan) || lowest(plan, node) > 0)
                .min(Comparator.comparing((String node) -> load(plan, node, pools))
                        .thenComparing(Comparator.naturalOrder()));
        if (chosen.isEmpty()) {
            return refused(
                    plan,
                    "The node would need its own single-replica segment, but the cluster is at its limit of "
                            + ClusterPlan.LONE_MAX + ". Choose a node that already has a single-replica pool.");
        }
        String node = chosen.get();
        int known = lowest(plan, node);
        return known > 0
                ? new LonePlace(plan, known, node, false, null)
                : new LonePlace(grown(plan, node), plan.groupCount(), node, true, null);
    }

    /**
     * Adds the single-replica segments that pools refer to but that a rebuilt catalogue has lost. Each is assigned to a
     * surviving node. If the segment's Raft group still has a leader, the leader hands the group over to that node;
     * otherwise the segment is rebuilt like any other.
     */
    static RosterState seated(RosterState roster, List<PoolEntry> pools) {
        ClusterPlan plan = roster.plan();
        int end = plan == null ? 0 : ClusterPlan.streamsMax(plan.segmentCount());
        int last = pools.stream()
                .mapToInt(PoolEntry::segment)
                .filter(segment -> segment < end)
                .max()
                .orElse(0);
        while (plan != null && !plan.has(last)) {
            plan = grown(plan, plan.seats().get(META_SEGMENT).get(0));
        }
        return plan == null || plan.equals(roster.plan()) ? roster : roster.with(plan);
    }

    private static boolean mayGrow(ClusterPlan plan) {
        return plan.groupCount() < ClusterPlan.streamsMax(plan.segmentCount());
    }

    private static ClusterPlan grown(ClusterPlan plan, String node) {
        List<List<String>> seats = new ArrayList<>(plan.seats());
        seats.add(List.of(node));
        return plan.next(plan.nodes(), seats);
    }

    /** Returns the node's lowest single-replica segment, or 0 if it has none. */
    private static int lowest(ClusterPlan plan, String node) {
        return plan.segments()
                .filter(segment -> isOn(plan, segment, node))
                .findFirst()
                .orElse(0);
    }

    private static int load(ClusterPlan plan, String node, PoolIndex pools) {
        return plan.segments()
                .filter(segment -> isOn(plan, segment, node))
                .map(pools::countOf)
                .sum();
    }

    private static boolean isOn(ClusterPlan plan, int segment, String node) {
        return plan.isLone(segment) && plan.seats().get(segment).contains(node);
    }

    private static LonePlace refused(ClusterPlan plan, String why) {
        return new LonePlace(plan, 0, "", false, new Rejected(Reason.INVALID_FIELD, "node", why));
    }
}
