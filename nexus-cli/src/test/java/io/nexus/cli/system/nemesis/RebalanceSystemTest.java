package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.FreePorts;
import io.nexus.cli.system.lab.Operator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * How long it takes until a fourth node has its share of a cluster with many allocations, and what callers notice of
 * it: figures, for a machine that does nothing else.
 * {@code mvn -Psystem -Dit.test=RebalanceSystemTest -Dnexus.rebalance.allocations=1000000 verify}.
 */
@EnabledIfSystemProperty(
        named = "nexus.rebalance.allocations",
        matches = "\\d+",
        disabledReason = "figures, made by hand")
@Tag("release")
class RebalanceSystemTest {
    private static final Duration READY = Duration.ofSeconds(90);
    private static final Duration BALANCED = Duration.ofMinutes(20);
    private static final Duration CALL = Duration.ofSeconds(30);
    private static final int ALLOCATIONS = Integer.getInteger("nexus.rebalance.allocations", 0);
    private static final int POOLS = 12;
    private static final int UNDER_WAY = 1000;
    private static final long PAUSE_NANOS = 5_000_000;

    private final AtomicBoolean stopped = new AtomicBoolean();
    private LocalCluster cluster;
    private NodeProcess newcomer;

    /** What one caller saw who asked for a new address again and again. */
    private record Noticed(int calls, int failed, long slowestMillis) {}

    @Test
    void fourthNode_getsItsShare(@TempDir Path dir) throws Exception {
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        int basePort = FreePorts.base();
        cluster = new LocalCluster(3, dir, basePort, launcher, Map.of("NEXUS_SEGMENTS", "12"));
        List<Integer> peers =
                IntStream.range(0, 4).map(i -> basePort + 10 * i + 2).boxed().toList();
        newcomer = new NodeProcess("n4", dir.resolve("n4"), basePort + 30, peers, launcher, Map.of());
        cluster.start();
        cluster.awaitReady(READY, text -> {});
        try (NexusClient client = new NexusClient(cluster.servers(), CALL)) {
            fill(client);
            CompletableFuture<Noticed> noticed = CompletableFuture.supplyAsync(() -> callAgainAndAgain(client));
            long start = System.nanoTime();
            join(launcher);
            long copied = await(
                    start,
                    status -> status.getNodesList().stream()
                            .anyMatch(node -> node.getName().equals("n4")
                                    && node.getStanding().equals("ACTIVE")));
            long balanced = await(start, status -> MembershipOperator.isSettled(status, 4));
            stopped.set(true);
            System.out.printf(
                    Locale.ROOT,
                    "[rebalance] %,d allocations, from 3 to 4 nodes: copied after %.1f s, its share of the replicas after"
                            + " %.1f s; meanwhile %s%n",
                    ALLOCATIONS,
                    copied / 1e9,
                    balanced / 1e9,
                    noticed.join());
            assertThat(noticed.join().failed())
                    .as("calls that failed meanwhile")
                    .isZero();
        }
        assertThat(cluster.awaitConvergence(READY)).as("the copies are equal").isTrue();
        long known = LocalCluster.status(newcomer).getSegmentsList().stream()
                .mapToLong(SegmentStatus::getAllocations)
                .sum();
        assertThat(known).as("allocations that the new node knows").isGreaterThanOrEqualTo(ALLOCATIONS);
    }

    @AfterEach
    void stop() {
        stopped.set(true);
        cluster.nodes().forEach(NodeProcess::kill);
        newcomer.kill();
    }

    private static void fill(NexusClient client) throws InterruptedException {
        for (int pool = 0; pool < POOLS; pool++) {
            client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId("p" + pool).setCidr("10." + 16 * pool + ".0.0/12"))
                            .build())
                    .join();
        }
        Semaphore free = new Semaphore(UNDER_WAY);
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        long start = System.nanoTime();
        for (int i = 0; i < ALLOCATIONS; i++) {
            free.acquire();
            CompletableFuture<?> unused = client.allocate(request(i, "full-" + i))
                    .whenComplete((given, failure) -> {
                        if (failure != null) {
                            failures.add(failure);
                        }
                        free.release();
                    });
        }
        free.acquire(UNDER_WAY);
        assertThat(failures).isEmpty();
        System.out.printf(
                Locale.ROOT, "[rebalance] %,d allocations in %.1f s%n", ALLOCATIONS, (System.nanoTime() - start) / 1e9);
    }

    private static AllocateRequest request(int number, String subscriber) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId("p" + number % POOLS)
                .build();
    }

    private void join(Path launcher) {
        Operator operator = new Operator(
                List.of(launcher.toString()),
                Map.of("NEXUS_DATA_DIR", newcomer.dir().resolve("data").toString()));
        String server = cluster.servers().get(0);
        operator.succeed("join", server, "--token", operator.token(server), "--prepare");
        newcomer.start();
    }

    /** Nanoseconds from the start until it was so. */
    private long await(long start, Predicate<StatusResponse> condition) {
        NodeProcess asked = cluster.nodes().get(0);
        boolean held = Scene.await(BALANCED, () -> holds(asked, condition));
        assertThat(held).as("the fourth node gets its share").isTrue();
        return System.nanoTime() - start;
    }

    private static boolean holds(NodeProcess node, Predicate<StatusResponse> condition) {
        try {
            return condition.test(LocalCluster.status(node));
        } catch (CompletionException e) {
            return false; // busy for a moment
        }
    }

    private Noticed callAgainAndAgain(NexusClient client) {
        int calls = 0;
        int failed = 0;
        long slowest = 0;
        while (!stopped.get()) {
            long start = System.nanoTime();
            try {
                client.allocate(request(calls, "late-" + calls)).join();
            } catch (CompletionException e) {
                failed++;
            }
            calls++;
            slowest = Math.max(slowest, System.nanoTime() - start);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return new Noticed(calls, failed, slowest / 1_000_000);
    }
}
