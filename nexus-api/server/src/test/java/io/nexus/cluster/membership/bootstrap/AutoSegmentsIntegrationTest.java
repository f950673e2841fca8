package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AutoSegmentsIntegrationTest {
    @Test
    void nodesWithoutTheSetting_takeTheNumberFromTheDataDirectoryAndTheCluster(@TempDir Path dir) {
        Map<String, String> environment = new HashMap<>(Map.of("NEXUS_SEGMENTS", "12"));
        try (LocalNodes nodes = new LocalNodes(1, 2, dir, environment)) {
            nodes.stop(0);
            environment.put("NEXUS_SEGMENTS", "auto");
            nodes.start(0);
            nodes.awaitReady();
            try (NexusClient client = client(nodes, 0)) {
                String token = client.ask(
                                ClusterServiceGrpc.getCreateJoinTokenMethod(),
                                CreateJoinTokenRequest.getDefaultInstance())
                        .join()
                        .getToken();
                nodes.join(1, token, 0);
            }
            nodes.awaitReady();

            for (int node = 0; node < 2; node++) {
                try (NexusClient client = client(nodes, node)) {
                    assertThat(client.status().join().getSegmentsCount())
                            .as("the segments and the meta group")
                            .isEqualTo(13);
                }
            }
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    private static NexusClient client(LocalNodes nodes, int node) {
        return new NexusClient(List.of(nodes.grpcAddress(node)), Duration.ofSeconds(30));
    }
}
