package io.nexus.api.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.server.local.LocalNodes;
import io.nexus.server.local.Wire;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes for all tests of a class, and for each test a gateway whose wires to them can be cut. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class WiredGateway {
    static final Duration TIMEOUT = Duration.ofSeconds(3);
    static final long TTL = 3_600;
    private static final int PATIENCE_SECONDS = 60;

    private final String pool;
    LocalNodes nodes;
    private int lives;

    /** Begins the names of this test's subscribers. */
    String life;

    List<Wire> wires;
    NexusClient client;
    Gateway gateway;

    /** @param pool whose gateway it is, or a group of pools */
    WiredGateway(String pool) {
        this.pool = pool;
    }

    abstract void createPools(NexusClient direct);

    @BeforeAll
    void startNodes(@TempDir Path dir) {
        nodes = new LocalNodes(3, dir);
        try (NexusClient direct = direct()) {
            createPools(direct);
        }
    }

    @AfterAll
    void stopNodes() {
        nodes.close();
        assertThat(nodes.fatalities()).isEmpty();
    }

    @BeforeEach
    void connect() {
        life = "life-" + lives++ + "-";
        wires = IntStream.range(0, 3)
                .mapToObj(node -> new Wire(nodes.grpcPort(node)))
                .toList();
        client = new NexusClient(
                ClientSettings.of(wires.stream().map(Wire::address).toList(), TIMEOUT)
                        .withoutLearningNodes());
        gateway = new Gateway(
                client, GatewaySettings.of(List.of(pool)).withQueueMax(5).withRetryEvery(Duration.ofMillis(200)));
        await("the cache is filled", gateway::isCurrent);
    }

    @AfterEach
    void disconnect() {
        gateway.close();
        client.close();
        wires.forEach(Wire::close);
    }

    /* --------------- steps --------------- */

    static void createPool(NexusClient direct, String id, String cidr) {
        direct.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder().setId(id).setCidr(cidr).setDefaultTtlSeconds(TTL))
                        .build())
                .join();
    }

    /** A client whose wires are not cut. */
    NexusClient direct() {
        return new NexusClient(ClientSettings.of(nodes.grpcAddresses(), Duration.ofSeconds(20)));
    }

    void allCut() {
        wires.forEach(Wire::cut);
    }

    Holder holder(String subscriber) {
        return Holder.of(subscriber, pool);
    }

    AllocateRequest allocate(String subscriber) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .build();
    }

    static ReleaseRequest release(Holder holder) {
        return ReleaseRequest.newBuilder()
                .setSubscriberId(holder.subscriber())
                .setPoolId(holder.pool())
                .build();
    }

    Allocation allocated(String subscriber) {
        return allocated(allocate(subscriber));
    }

    /** What is given at once. */
    Allocation allocated(AllocateRequest request) {
        Reply reply = reply(gateway.allocate(request));
        assertThat(reply).isInstanceOf(Reply.Done.class);
        return ((Reply.Done) reply).allocations().get(0);
    }

    static Reply reply(CompletableFuture<Reply> reply) {
        return reply.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    }

    /** What came of a call that had to wait for the cluster. */
    static List<Allocation> later(Reply reply) {
        Outcome<List<Allocation>> outcome = ((Reply.Queued) reply)
                .outcome()
                .orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .join();
        return outcome.value();
    }

    /** The subscriber's addresses, as those say who give them. */
    List<String> held(String subscriber) {
        try (NexusClient direct = direct()) {
            return direct.lookupBySubscriber(subscriber, ReadAt.OWNER).join().getAllocationsList().stream()
                    .map(Allocation::getIp)
                    .toList();
        }
    }

    static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).until(condition);
    }
}
