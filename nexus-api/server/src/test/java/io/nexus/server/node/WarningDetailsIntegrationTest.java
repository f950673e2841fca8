package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.DiagnoseRequest;
import io.nexus.api.v1.DiagnosticsServiceGrpc;
import io.nexus.api.v1.NodeReport;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.api.v1.WarningDetail;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.common.Warning;
import io.nexus.server.local.LocalNodes;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the kind and the node of the warnings in the status of a running cluster. */
class WarningDetailsIntegrationTest {
    @Test
    void status_namesTheKindAndTheNodeOfEachWarning(@TempDir Path directory) throws IOException {
        String adminKeyHash = ApiKeys.hash(ApiKeys.generate());
        List<Map<String, String>> environments = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            Files.writeString(directory.resolve(node + ".secret"), node == 2 ? "other-secret" : "shared-secret");
            Path clients = Files.writeString(
                    directory.resolve(node + ".yaml"),
                    "- {name: bngs, networks: 127.0.0.1, mode: shadow, pools: homes, credential: bng, secret_file: "
                            + node + ".secret}");
            environments.add(Map.of(
                    "NEXUS_AUTH",
                    "optional",
                    "NEXUS_ADMIN_KEY_HASHES",
                    adminKeyHash,
                    "NEXUS_RADIUS_ACCT_ADDR",
                    "127.0.0.1:" + freeUdpPort(),
                    "NEXUS_RADIUS_CLIENTS_FILE",
                    clients.toString()));
        }
        try (LocalNodes nodes = new LocalNodes(3, 3, directory, environments::get);
                NexusClient client = new NexusClient(List.of(nodes.grpcAddress(0)), Duration.ofSeconds(10))) {
            String self = nodeId(client, "node-0");
            awaitWarning(client, tuple("INSECURE_CONFIGURATION", self));

            awaitWarning(client, tuple("RADIUS_CLIENTS", self));
            assertThat(client.status().join().getWarningsList())
                    .anyMatch(text -> text.contains("bngs names the pool homes, which does not exist")
                            && text.contains("`nexus restore BACKUP`"))
                    .anyMatch(text -> text.contains("bngs names the credential bng, which is missing")
                            && text.contains("`nexus restore BACKUP`"));
            assertOnlyTheSecretOfNodeDiffers(nodes.grpcAddress(0), nodeId(client, "node-2"));

            nodes.stop(2);
            awaitWarning(client, tuple("NODE_UNREACHABLE", nodeId(client, "node-2")));

            nodes.stop(1);
            awaitWarning(client, tuple("NO_MAJORITY", ""));
            awaitWarning(client, tuple("LEADER_CONTACT_LOST", self));
        }
    }

    @Test
    void manual_listsEveryKind() throws IOException {
        assertThat(Files.readString(Path.of("../../docs/operations/monitoring.md")))
                .contains(Arrays.stream(Warning.Kind.values())
                        .map(kind -> "`" + kind + "`")
                        .toList());
    }

    private static int freeUdpPort() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static void assertOnlyTheSecretOfNodeDiffers(String server, String nodeId) {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(server).usePlaintext().build();
        try {
            NodeReport report =
                    DiagnosticsServiceGrpc.newBlockingStub(channel).diagnose(DiagnoseRequest.getDefaultInstance());
            assertThat(report.getRadiusClients(0).getOtherSecretNodeIdsList()).containsExactly(nodeId);
            assertThat(report.toString()).doesNotContain("shared-secret");
        } finally {
            channel.shutdownNow();
        }
    }

    private static String nodeId(NexusClient client, String name) {
        return client.status().join().getNodesList().stream()
                .filter(node -> node.getName().equals(name))
                .map(NodeStatus::getNodeId)
                .findFirst()
                .orElseThrow();
    }

    private static void awaitWarning(NexusClient client, Tuple kindAndNode) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            StatusResponse status = client.status().join();
            assertThat(status.getWarningDetailsList())
                    .extracting(WarningDetail::getKind, WarningDetail::getNodeId)
                    .contains(kindAndNode);
            assertThat(status.getWarningDetailsList())
                    .extracting(WarningDetail::getMessage)
                    .isEqualTo(status.getWarningsList());
        });
    }
}
