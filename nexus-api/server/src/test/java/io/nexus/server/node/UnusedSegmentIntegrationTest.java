package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.BackupServiceGrpc;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DeletePoolRequest;
import io.nexus.api.v1.DescribeBackupRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReadSegmentRequest;
import io.nexus.api.v1.SegmentRows;
import io.nexus.api.v1.StatusRequest;
import io.nexus.api.v1.StatusResponse;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.server.local.LocalNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node 2 loses its disk after its only single-replica pool was deleted, so segment 2 never has a leader again. */
final class UnusedSegmentIntegrationTest {
    private static final int SEGMENT = 2;

    @Test
    void aLostSegmentWithoutPoolsBlocksNothing(@TempDir Path dir) throws IOException {
        try (LocalNodes nodes = new LocalNodes(3, 3, dir, Map.of("NEXUS_SEGMENTS", "1"))) {
            ManagedChannel channel = ManagedChannelBuilder.forTarget(nodes.grpcAddress(2))
                    .usePlaintext()
                    .build();
            try {
                createAndDeleteSingleReplicaPool(channel);
                await().until(nodes::level);
                nodes.stop(2);
                Files.move(dir.resolve("node-2"), dir.resolve("lost-disk"));
                nodes.start(2);
                nodes.awaitReady();

                await().untilAsserted(() -> assertReadsAndBackupsWork(channel));
                await().untilAsserted(() -> {
                    StatusResponse status =
                            ClusterServiceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
                    assertThat(status.getSegments(SEGMENT).getCondition()).isEqualTo("unused");
                    assertThat(status.getWarningsList()).noneMatch(warning -> warning.contains("segments"));
                });
                assertThat(nodes.metric(2, "nexus_segment_has_leader{segment=\"2\"}"))
                        .as("no series")
                        .isEqualTo(-1);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static void createAndDeleteSingleReplicaPool(ManagedChannel channel) {
        var pools = PoolServiceGrpc.newBlockingStub(channel);
        CreatePoolRequest create = CreatePoolRequest.newBuilder()
                .setSpec(PoolSpec.newBuilder()
                        .setId("edge")
                        .setCidr("10.8.0.0/24")
                        .setReplicas(1))
                .setNode("node-2")
                .build();
        await().until(() -> pools.createPool(create).getSegment() == SEGMENT);
        var unused =
                pools.deletePool(DeletePoolRequest.newBuilder().setId("edge").build());
    }

    private static void assertReadsAndBackupsWork(ManagedChannel channel) {
        assertThat(AllocationServiceGrpc.newBlockingStub(channel)
                        .lookupBySubscriber(LookupRequest.newBuilder()
                                .setSubscriberId("nobody")
                                .build())
                        .getFound())
                .isFalse();

        var backups = BackupServiceGrpc.newBlockingStub(channel);
        assertThat(backups.describeBackup(DescribeBackupRequest.getDefaultInstance())
                        .getAgesMsList())
                .hasSize(SEGMENT + 1)
                .allMatch(age -> age >= 0);
        List<SegmentRows> rows = new ArrayList<>();
        backups.readSegment(ReadSegmentRequest.newBuilder().setSegment(SEGMENT).build())
                .forEachRemaining(rows::add);
        assertThat(rows.get(rows.size() - 1).getAgeMs()).isNotNegative();

        Iterator<WatchResponse> watch = WatchServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .watch(WatchRequest.getDefaultInstance());
        WatchResponse event = watch.next();
        while (!event.hasProgress()) {
            event = watch.next();
        }
        assertThat(event.getProgress().getStalenessMs()).isNotNegative();
    }

    private static ConditionFactory await() {
        return Awaitility.await().ignoreExceptions().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(60));
    }
}
