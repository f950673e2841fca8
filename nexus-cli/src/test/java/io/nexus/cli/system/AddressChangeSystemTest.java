package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.FinalizeUpgradeRequest;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UpgradeServiceGrpc;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cluster.membership.identity.JoinInstruction;
import io.nexus.cluster.membership.identity.JoinInstructionFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single node of the first release moves and grows to three nodes, which then change ports and hosts. */
@Tag("release")
final class AddressChangeSystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path dir;

    private final Path launcher = Path.of(System.getProperty("nexus.launcher"));
    private final Map<String, NodeProcess> nodes = new TreeMap<>();
    private final Map<String, String> ipBySubscriber = new HashMap<>();
    private int basePort;
    private String peers = "";

    @AfterEach
    void killNodes() {
        nodes.values().forEach(NodeProcess::kill);
    }

    @Test
    void nodes_restartedAtOtherAddresses_keepTheirData() throws IOException {
        basePort = FreePorts.base();
        moveASingleNodeAcrossTheUpgrade();
        growToThreeNodes();
        changeClientPorts();
        moveAllNodesAtOnce();

        assertThat(cluster().awaitConvergence(TIMEOUT)).as("equal digests").isTrue();
        assertThat(ipBySubscriber.values()).doesNotHaveDuplicates();
        try (NexusClient client = client("n3")) {
            ipBySubscriber.forEach((subscriber, ip) -> assertThat(client.lookupBySubscriber(subscriber, ReadAt.OWNER)
                            .join()
                            .getAllocationsList())
                    .extracting(Allocation::getIp)
                    .containsExactly(ip));
        }
    }

    private void moveASingleNodeAcrossTheUpgrade() {
        start(Release.first().launcher(), "n1", "127.0.0.1", 0, 0);
        cluster().awaitReady(TIMEOUT, text -> {});
        createPool(PoolSpec.newBuilder().setId("shared").setCidr("10.0.0.0/16"), "");
        allocate("n1", "shared");

        start(launcher, "n1", "127.0.0.2", 0, 0);
        cluster().awaitReady(TIMEOUT, text -> {});
        try (NexusClient client = client("n1")) {
            client.ask(UpgradeServiceGrpc.getFinalizeUpgradeMethod(), FinalizeUpgradeRequest.getDefaultInstance())
                    .join();
        }
        awaitAddressesOnEveryNode();
    }

    private void growToThreeNodes() {
        join("n2", "127.0.0.3", 10);
        join("n3", "127.0.0.4", 20);
        awaitAddressesOnEveryNode();
        await("three replicas of every segment")
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(LocalCluster.status(nodes.get("n3")).getSegmentsList())
                                .allMatch(segment -> segment.getMembersCount() == 3));
        createPool(PoolSpec.newBuilder().setId("edge").setCidr("10.1.0.0/16").setReplicas(1), "n3");
    }

    /** The client knows only n1, and sends writes for the pool on n3 straight to n3. */
    private void changeClientPorts() {
        try (NexusClient client =
                new NexusClient(ClientSettings.of(List.of(nodes.get("n1").grpcAddress()), TIMEOUT))) {
            awaitCallsTo(client, nodes.get("n3"));
            NodeProcess restarted = start(launcher, "n3", "127.0.0.4", 10, 20);
            awaitAddressesOnEveryNode();
            awaitCallsTo(client, restarted);
        }
    }

    private void moveAllNodesAtOnce() {
        nodes.values().forEach(NodeProcess::kill);
        peers = "127.0.0.5:%d,127.0.0.6:%d,127.0.0.7:%d".formatted(basePort + 12, basePort + 22, basePort + 2);
        start(launcher, "n1", "127.0.0.5", 10, 10);
        start(launcher, "n2", "127.0.0.6", 20, 20);
        start(launcher, "n3", "127.0.0.7", 0, 0);
        awaitAddressesOnEveryNode();
        allocate("n2", "shared");
        allocate("n1", "edge");
    }

    private void join(String name, String host, int portOffset) {
        try (NexusClient client = client("n1")) {
            String token = client.ask(
                            ClusterServiceGrpc.getCreateJoinTokenMethod(), CreateJoinTokenRequest.getDefaultInstance())
                    .join()
                    .getToken();
            new JoinInstructionFile(dir.resolve(name).resolve("data"))
                    .write(new JoinInstruction(nodes.get("n1").grpcAddress(), token));
        }
        start(launcher, name, host, portOffset, portOffset);
    }

    /** Stops the node if it runs, and starts it on the same data directory. */
    private NodeProcess start(Path build, String name, String host, int clientPortOffset, int peerPortOffset) {
        if (nodes.containsKey(name)) {
            nodes.get(name).stop();
        }
        String grpc = host + ":" + (basePort + clientPortOffset);
        String http = host + ":" + (basePort + clientPortOffset + 1);
        Map<String, String> environment = new HashMap<>();
        environment.put("NEXUS_PEER_ID", name);
        environment.put("NEXUS_SEGMENTS", "2");
        environment.put("NEXUS_DATA_DIR", dir.resolve(name).resolve("data").toString());
        environment.put("NEXUS_GRPC_ADDR", grpc);
        environment.put("NEXUS_HTTP_ADDR", http);
        environment.put("NEXUS_PEER_ADDR", host + ":" + (basePort + peerPortOffset + 2));
        environment.put("NEXUS_RAFT_ADDR", host + ":" + (basePort + peerPortOffset + 3));
        environment.put("NEXUS_PEERS", peers);
        NodeProcess node = new NodeProcess(name, dir.resolve(name), List.of(build.toString()), environment, grpc, http);
        nodes.put(name, node);
        node.start();
        return node;
    }

    private void awaitAddressesOnEveryNode() {
        cluster().awaitReady(TIMEOUT, text -> {});
        List<String> expected = nodes.values().stream()
                .map(node -> String.join(" ", node.name(), node.grpcAddress(), node.httpAddress(), "UP"))
                .toList();
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            for (NodeProcess node : nodes.values()) {
                assertThat(LocalCluster.status(node).getNodesList())
                        .map(AddressChangeSystemTest::describe)
                        .containsExactlyInAnyOrderElementsOf(expected);
            }
        });
    }

    private static String describe(NodeStatus node) {
        return String.join(" ", node.getName(), node.getGrpcAddr(), node.getHttpAddr(), node.getState());
    }

    private void awaitCallsTo(NexusClient client, NodeProcess node) {
        await("the client calls " + node.grpcAddress()).atMost(TIMEOUT).until(() -> {
            allocate(client, "edge");
            return client.stats().nodes().stream()
                    .anyMatch(link -> link.address().equals(node.grpcAddress()) && link.calls() > link.failures());
        });
    }

    private void createPool(PoolSpec.Builder spec, String node) {
        try (NexusClient client = client("n1")) {
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(spec)
                            .setNode(node)
                            .build())
                    .join();
        }
    }

    private void allocate(String node, String pool) {
        try (NexusClient client = client(node)) {
            allocate(client, pool);
        }
    }

    private void allocate(NexusClient client, String pool) {
        String subscriber = "s" + ipBySubscriber.size();
        AllocateRequest request = AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .build();
        ipBySubscriber.put(subscriber, client.allocate(request).join().getIp());
    }

    private NexusClient client(String node) {
        return new NexusClient(List.of(nodes.get(node).grpcAddress()), Duration.ofSeconds(30));
    }

    private LocalCluster cluster() {
        return new LocalCluster(List.copyOf(nodes.values()));
    }
}
