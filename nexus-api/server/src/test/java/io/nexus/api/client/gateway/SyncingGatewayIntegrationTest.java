package io.nexus.api.client.gateway;

import static io.nexus.api.client.gateway.WiredGateway.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DisconnectRequest;
import io.nexus.api.v1.DisconnectServiceGrpc;
import io.nexus.api.v1.PlanDisconnectRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.server.local.LocalNodes;
import io.nexus.server.local.Wire;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests gateways that synchronize against three real nodes. Each test has a pool with one address. */
final class SyncingGatewayIntegrationTest {
    private static LocalNodes nodes;
    private static NexusClient direct;
    private static int pools;

    private final String pool = "pool-" + ++pools;
    private final List<Bng> bngs = new ArrayList<>();

    @BeforeAll
    static void startNodes(@TempDir Path dir) {
        nodes = new LocalNodes(3, dir);
        direct = new NexusClient(nodes.grpcAddresses(), Duration.ofSeconds(30));
    }

    @AfterAll
    static void stopNodes() {
        direct.close();
        nodes.close();
        assertThat(nodes.fatalities()).isEmpty();
    }

    @BeforeEach
    void createPool() {
        PoolSpec.Builder spec = PoolSpec.newBuilder()
                .setId(pool)
                .setCidr("100.64." + pools + ".0/30")
                .setGateway("100.64." + pools + ".1")
                .setDefaultTtlSeconds(1);
        direct.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).join();
        await("all nodes know the pool", nodes::level);
    }

    @AfterEach
    void closeBngs() {
        bngs.forEach(Bng::close);
    }

    @Test
    void cutOffBng_keepsItsAddressInAFullPool() {
        Bng bng = new Bng("a");
        SessionLease ann = bng.dial("ann");
        bng.wire.cut();
        // The failing call lasts for several lease times.
        assertThat(bng.gateway.syncNow().join()).isNotInstanceOf(Outcome.Success.class);
        assertThat(bng.gateway.problem()).isPresent();
        assertPoolIsFull(new Bng("b"));

        bng.wire.mend();
        bng.sync();
        assertThat(bng.gateway.problem()).isEmpty();
        assertThat(bng.ended).isEmpty();
        assertThat(leasesOf("ann")).containsExactly(ann.allocation());
    }

    @Test
    void move_endsTheEarlierSession_whoseReleaseSparesTheLease() {
        Bng first = new Bng("a");
        Bng second = new Bng("b");
        first.dial("00:11:22:aa:bb:cc");
        first.dial("0011.22AA.BBCC");
        second.dial("00:11:22:aa:bb:cc");
        second.sync();
        first.sync();

        assertThat(first.ended)
                .hasSize(2)
                .containsOnlyKeys(first.gateway.leases())
                .containsValue("MOVED");
        first.ended.keySet().forEach(lease -> first.gateway.release(lease).join());
        assertThat(first.gateway.syncNow().join().value().getEndList()).isEmpty();
        assertThat(second.ended).isEmpty();
        assertThat(leasesOf("00:11:22:aa:bb:cc"))
                .extracting(Allocation::getGatewayId)
                .containsExactly(pool + "b");
    }

    @Test
    void disconnect_reachesTheListenerByTheTimer() {
        Bng bng = new Bng("a");
        SessionLease ann = bng.dial("ann");
        var plan = direct.ask(
                        DisconnectServiceGrpc.getPlanDisconnectMethod(),
                        PlanDisconnectRequest.newBuilder()
                                .setIp(ann.allocation().getIp())
                                .build())
                .join();
        direct.ask(
                        DisconnectServiceGrpc.getDisconnectMethod(),
                        DisconnectRequest.newBuilder()
                                .setSession(plan.getSessions(0).getSession())
                                .build())
                .join();

        await("the order", () -> bng.ended.equals(Map.of(ann, "OPERATOR")));
        assertThat(bng.gateway.release(ann).join().value().getReleasedList()).hasSize(1);
    }

    @Test
    void restartWhileCutOff_keepsTheSavedSessions() {
        Bng bng = new Bng("a");
        SessionLease ann = bng.dial("ann");
        bng.gateway.close();
        bng.wire.cut();
        SessionLease saved = new SessionLease(ann.allocation(), ann.token());
        bng.start(List.of(saved));
        assertThat(bng.gateway.leases()).containsExactly(saved);

        bng.wire.mend();
        bng.sync();
        assertThat(bng.ended).isEmpty();
        assertThat(leasesOf("ann")).containsExactly(ann.allocation());
        assertThat(bng.gateway.release(saved).join().value().getReleasedList()).hasSize(1);
    }

    @Test
    void savedTableOfSeveralPages_createsTheLeasesThatTheClusterLacks() {
        WiredGateway.createPool(direct, "large", "10.0.0.0/16");
        await("all nodes know the pool", nodes::level);
        List<SessionLease> saved = IntStream.range(256, 2_756)
                .mapToObj(i -> new SessionLease(
                        Allocation.newBuilder()
                                .setPoolId("large")
                                .setSubscriberId("s".repeat(250) + i)
                                .setIp("10.0." + i / 200 + "." + (1 + i % 200))
                                .setGeneration(1)
                                .build(),
                        ""))
                .toList();
        try (SyncingGateway gateway = Gateway.synchronizing(direct, "large", saved, (lease, reason) -> {})) {
            // A round also succeeds if a slow segment misses it. That segment asks for the table again.
            Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(gateway.syncNow().join()).isInstanceOf(Outcome.Success.class);
                assertThat(direct.getPool("large").join().getAllocated()).isEqualTo(saved.size());
            });
        }
    }

    @Test
    void lostRelease_isRepairedByATable() {
        Bng bng = new Bng("a");
        SessionLease ann = bng.dial("ann");
        bng.wire.cut();
        assertThat(bng.gateway.release(ann).join()).isNotInstanceOf(Outcome.Success.class);
        assertThat(leasesOf("ann")).hasSize(1);

        bng.wire.mend();
        bng.sync();
        assertThat(leasesOf("ann")).isEmpty();
    }

    @Test
    void redial_keepsTheAddressUntilBothSessionsHaveEnded() {
        Bng bng = new Bng("a");
        SessionLease older = bng.dial("ann");
        SessionLease newer = bng.dial("ann");
        bng.gateway.offer(request("ann")).join().value();

        bng.gateway.release(newer).join().value();
        assertThat(bng.gateway.release(newer).join()).isInstanceOf(Outcome.Rejected.class);
        assertPoolIsFull(bng);
        assertThat(bng.gateway.release(older).join().value().getReleasedList()).hasSize(1);
    }

    @Test
    void offerConfirmAndDecline_quarantineTheAddress() {
        Bng bng = new Bng("a");
        Allocation offer = bng.gateway.offer(request("ann")).join().value();
        assertThat(bng.gateway.leases()).isEmpty();
        SessionLease ann = bng.gateway
                .confirm(ConfirmRequest.newBuilder()
                        .setSubscriberId("ann")
                        .setPoolId(pool)
                        .setIp(offer.getIp())
                        .build())
                .join()
                .value();
        assertThat(ann.allocation().getExpiresAt()).isZero();

        assertThat(bng.gateway.decline(ann).join().value().getReleasedList()).hasSize(1);
        assertPoolIsFull(bng);
    }

    private void assertPoolIsFull(Bng bng) {
        assertThat(bng.gateway.allocate(request("bob")).join()).hasFieldOrPropertyWithValue("reason", "POOL_EXHAUSTED");
    }

    private AllocateRequest request(String subscriber) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .build();
    }

    private List<Allocation> leasesOf(String subscriber) {
        return direct.lookupBySubscriber(subscriber, ReadAt.OWNER).join().getAllocationsList().stream()
                .filter(lease -> lease.getPoolId().equals(pool))
                .toList();
    }

    private final class Bng {
        final Wire wire = new Wire(nodes.grpcPort(bngs.size()));
        final NexusClient client = new NexusClient(List.of(wire.address()), Duration.ofSeconds(5));
        final Map<SessionLease, String> ended = new ConcurrentHashMap<>();
        final String id;
        SyncingGateway gateway;

        Bng(String name) {
            id = pool + name;
            bngs.add(this);
            start(List.of());
            sync();
        }

        void start(List<SessionLease> saved) {
            gateway = Gateway.synchronizing(client, id, saved, ended::put);
        }

        SessionLease dial(String subscriber) {
            return gateway.allocate(request(subscriber)).join().value();
        }

        void sync() {
            await("a successful round", () -> gateway.syncNow().join() instanceof Outcome.Success);
        }

        void close() {
            gateway.close();
            client.close();
            wire.close();
        }
    }
}
