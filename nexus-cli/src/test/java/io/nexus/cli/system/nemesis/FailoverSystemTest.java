package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * How long nothing is allocated after the owner was killed, and what callers notice of a rolling restart: figures, for a
 * machine that does nothing else. {@code mvn -Psystem -Dit.test=FailoverSystemTest -Dnexus.failover.kills=50 verify}.
 */
@EnabledIfSystemProperty(named = "nexus.failover.kills", matches = "\\d+", disabledReason = "figures, made by hand")
@Tag("release")
class FailoverSystemTest {
    private static final String POOL = "failover";
    private static final Duration READY = Duration.ofSeconds(90);
    private static final int CALLERS = 4;
    private static final long PAUSE_NANOS = 2_000_000;

    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicLong answered = new AtomicLong();
    private final Map<String, Long> failures = new ConcurrentHashMap<>();
    private final Workload.Pauses pauses = new Workload.Pauses();
    private final List<Thread> callers = new ArrayList<>();
    private LocalCluster cluster;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        cluster = new LocalCluster(3, dir, FreePorts.base(), Path.of(System.getProperty("nexus.launcher")), Map.of());
        cluster.start();
        cluster.awaitReady(READY, text -> {});
        try (NexusClient client = new NexusClient(cluster.servers(), Duration.ofSeconds(20))) {
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId(POOL).setCidr("10.64.0.0/10"))
                            .build())
                    .join();
        }
        for (int i = 0; i < CALLERS; i++) {
            int number = i;
            Thread caller = new Thread(() -> call(number), "caller-" + i);
            caller.setDaemon(true);
            callers.add(caller);
            caller.start();
        }
        runFor(3000);
    }

    @AfterEach
    void stop() throws InterruptedException {
        end();
        cluster.nodes().forEach(NodeProcess::kill);
    }

    @Test
    void ownerIsKilled() throws Exception {
        List<Long> gaps = new ArrayList<>();
        int kills = Integer.getInteger("nexus.failover.kills");
        for (int i = 0; i < kills; i++) {
            NodeProcess owner = owner();
            pauses.watch();
            owner.kill();
            pauses.mark();
            assertThat(Scene.await(READY, () -> pauses.firstMillis() > 0))
                    .as("allocation goes on")
                    .isTrue();
            gaps.add(pauses.longestMillis());
            System.out.printf("[failover] kill %d of %s: %d ms%n", i + 1, owner.name(), gaps.get(i));
            owner.start();
            cluster.awaitReady(owner, READY);
            runFor(1500);
        }
        Collections.sort(gaps);
        System.out.printf(
                "[failover] %d kills of the owner: time without an allocation p50 %d ms, p90 %d ms, worst %d ms%n",
                kills, gaps.get((kills - 1) / 2), gaps.get((kills - 1) * 9 / 10), gaps.get(kills - 1));
        assertThat(gaps.get(kills - 1)).as("the promise").isLessThanOrEqualTo(5000);
    }

    @Test
    void nodesRestartInTurn() throws Exception {
        failures.clear();
        answered.set(0);
        pauses.watch();
        for (NodeProcess node : cluster.nodes()) {
            assertThat(node.stop()).as("%s stops in time", node.name()).isTrue();
            node.start();
            cluster.awaitReady(node, READY);
            runFor(2000);
        }
        end();
        System.out.printf(
                "[failover] rolling restart: %d calls answered, failed %s, longest time without an allocation %d ms%n",
                answered.get(), failures, pauses.longestMillis());
        assertThat(failures).as("requests failed with the client library").isEmpty();
    }

    /** As a gateway does it: a new subscriber is given an address, looked up, and an old one renewed. */
    private void call(int number) {
        try (NexusClient client = new NexusClient(ClientSettings.of(cluster.servers(), Duration.ofSeconds(8)))) {
            for (int i = 0; !stopped.get(); i++) {
                String subscriber = "c" + number + "-" + i;
                long start = System.nanoTime();
                AllocateRequest request = AllocateRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(POOL)
                        .build();
                if (counted("allocate", () -> client.allocate(request).join())) {
                    pauses.acknowledged(start);
                }
                LookupRequest lookup = LookupRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(POOL)
                        .build();
                counted("lookup", () -> client.lookupBySubscriber(lookup).join());
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private boolean counted(String kind, Runnable call) {
        try {
            call.run();
            answered.incrementAndGet();
            return true;
        } catch (CompletionException e) {
            failures.merge(kind + ": " + e.getCause().getMessage(), 1L, Long::sum);
            return false;
        }
    }

    private NodeProcess owner() {
        try (NexusClient client = new NexusClient(cluster.servers(), Duration.ofSeconds(20))) {
            String id = client.getPool(POOL).join().getOwner();
            return cluster.nodes().stream()
                    .filter(node -> LocalCluster.status(node).getNodeId().equals(id))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void end() throws InterruptedException {
        stopped.set(true);
        for (Thread caller : callers) {
            caller.join();
        }
    }

    /** The callers go on for a while. */
    private static void runFor(long millis) {
        long until = System.nanoTime() + millis * 1_000_000;
        for (long left = millis * 1_000_000; left > 0; left = until - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
