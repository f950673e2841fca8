package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeDownAlertIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void healthyCluster_raisesNoAlert_andADeadNodeDoes(@TempDir Path dir) {
        try (LocalNodes nodes = new LocalNodes(3, 3, dir, Map.of("NEXUS_SEGMENTS", "1", "NEXUS_PEER_TTL", "10s"));
                NexusClient client = new NexusClient(List.of(nodes.grpcAddress(0)), TIMEOUT)) {
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId("homes").setCidr("10.0.0.0/26"))
                            .build())
                    .join();
            for (int i = 0; i < 54; i++) {
                client.allocate(AllocateRequest.newBuilder()
                                .setPoolId("homes")
                                .setSubscriberId("s" + i)
                                .build())
                        .join();
            }
            assertThat(alerts(client)).isEmpty();

            nodes.stop(2);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(alerts(client)).containsExactly("NODE_DOWN node-2"));

            nodes.start(2);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(alerts(client)).isEmpty());
        }
    }

    private static List<String> alerts(NexusClient client) {
        return client.listAlerts().join().getAlertsList().stream()
                .filter(alert -> !alert.getKind().equals("BACKUP_MISSING"))
                .map(alert -> alert.getKind() + " " + alert.getSubject())
                .toList();
    }
}
