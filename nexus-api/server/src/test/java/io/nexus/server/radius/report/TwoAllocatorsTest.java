package io.nexus.server.radius.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.cluster.peer.v1.NodeCounters;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The copies reach one node, and the logins another. */
final class TwoAllocatorsTest {
    @Test
    void evidenceOfTwoNodes_addsUp_untilTheShadowedBngMoves() {
        try (LocalCluster cluster = new LocalCluster()) {
            cluster.pools
                    .create(
                            NewPools.of("homes", "10.0.0.0/24", 0, "", List.of(), List.of(), "", 180, Map.of()),
                            "",
                            Idempotency.NONE,
                            LocalCluster.deadline())
                    .join();
            PoolEntry pool = cluster.directory.byId("homes");
            InstantSource clock = () -> Instant.ofEpochMilli(cluster.clockMillis.incrementAndGet());
            RadiusCounters copies = new RadiusCounters(clock, () -> 0);
            RadiusCounters logins = new RadiusCounters(clock, () -> 0);
            copies.allocators().register(cluster.meters, () -> {
                List<NodeCounters> nodes = List.of(copies.read(Duration.ofHours(1)), logins.read(Duration.ofHours(1)));
                return CompletableFuture.completedFuture(new CurrentConflicts.Survey(
                        List.of(),
                        List.of(),
                        TwoAllocators.find(nodes, cluster.store, cluster.directory, clock.millis()),
                        TrafficTotals.logins(nodes)));
            });
            String series = "nexus_pool_two_allocators{pool=\"homes\"} 1";

            copies.allocators()
                    .drawnByOldAllocator(
                            Bng.named("old"),
                            pool,
                            AddressText.parseAddress("10.0.0.9").get(),
                            0);
            assertThat(PrometheusText.write(cluster.meters)).doesNotContain(series);
            logins.allocators().drawnByNexus(Bng.named("moved"), pool);
            assertThat(PrometheusText.write(cluster.meters)).contains(series);
            logins.allocators().drawnByNexus(Bng.named("old"), pool);
            assertThat(PrometheusText.write(cluster.meters)).doesNotContain(series);
        }
    }
}
