package io.nexus.cluster.membership;

import io.nexus.cluster.membership.bootstrap.InitialTopology;
import io.nexus.cluster.membership.bootstrap.TestTerms;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Plans as the founder and the meta group would make them. */
public final class TestPlans {
    private TestPlans() {}

    /** A cluster of so many nodes, the first one given. */
    public static ClusterPlan plan(String nodeId, String address, int nodes) {
        List<NodeEntry> entries =
                new ArrayList<>(List.of(TestTerms.addresses(address).entry(nodeId)));
        for (int i = 1; i < nodes; i++) {
            entries.add(entry("m" + i + ":9002"));
        }
        PeerAddresses peers =
                PeerAddresses.of(entries.stream().map(NodeEntry::peerAddr).toList(), address);
        return InitialTopology.create(
                TestTerms.of(peers),
                entries,
                UUID.nameUUIDFromBytes(new byte[] {1}).toString());
    }

    public static NodeEntry entry(String address) {
        return TestTerms.addresses(address).entry(UUID.randomUUID().toString());
    }

    public static ClusterPlan next(ClusterPlan plan, List<NodeEntry> nodes, List<List<String>> replicaSets) {
        return new ClusterPlan(
                plan.version() + 1,
                plan.clusterId(),
                nodes,
                plan.segmentCount(),
                plan.hashSeed(),
                plan.formatVersion(),
                plan.virtualNodes(),
                replicaSets);
    }

    /** As ReplaceNode does it. */
    public static ClusterPlan replaced(ClusterPlan plan, String oldId, NodeEntry node) {
        List<NodeEntry> nodes = plan.nodes().stream()
                .map(entry -> entry.nodeId().equals(oldId) ? node : entry)
                .toList();
        List<List<String>> replicaSets = plan.votersBySegment().stream()
                .map(members -> members.stream()
                        .map(member -> member.equals(oldId) ? node.nodeId() : member)
                        .toList())
                .toList();
        return next(plan, nodes, replicaSets);
    }
}
