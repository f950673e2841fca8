package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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

final class NamespaceIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void aJoinNeedsTheSameNamespaceButAMemberStartsWithAny(@TempDir Path dir) {
        Map<Integer, String> namespaces = new HashMap<>(Map.of(0, "isp-a", 1, "isp-b"));
        try (LocalNodes nodes = new LocalNodes(
                1, 2, dir, node -> Map.of("NEXUS_NAMESPACE", namespaces.get(node), "NEXUS_SEGMENTS", "1"))) {
            String token;
            try (NexusClient client = new NexusClient(nodes.grpcAddresses(), TIMEOUT)) {
                token = client.ask(
                                ClusterServiceGrpc.getCreateJoinTokenMethod(),
                                CreateJoinTokenRequest.getDefaultInstance())
                        .join()
                        .getToken();
            }
            nodes.join(1, token, 0);
            await().atMost(TIMEOUT).until(() -> !nodes.fatalities().isEmpty());
            assertThat(nodes.fatalities().get(0))
                    .contains("clset.namespace is isp-a in this cluster but isp-b on the new node");
            nodes.stop(List.of(0, 1));

            namespaces.put(0, "isp-b");
            nodes.start(0);
            nodes.awaitReady();
            nodes.join(1, token, 0); // the refusal did not spend the token
            nodes.awaitReady();
            assertThat(nodes.fatalities()).hasSize(1);
        }
    }
}
