package io.nexus.api.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.NexusClient;
import io.nexus.api.common.ApiKeys;
import io.nexus.api.common.Warning;
import io.nexus.api.local.LocalNodes;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.api.v1.WarningDetail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the kind and the node of the warnings in the status of a running cluster. */
class WarningDetailsIntegrationTest {
    @Test
    void status_namesTheKindAndTheNodeOfEachWarning(@TempDir Path directory) {
        Map<String, String> environment =
                Map.of("NEXUS_AUTH", "optional", "NEXUS_ADMIN_KEY_HASHES", ApiKeys.hash(ApiKeys.generate()));
        try (LocalNodes nodes = new LocalNodes(3, 3, directory, environment);
                NexusClient client = new NexusClient(List.of(nodes.grpcAddress(0)), Duration.ofSeconds(10))) {
            String self = nodeId(client, "node-0");
            awaitWarning(client, tuple("INSECURE_CONFIGURATION", self));

            nodes.stop(2);
            awaitWarning(client, tuple("NODE_UNREACHABLE", nodeId(client, "node-2")));

            nodes.stop(1);
            awaitWarning(client, tuple("NO_MAJORITY", ""));
            awaitWarning(client, tuple("LEADER_CONTACT_LOST", self));
        }
    }

    @Test
    void manual_listsEveryKind() throws IOException {
        assertThat(Files.readString(Path.of("../docs/operations/monitoring.md")))
                .contains(Arrays.stream(Warning.Kind.values())
                        .map(kind -> "`" + kind + "`")
                        .toList());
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
