package io.nexus.server.service.pool;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.server.service.cluster.MembershipService;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the candidate nodes for a single-replica pool, and reports which node stores one. Thread-safe; never blocks.
 */
public record SingleReplicaPools(ClusterView cluster, ReplicationFactor replication) {

    /** Treats a replica count that equals the cluster's replication factor as the default. */
    io.nexus.api.v1.PoolSpec normalizeReplicas(io.nexus.api.v1.PoolSpec request) {
        return request.getReplicas() > 1 && request.getReplicas() == replication.get()
                ? request.toBuilder().clearReplicas().build()
                : request;
    }

    /**
     * Returns the candidate node ids for {@code CreatePool}: the requested node, or else all nodes that are up.
     *
     * @param requestedNode a node name or id; empty for any
     */
    public List<String> candidateNodes(PoolSpec spec, String requestedNode) {
        if (!spec.isSingleReplica()) {
            if (!requestedNode.isEmpty()) {
                throw Problem.field("node", "Only a single-replica pool can be placed on a node. Set replicas to 1.")
                        .exception();
            }
            return List.of();
        }
        return requestedNode.isEmpty()
                ? cluster.plan().nodes().stream()
                        .map(NodeEntry::nodeId)
                        .filter(node -> cluster.liveness(node).state() == State.UP)
                        .toList()
                : List.of(MembershipService.find(cluster, requestedNode).nodeId());
    }

    /**
     * Returns the name of the node that stores the pool, or null if it is not a single-replica pool or the local
     * topology lacks its segment.
     */
    @Nullable
    String nodeOf(PoolEntry pool) {
        ClusterPlan topology = cluster.plan();
        if (!topology.has(pool.segment()) || !topology.isSingleReplica(pool.segment())) {
            return null;
        }
        return NodeEntry.nameOf(topology.voters(pool.segment()).get(0), topology.nodes());
    }
}
