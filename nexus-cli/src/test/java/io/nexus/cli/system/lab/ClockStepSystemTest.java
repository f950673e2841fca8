package io.nexus.cli.system.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ClockServiceGrpc;
import io.nexus.api.v1.ConfirmClockRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.local.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The wall clocks of all nodes step together, so no majority can outvote the step. */
@Tag("release")
class ClockStepSystemTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration SHORT_LEASE = Duration.ofSeconds(2);
    private static final Duration LONG_LEASE = Duration.ofMinutes(30);

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void clocksStepForwardAndBack_leasesLastTheirDuration(@TempDir Path dir) throws Exception {
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        try (Lab lab = new Lab(dir, new Lab.Setup(2, 0, launcher, 1, Map.of("NEXUS_SEGMENTS", "1")))) {
            assumeTrue(lab.machine().can(Ability.CLOCKS), "needs a C compiler for the clock library");
            LabNode first = lab.node(0);
            LabNode second = lab.node(1);
            lab.cluster().start();
            lab.cluster().awaitReady(LIMIT, progress -> {});
            // The replicated pool shows the cluster's clock. The other pool shows the clock of the node that restarts.
            createPool(first, "replicated", "10.1.0.0/24", "");
            createPool(first, "on-second", "10.2.0.0/24", second.name());
            List<String> pools = List.of("replicated", "on-second");
            pools.forEach(pool -> allocate(first, pool, "long-" + pool, LONG_LEASE));

            lab.nodes().forEach(node -> node.jumpClock(Duration.ofHours(1)));
            assertOnlyShortLeaseExpires(first, "replicated", "after-step");
            assertThat(LocalCluster.status(first.process()).getWarningsList())
                    .anyMatch(warning -> warning.contains("behind the wall clock"));
            assertThat(lagSeconds(first)).isBetween(3_595.0, 3_605.0);

            second.process().kill();
            second.process().start();
            lab.cluster().awaitReady(LIMIT, progress -> {});
            assertOnlyShortLeaseExpires(second, "on-second", "after-restart");

            lab.nodes().forEach(node -> node.jumpClock(Duration.ZERO));
            assertOnlyShortLeaseExpires(first, "replicated", "after-step-back");
            assertThat(lagSeconds(first)).isBetween(-5.0, 5.0);
        }
    }

    @Test
    void operatorConfirmsAStepWhileAPoolsNodeIsDown_leaseKeepsItsTime(@TempDir Path dir) throws Exception {
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        try (Lab lab = new Lab(dir, new Lab.Setup(3, 0, launcher, 1, Map.of("NEXUS_SEGMENTS", "1")))) {
            assumeTrue(lab.machine().can(Ability.CLOCKS), "needs a C compiler for the clock library");
            LabNode third = lab.node(2);
            lab.cluster().start();
            lab.cluster().awaitReady(LIMIT, progress -> {});
            createPool(third, "solo", "10.1.0.0/24", third.name());
            allocate(third, "solo", "long-solo", LONG_LEASE);
            assertOnlyShortLeaseExpires(third, "solo", "before-step");
            Instant granted = expiry(third, "long-solo");

            third.process().kill();
            Duration step = Duration.ofHours(1);
            lab.nodes().forEach(node -> node.jumpClock(step));
            try (NexusClient client = new NexusClient(List.of(lab.node(0).grpcAddress()), LIMIT)) {
                await("the clock steps")
                        .atMost(LIMIT)
                        .ignoreExceptions()
                        .until(() -> confirm(client, Instant.now().plus(step)) > 0);
            }
            third.process().start();
            lab.cluster().awaitReady(LIMIT, progress -> {});

            assertOnlyShortLeaseExpires(third, "solo", "after-step");
            await("the lease has its time back")
                    .atMost(LIMIT)
                    .untilAsserted(() -> assertThat(expiry(third, "long-solo"))
                            .isAfter(granted.plus(step).minusSeconds(3)));
        }
    }

    private static long confirm(NexusClient client, Instant now) {
        ConfirmClockRequest request = ConfirmClockRequest.newBuilder()
                .setDate(LocalDate.ofInstant(now, ZoneOffset.UTC).toString())
                .build();
        return client.ask(ClockServiceGrpc.getConfirmClockMethod(), request)
                .join()
                .getStepMs();
    }

    private Instant expiry(LabNode node, String subscriber) throws IOException, InterruptedException {
        String body = get(node, "/api/v1/allocations/" + subscriber).body();
        return Instant.parse(
                new ObjectMapper().readTree(body).findValue("expires_at").asText());
    }

    private void assertOnlyShortLeaseExpires(LabNode node, String pool, String subscriber) throws Exception {
        long requested = System.nanoTime();
        allocate(node, pool, subscriber, SHORT_LEASE);
        await(subscriber + " has expired").atMost(LIMIT).until(() -> lookupStatus(node, subscriber) == 404);
        assertThat(Duration.ofNanos(System.nanoTime() - requested))
                .isGreaterThanOrEqualTo(SHORT_LEASE.multipliedBy(99).dividedBy(100));
        assertThat(lookupStatus(node, "long-" + pool)).as("the long lease").isEqualTo(200);
    }

    private int lookupStatus(LabNode node, String subscriber) throws IOException, InterruptedException {
        return get(node, "/api/v1/allocations/" + subscriber).statusCode();
    }

    private double lagSeconds(LabNode node) throws IOException, InterruptedException {
        String name = "nexus_lease_clock_lag_seconds ";
        return get(node, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private HttpResponse<String> get(LabNode node, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + node.process().httpAddress() + path);
        return http.send(HttpRequest.newBuilder(uri).timeout(LIMIT).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** @param onlyOn the node of a single-replica pool; empty for a replicated pool */
    private static void createPool(LabNode via, String id, String cidr, String onlyOn) {
        try (NexusClient client = new NexusClient(List.of(via.grpcAddress()), LIMIT)) {
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder()
                                    .setId(id)
                                    .setCidr(cidr)
                                    .setReplicas(onlyOn.isEmpty() ? 0 : 1))
                            .setNode(onlyOn)
                            .build())
                    .join();
        }
    }

    private static void allocate(LabNode via, String pool, String subscriber, Duration lease) {
        try (NexusClient client = new NexusClient(List.of(via.grpcAddress()), LIMIT)) {
            client.allocate(AllocateRequest.newBuilder()
                            .setPoolId(pool)
                            .setSubscriberId(subscriber)
                            .setTtlSeconds(lease.toSeconds())
                            .build())
                    .join();
        }
    }
}
