package io.nexus.server.admin.recovery;

import static io.nexus.server.admin.recovery.RecoveryIntegrationTest.recover;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Block;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.ListBlocksRequest;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovered segment may have lost a binding that a BNG still announces, so it pauses its blocks. */
final class BlockRecoveryIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @TempDir
    Path dir;

    @Test
    void recovery_keepsTheBindings_andPausesThem() {
        try (LocalNodes nodes = new LocalNodes(3, 3, dir, Map.of("NEXUS_SEGMENTS", "1"));
                NexusClient client = new NexusClient(List.of(nodes.grpcAddress(2)), TIMEOUT)) {
            PoolSpec spec = PoolSpec.newBuilder()
                    .setId("p")
                    .setCidr("10.0.0.0/24")
                    .setAllAddresses(true)
                    .setBlockLength(28)
                    .build();
            client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build())
                    .join();
            login(client, "jane", "bng-1");
            await().atMost(TIMEOUT).until(nodes::level);
            nodes.stop(2);
            try (NexusClient majority = new NexusClient(nodes.grpcAddresses(), TIMEOUT)) {
                login(majority, "john", "bng-2");
                assertThat(blocks(majority)).extracting(Block::getState).containsExactly("BOUND", "BOUND");
            }
            nodes.stop(List.of(0, 1));
            nodes.start(2);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> recover(nodes, 2, RecoverRequest.getDefaultInstance()).stream()
                            .allMatch(event -> event.getSurvey().getVerdict().equals("LOST")));
            RecoverRequest execute = RecoverRequest.newBuilder()
                    .setExecute(true)
                    .setAcceptDataLoss(true)
                    .build();
            assertThat(recover(nodes, 2, execute)).anyMatch(RecoverEvent::hasResult);

            assertThat(blocks(client)).extracting(Block::getState).containsExactly("PAUSED");
            client.ask(
                            PoolServiceGrpc.getRepairPoolMethod(),
                            RepairPoolRequest.newBuilder()
                                    .setPoolId("p")
                                    .setAction("resume")
                                    .build())
                    .join(); // the pool waits for its BNGs
            login(client, "joe", "bng-3"); // must not bind the block that bng-2 still announces
            assertThat(blocks(client)).singleElement().satisfies(block -> {
                assertThat(block.getPrefix()).isEqualTo("10.0.0.0/28");
                assertThat(block.getGatewayId()).isEqualTo("bng-1");
                assertThat(block.getState()).isEqualTo("PAUSED");
                assertThat(block.getUntil()).isPositive();
            });
            assertThat(client.lookupBySubscriber("joe", ReadAt.OWNER)
                            .join()
                            .getAllocations(0)
                            .getIp())
                    .as("the pool avoids the choices of the lost writes")
                    .isEqualTo("10.0.0.255");
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    private static void login(NexusClient client, String subscriber, String gateway) {
        client.allocate(AllocateRequest.newBuilder()
                        .setPoolId("p")
                        .setSubscriberId(subscriber)
                        .setGatewayId(gateway)
                        .build())
                .join();
    }

    private static List<Block> blocks(NexusClient client) {
        ListBlocksRequest request = ListBlocksRequest.newBuilder()
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        return client.blocks().list(request).join().getBlocksList();
    }
}
