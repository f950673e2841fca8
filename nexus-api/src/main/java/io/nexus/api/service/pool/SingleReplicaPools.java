package io.nexus.api.service.pool;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.cluster.ClusterView.State;
import io.nexus.api.error.Problem;
import io.nexus.api.service.Requests;
import io.nexus.api.service.status.MembershipService;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * On which nodes pools with one replica live, and may live. Thread-safe, never blocks.
 *
 * @param replication members of a segment of the ring, by this node's configuration
 */
public record SingleReplicaPools(ClusterView cluster, int replication) {

    /** Who says the cluster's number himself means the same as who says nothing. */
    Requests.NewPool asCounted(Requests.NewPool asked) {
        return asked.replicas() > 1 && asked.replicas() == replication ? asked.withDefaultReplicas() : asked;
    }

    /**
     * Ids of the nodes that a new pool may live on, for {@code CreatePool}: the one that is wanted, or those that answer.
     *
     * @param wanted name or id; empty: any
     */
    public List<String> nodes(PoolSpec spec, String wanted) {
        if (!spec.isLone()) {
            if (!wanted.isEmpty()) {
                throw Problem.field("node", "only a pool with one replica lives on one node: give replicas 1 with it")
                        .exception();
            }
            return List.of();
        }
        return wanted.isEmpty()
                ? cluster.plan().nodes().stream()
                        .map(NodeEntry::nodeId)
                        .filter(node -> cluster.liveness(node).state() == State.UP)
                        .toList()
                : List.of(MembershipService.find(cluster, wanted).nodeId());
    }

    /** Name of the node that the pool lives on; null if it has the cluster's replicas, or that is not known here yet. */
    @Nullable
    String nodeOf(PoolEntry pool) {
        ClusterPlan plan = cluster.plan();
        if (!plan.has(pool.segment()) || !plan.isLone(pool.segment())) {
            return null;
        }
        return NodeEntry.nameOf(plan.seats().get(pool.segment()).get(0), plan.nodes());
    }
}
