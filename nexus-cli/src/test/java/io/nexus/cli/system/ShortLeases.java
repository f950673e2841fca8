package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.RenewRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A few leases whose time runs out while a test waits. */
final class ShortLeases {
    static final Duration LEASE_TIME = Duration.ofSeconds(15);

    private static final int COUNT = 5;

    private final List<Allocation> leases = new ArrayList<>();

    ShortLeases(NexusClient client, String pool) {
        for (int number = 0; number < COUNT; number++) {
            AllocateRequest request = AllocateRequest.newBuilder()
                    .setSubscriberId(pool + "-" + number)
                    .setPoolId(pool)
                    .setTtlSeconds(LEASE_TIME.toSeconds())
                    .build();
            leases.add(client.allocate(request).join().getAllocation());
        }
    }

    Map<String, String> addressBySubscriber() {
        return leases.stream().collect(Collectors.toMap(Allocation::getSubscriberId, Allocation::getIp));
    }

    void awaitDeadlines() {
        await().atMost(LEASE_TIME.multipliedBy(2))
                .until(() -> leases.stream()
                        .allMatch(lease -> lease.getExpiresAt() < Instant.now().getEpochSecond()));
    }

    /** Looks the leases up throughout the given time, and fails as soon as one is gone. */
    void assertKeptFor(Duration time, NexusClient client) {
        await().during(time)
                .atMost(time.plusMinutes(1))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> {
                    leases.forEach(lease -> assertExists(client, lease));
                    return true;
                });
    }

    /** Each renewal names the lease's generation, so it fails if the cluster has ended the lease. */
    void assertRenewable(NexusClient client) {
        for (Allocation lease : leases) {
            Allocation renewed = client.renew(RenewRequest.newBuilder()
                            .setSubscriberId(lease.getSubscriberId())
                            .setPoolId(lease.getPoolId())
                            .setGeneration(lease.getGeneration())
                            .setTtlSeconds(3600)
                            .build())
                    .join()
                    .getAllocation();
            assertThat(renewed.getIp()).isEqualTo(lease.getIp());
            assertThat(renewed.getExpiresAt()).isGreaterThan(Instant.now().getEpochSecond());
        }
    }

    private static void assertExists(NexusClient client, Allocation lease) {
        assertThat(client.lookupBySubscriber(lease.getSubscriberId(), ReadAt.LOCAL)
                        .join()
                        .getAllocationsList())
                .as(
                        "at %s, the lease that was given until %s",
                        Instant.now(), Instant.ofEpochSecond(lease.getExpiresAt()))
                .extracting(Allocation::getIp)
                .containsExactly(lease.getIp());
    }
}
