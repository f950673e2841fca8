package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DismissCollisionsRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five nodes on two sites lose the smaller site and then the larger one, which returns after a forced recovery. */
@Tag("release")
final class SiteLossIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String ADDRESS = "100.64.0.7";

    @Test
    void fiveNodes_outlastTwo_alertAfterThree_andRegainFiveVoters(@TempDir Path dir) {
        try (LocalNodes nodes = new LocalNodes(5, 5, dir, Map.of("NEXUS_SEGMENTS", "1"));
                NexusClient large = new NexusClient(List.of(nodes.grpcAddress(0)), TIMEOUT);
                NexusClient small = new NexusClient(List.of(nodes.grpcAddress(4)), TIMEOUT)) {
            large.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId("p").setCidr("100.64.0.0/24"))
                            .build())
                    .join();
            large.allocate(AllocateRequest.newBuilder()
                            .setPoolId("p")
                            .setSubscriberId("first")
                            .build())
                    .join();
            awaitFiveVoters(large);
            eventually().until(nodes::level);

            nodes.stop(List.of(3, 4));
            allocate(large, "ann");
            awaitAlerts(large);

            nodes.stop(List.of(0, 1, 2));
            List.of(3, 4).forEach(nodes::start);
            awaitAlerts(small, "SEGMENT_NO_QUORUM 0", "SEGMENT_NO_QUORUM 1");
            RecoverRequest execute = RecoverRequest.newBuilder()
                    .setExecute(true)
                    .setAcceptDataLoss(true)
                    .build();
            eventually()
                    .until(() -> RecoveryIntegrationTest.recover(nodes, 4, execute).stream()
                            .anyMatch(RecoverEvent::hasResult));
            allocate(small, "bob");
            RecoveryIntegrationTest.resume(small, "p");

            for (int node : List.of(0, 1, 2)) {
                nodes.start(node);
                nodes.awaitReady();
            }
            awaitAlerts(small, "ADDRESS_COLLISION " + ADDRESS);
            awaitFiveVoters(small);
            nodes.stop(4);
            nodes.start(4);
            eventually().until(() -> nodes.metric(4, "nexus_address_collisions{pool=\"p\"}") == 1);

            assertThat(dismiss(small, "100.64.0.8")).isZero();
            assertThat(dismiss(small, ADDRESS)).isOne();
            awaitAlerts(large);
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    private static void allocate(NexusClient client, String subscriber) {
        client.allocate(AllocateRequest.newBuilder()
                        .setPoolId("p")
                        .setSubscriberId(subscriber)
                        .setIp(ADDRESS)
                        .build())
                .join();
    }

    private static int dismiss(NexusClient client, String ip) {
        return client.dismissCollisions(DismissCollisionsRequest.newBuilder()
                        .setPoolId("p")
                        .setIp(ip)
                        .build())
                .join()
                .getDismissed();
    }

    private static void awaitFiveVoters(NexusClient client) {
        eventually()
                .untilAsserted(() -> assertThat(client.status().join().getSegmentsList())
                        .hasSize(2)
                        .allMatch(group -> group.getMembersCount() == 5));
    }

    private static void awaitAlerts(NexusClient client, String... expected) {
        eventually()
                .untilAsserted(() -> assertThat(client.listAlerts().join().getAlertsList())
                        .filteredOn(alert -> alert.getSeverity().equals("CRITICAL"))
                        .map(alert -> alert.getKind() + " " + alert.getSubject())
                        .containsExactly(expected));
    }

    private static ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions();
    }
}
