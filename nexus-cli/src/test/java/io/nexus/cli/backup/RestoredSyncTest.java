package io.nexus.cli.backup;

import static io.nexus.cli.backup.RestoredHistoryTest.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.cli.local.EmbeddedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up and restores a cluster in which a BNG's table is under way. */
class RestoredSyncTest {
    @TempDir
    Path dir;

    @Test
    void restore_keepsLeasesAndBoundKeys_andAnEarlierTokenFreesNothing() throws Exception {
        String backup = dir.resolve("backup").toString();
        SyncGatewayRequest call = SyncGatewayRequest.newBuilder()
                .setGatewayId("bng-1")
                .setProcessId("1")
                .build();
        SyncGatewayRequest.Builder page = call.toBuilder();
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("first"));
                NexusClient client = client(node)) {
            run(node, "pool", "create", "homes", "--cidr", "100.64.0.0/28", "--ttl", "60");
            run(node, "key", "create", "edge", "--role", "bng", "--bng", "bng-1");
            client.allocate(AllocateRequest.newBuilder()
                            .setPoolId("homes")
                            .setSubscriberId("ann")
                            .setGatewayId("bng-1")
                            .build())
                    .join();
            page.getTableBuilder().setToken(client.syncGateway(call).join().getTableToken());
            client.syncGateway(page.build()).join();
            run(node, "verify");
            assertThat(run(node, "list", "/nexus/allocations/by-pool/homes")).contains("ann");
            run(node, "backup", backup);
        }
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("second"));
                NexusClient client = client(node)) {
            run(node, "restore", backup);
            page.getTableBuilder().setLast(true);

            assertThatThrownBy(client.syncGateway(page.build())::join).hasMessageContaining("precedes a restore");
            assertThat(client.syncGateway(call).join().getTableWanted()).isTrue();
            assertThat(client.lookupBySubscriber(LookupRequest.newBuilder()
                                    .setSubscriberId("ann")
                                    .build())
                            .join()
                            .getAllocations(0)
                            .getExpiresAt())
                    .isZero();
            assertThat(run(node, "key", "list")).contains("gateway=bng-1");
            run(node, "verify");
        }
    }

    @Test
    void poolWithoutABngInTheBackup_learnsBeforeItServesABngThatSynchronizes() throws Exception {
        String backup = dir.resolve("backup").toString();
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("first"))) {
            run(node, "pool", "create", "homes", "--cidr", "100.64.0.0/28");
            run(node, "backup", backup);
        }
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("second"));
                NexusClient client = new NexusClient(List.of(node.grpc()), Duration.ofSeconds(3))) {
            assertThat(run(node, "restore", backup)).contains("no BNG to wait for in 1 pool");
            AllocateRequest newcomer = AllocateRequest.newBuilder()
                    .setPoolId("homes")
                    .setSubscriberId("bob")
                    .setGatewayId("bng-2")
                    .setSynchronizes(true)
                    .build();

            assertThatThrownBy(client.allocate(newcomer)::join).hasCauseInstanceOf(NexusClientException.class);
            assertThat(run(node, "pool", "show", "homes")).contains("learning", "bng-2");
        }
    }

    private static NexusClient client(EmbeddedNode node) {
        return new NexusClient(List.of(node.grpc()), Duration.ofSeconds(20));
    }
}
