package io.nexus.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RestoreConflict;
import io.nexus.api.v1.RingSegment;
import io.nexus.server.node.NexusNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores an incremental backup whose base precedes the growth of the ring. Its segments 1 and 3 are on the ring, and segment 2 has a
 * single replica. Each pool has one address, so that a pool group's subscribers are in different segments.
 */
@SuppressWarnings("try")
final class GrownClusterRestoreIntegrationTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Map<String, String> ADDRESSES = new TreeMap<>();
    private static final List<String> POOLS = List.of("added", "first", "edge", "spare");

    @TempDir
    static Path backups;

    @BeforeAll
    static void growAndBackUp(@TempDir Path dir) throws IOException {
        try (OneNodeCluster source = new OneNodeCluster(OneNodeCluster.bootstrap(dir.resolve("n1"), 1))) {
            source.pool("first", "100.70.0.0/30");
            source.pool(
                    PoolSpec.newBuilder().setId("edge").setCidr("100.70.1.0/30").setReplicas(1));
            backUp(source, "full", null);
            try (NexusNode second = grow(source, dir.resolve("n2"))) {
                source.pool("added", "100.70.2.0/30");
                source.pool("spare", "100.70.3.0/30");
                assertThat(segmentOf(source, "added")).isEqualTo(3);
                source.group("wide", POOLS.toArray(String[]::new));
                List.of("ann", "bob", "cy").forEach(name -> ADDRESSES.put(name, source.allocate("wide", name, 0)));
                BackupChain base = BackupChain.open(backups.resolve("full"));
                await().atMost(LIMIT)
                        .until(() -> source.client.status().join().getSegmentsList().stream()
                                .allMatch(segment -> segment.getStalenessMs() >= 0));
                backUp(source, "incremental", base);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void subscribersKeepTheirAddresses_inAClusterWithThisManySegments(int segments, @TempDir Path dir)
            throws IOException {
        try (OneNodeCluster target = new OneNodeCluster(OneNodeCluster.bootstrap(dir.resolve("n1"), segments))) {
            restore(target, new RestoreRun.Options(null, false, false, 0));

            assertRestored(target);
        }
    }

    @Test
    void restoreThatContinuesAfterTheRingHasGrown_keepsAPoolGroupWithItsHomePool(@TempDir Path dir) throws IOException {
        try (OneNodeCluster target = new OneNodeCluster(OneNodeCluster.bootstrap(dir.resolve("n1"), 1))) {
            restore(target, new RestoreRun.Options("added", false, false, 0));
            try (NexusNode second = grow(target, dir.resolve("n2"))) {
                restore(target, new RestoreRun.Options(null, true, false, 0));

                assertRestored(target);
            }
        }
    }

    private static void assertRestored(OneNodeCluster target) {
        POOLS.forEach(target::resume);
        ADDRESSES.forEach(
                (name, ip) -> assertThat(target.allocate("wide", name, 0)).isEqualTo(ip));
        assertThat(target.allocate("wide", "newcomer", 0)).isNotIn(ADDRESSES.values());
        assertThat(target.client.catalogue().getGroup("wide").join().getHome()).isEqualTo(segmentOf(target, "added"));
        assertThat(target.client.hashring().join().getSegmentsList())
                .filteredOn(RingSegment::getSingleReplica)
                .flatMap(RingSegment::getPoolsList)
                .containsExactly("edge");
    }

    private static NexusNode grow(OneNodeCluster cluster, Path data) throws IOException {
        NexusNode second = cluster.join(data);
        await().atMost(LIMIT).until(() -> cluster.client.hashring().join().getSegmentCount() == 2);
        return second;
    }

    private static int segmentOf(OneNodeCluster cluster, String pool) {
        return cluster.client.getPool(pool).join().getSegment();
    }

    private static void backUp(OneNodeCluster source, String name, @Nullable BackupChain base) throws IOException {
        new BackupRun(source.stub, backups.resolve(name), base, new AgeLimit(LIMIT), (rows, all, what) -> {}).run();
    }

    private static void restore(OneNodeCluster target, RestoreRun.Options options) throws IOException {
        BackupChain backup = BackupChain.open(backups.resolve("incremental"));
        backup.verify();
        List<RestoreConflict> conflicts = new ArrayList<>();
        new RestoreRun(target.stub, backup, options, (rows, all, what) -> {}, conflicts::add).run();
        assertThat(conflicts).isEmpty();
    }
}
