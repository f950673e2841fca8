package io.nexus.server.service.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.MapCell;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UsageSample;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import io.nexus.statemachine.model.PoolEntry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the sampler and the address mapper against the pools of an in-memory cluster. */
final class UsageClusterTest {
    private final LocalCluster cluster = new LocalCluster();
    private final List<Channel> peers = new ArrayList<>();
    private Instant now = Instant.parse("2026-03-01T12:30:00Z");
    private long stalenessMillis;
    private int subscribers;

    @AfterEach
    void close() {
        cluster.close();
    }

    private PoolEntry createPool() {
        PoolSpec pool = NewPools.of("p", "10.0.0.0/16", 0, "", List.of(), List.of(), "", 0, Map.of());
        return cluster.pools
                .create(pool, "", Idempotency.NONE, LocalCluster.deadline())
                .join()
                .pool()
                .entry();
    }

    private void allocate(int count) {
        for (int i = 0; i < count; i++) {
            AllocateRequest request = AllocateRequest.newBuilder()
                    .setSubscriberId("s" + subscribers++)
                    .setPoolId("p")
                    .build();
            cluster.allocations.allocate(request, LocalCluster.deadline()).join();
        }
    }

    private UsageSampler sampler(Path dir, List<Channel> others) {
        return new UsageSampler(
                new UsageFiles(dir), cluster.directory, segment -> stalenessMillis, () -> others, () -> now);
    }

    private List<Long> history(Path dir) {
        UsageQueryService service = new UsageQueryService(
                new UsageFiles(dir),
                cluster.pools.replicaFreshness(),
                cluster.catalogueDirectory.catalogueDirectory(),
                () -> now,
                Runnable::run);
        return service.usage("p", Requests.Freshness.ANY, LocalCluster.deadline()).join().value().samples().stream()
                .map(UsageSample::getAllocated)
                .toList();
    }

    private void passAnHour() {
        now = now.plus(Duration.ofHours(1));
    }

    @Test
    void node_copiesTheHoursThatItMissed(@TempDir Path mine, @TempDir Path theirs) throws IOException {
        createPool();
        try (UsageSampler node = sampler(mine, peers);
                UsageSampler peer = sampler(theirs, List.of())) {
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(peer)
                    .build()
                    .start();
            ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                            InetAddress.getLoopbackAddress().getHostAddress(),
                            server.getPort(),
                            InsecureChannelCredentials.create())
                    .build();
            try {
                peers.add(channel);
                sampleAnHour(peer);
                sampleAnHour(peer);
                node.sample();
                assertThat(history(mine)).as("a new node").containsExactly(1L, 2L, 2L);

                sampleAnHour(peer);
                stalenessMillis = -1;
                node.sample();
                stalenessMillis = 0;
                sampleAnHour(peer);
                assertThat(history(mine)).as("a stale replica").containsExactly(1L, 2L, 2L, 4L);
                node.sample();
                assertThat(history(mine)).containsExactly(1L, 2L, 2L, 4L, 4L);
            } finally {
                channel.shutdownNow();
                server.shutdownNow();
            }
        }
    }

    private void sampleAnHour(UsageSampler sampler) throws IOException {
        allocate(1);
        sampler.sample();
        passAnHour();
    }

    @Test
    void recreatedPool_startsWithoutHistory(@TempDir Path dir) throws IOException {
        createPool();
        try (UsageSampler node = sampler(dir, List.of())) {
            node.sample();
        }
        passAnHour();
        assertThat(history(dir)).hasSize(2);

        cluster.pools.delete("p", Idempotency.NONE, LocalCluster.deadline()).join();
        createPool();

        assertThat(history(dir)).hasSize(1);
    }

    @Test
    void map_beyondItsRowLimit_estimatesOnlyTheCrowdedCells() {
        PoolEntry pool = createPool();
        allocate(1_022); // fills the first /22, apart from the network address and the default gateway

        List<MapCell> cells = new AddressMapper(cluster.store.segment(pool.segment()), pool, cluster.directory, 0, 300)
                .map(pool.spec().cidr(), 8)
                .getCellsList();

        assertThat(cells.subList(0, 5)).extracting(MapCell::getAllocated).containsExactly(254L, 256L, 256L, 256L, 0L);
        assertThat(cells.stream().filter(MapCell::getEstimated).map(MapCell::getPrefix))
                .containsExactly("10.0.1.0/24", "10.0.2.0/24", "10.0.3.0/24");
    }
}
