package io.nexus.cli.demo;

import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The node processes of the demo.
 *
 * @param initial the three nodes that bootstrap the cluster
 * @param joiner the node that joins them later
 */
public record DemoCluster(LocalCluster initial, NodeProcess joiner) {
    public static final int NODE_COUNT = 4;

    /**
     * Configures the nodes without starting them. The initial nodes must not list the joiner, or they would wait for it. With
     * {@code cluster.auto_join}, a list of the initial nodes is complete, so {@code nexus doctor} does not warn of it.
     */
    public static DemoCluster of(Path dir, int basePort, Path launcher) {
        Map<String, String> settings = Map.of("NEXUS_AUTO_JOIN", "true");
        int initial = NODE_COUNT - 1;
        List<Integer> peerPorts = IntStream.range(0, initial)
                .mapToObj(node -> basePort + 10 * node + 2)
                .toList();
        String name = "n" + NODE_COUNT;
        return new DemoCluster(
                new LocalCluster(initial, dir, basePort, launcher, settings),
                new NodeProcess(name, dir.resolve(name), basePort + 10 * initial, peerPorts, launcher, settings));
    }

    /** Returns the initial nodes and the joiner, whether or not they run. */
    public LocalCluster all() {
        return new LocalCluster(
                Stream.concat(initial.nodes().stream(), Stream.of(joiner)).toList());
    }

    /** Returns the name of the node with this id. The first node must be running. */
    String nodeName(String nodeId) {
        return nodeName(LocalCluster.status(initial.nodes().get(0)), nodeId);
    }

    static String nodeName(StatusResponse status, String nodeId) {
        return status.getNodesList().stream()
                .filter(node -> node.getNodeId().equals(nodeId))
                .findFirst()
                .map(NodeStatus::getName)
                .orElse("unknown");
    }
}
