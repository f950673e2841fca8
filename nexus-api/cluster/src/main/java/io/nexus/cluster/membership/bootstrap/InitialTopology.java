package io.nexus.cluster.membership.bootstrap;

import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.ring.HashRing;
import io.nexus.cluster.membership.ring.RingPlanner;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Creates the first topology of a cluster, with replicas assigned by the hash ring. */
public final class InitialTopology {
    private InitialTopology() {}

    /**
     * Returns version 1 of the topology.
     *
     * @param config must have a definite segment count
     * @param nodes all initial nodes, in any order
     */
    public static ClusterPlan create(BootstrapConfig config, Collection<NodeEntry> nodes, String clusterId) {
        ImmutableSettings settings = config.settings();
        List<NodeEntry> sortedNodes =
                nodes.stream().sorted(Comparator.comparing(NodeEntry::peerAddr)).toList();
        HashRing ring = HashRing.of(
                settings.hashSeed(),
                settings.virtualNodes(),
                sortedNodes.stream().map(NodeEntry::nodeId).toList());
        return new ClusterPlan(
                1,
                clusterId,
                sortedNodes,
                settings.segmentCount(),
                settings.hashSeed(),
                settings.formatVersion(),
                settings.virtualNodes(),
                RingPlanner.assign(ring, settings.segmentCount(), config.replicationFactor()));
    }

    /**
     * Returns the node with the lowest peer address, which creates the initial topology and is the only one to propose
     * it.
     */
    static NodeEntry proposer(ClusterPlan plan) {
        return plan.nodes().stream()
                .min(Comparator.comparing(NodeEntry::peerAddr))
                .orElseThrow();
    }
}
