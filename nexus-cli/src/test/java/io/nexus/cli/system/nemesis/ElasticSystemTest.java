package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.SessionLease;
import io.nexus.api.client.gateway.SyncingGateway;
import io.nexus.api.client.watch.WatchFeed;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RingSegment;
import io.nexus.api.v1.StatusResponse;
import io.nexus.api.v1.WatchRequest;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.FreePorts;
import io.nexus.cli.system.lab.Operator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** One node grows to five, as an operator does it, while somebody allocates from each segment. */
@SuppressWarnings("try")
class ElasticSystemTest {
    private static final Duration READY = Duration.ofSeconds(90);
    private static final Duration SETTLED = Duration.ofMinutes(3);
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final long GAP_MILLIS = 2000;
    private static final int NODES = 5;
    private static final int POOLS = 15;

    private final Path launcher = Path.of(System.getProperty("nexus.launcher"));
    private final long began = System.nanoTime();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private NexusClient client;

    private void start(Path dir, String segments, Duration callTimeout) throws Exception {
        int basePort = FreePorts.base();
        List<Integer> alone = List.of(basePort + 2);
        for (int i = 0; i < NODES; i++) {
            String name = "n" + (i + 1);
            nodes.add(new NodeProcess(
                    name, dir.resolve(name), basePort + 10 * i, alone, launcher, Map.of("NEXUS_SEGMENTS", segments)));
        }
        nodes.get(0).start();
        new LocalCluster(nodes).awaitReady(nodes.get(0), READY);
        client = new NexusClient(ClientSettings.of(List.of(nodes.get(0).grpcAddress()), callTimeout));
    }

    @AfterEach
    void stop() {
        nodes.forEach(NodeProcess::kill);
        client.close();
    }

    @Test
    void ringGrowsToFiveSegments_althoughTheMetaLeaderDies_andEachNodeLeadsThreePools(@TempDir Path dir)
            throws Exception {
        start(dir, "auto", READY);
        WatchedLeases watched = new WatchedLeases();
        Queue<String> orders = new ConcurrentLinkedQueue<>();
        Map<String, String> holders = new HashMap<>();
        try (WatchFeed watch = client.watch(
                        WatchRequest.newBuilder()
                                .addPrefixes("/nexus/allocations/by-pool")
                                .build(),
                        watched);
                SyncingGateway bng =
                        Gateway.synchronizing(client, "bng", List.of(), (lease, why) -> orders.add(lease + " " + why));
                SegmentLoad load = new SegmentLoad(client, 15)) {
            logIn(bng, "elastic-0", holders);
            nodes.subList(1, 3).forEach(this::join);
            awaitSettled(nodes.get(0), 3, load);
            nodes.subList(3, NODES).forEach(this::join);
            NodeProcess killed = killMetaLeaderWhileItAddsASegment();
            logIn(bng, "elastic-1", holders);
            killed.start();
            await().atMost(SETTLED).until(() -> client.hashring().join().getSegmentCount() == NODES);

            for (int pool = 3; pool < POOLS; pool++) {
                PoolSpec.Builder spec =
                        PoolSpec.newBuilder().setId("later-" + pool).setCidr("10." + pool + ".0.0/24");
                client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build())
                        .join();
                logIn(bng, spec.getId(), holders);
            }
            await().atMost(SETTLED)
                    .untilAsserted(() -> assertThat(poolsByLeader().values()).containsExactly(3, 3, 3, 3, 3));
            say("each node leads three pools");

            load.close();
            assertThat(load.failures()).isEmpty();
            assertThat(load.holders())
                    .isNotEmpty()
                    .doesNotContainKeys(holders.keySet().toArray(String[]::new));
            holders.putAll(load.holders());
            assertThat(bng.syncNow().join()).isInstanceOf(Outcome.Success.class);
            assertThat(orders).as("orders to end a session").isEmpty();
            await().atMost(READY)
                    .untilAsserted(() -> assertThat(watched.holders()).isEqualTo(holders));
        }
        assertThat(new LocalCluster(nodes).awaitConvergence(READY))
                .as("the copies are equal")
                .isTrue();
    }

    private static void logIn(SyncingGateway bng, String pool, Map<String, String> holders) {
        String subscriber = "session-in-" + pool;
        Outcome<SessionLease> login = bng.allocate(AllocateRequest.newBuilder()
                        .setPoolId(pool)
                        .setSubscriberId(subscriber)
                        .build())
                .join();
        assertThat(login).isInstanceOf(Outcome.Success.class);
        assertThat(holders.put(login.value().allocation().getIp(), subscriber)).isNull();
    }

    /** The status is polled so often that the new Raft group is normally still in its first election. */
    private NodeProcess killMetaLeaderWhileItAddsASegment() {
        StatusResponse status = await().atMost(SETTLED)
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> client.status().join(),
                        now -> now.getSegmentsCount() > 4
                                && !now.getSegments(0).getOwner().isEmpty());
        NodeProcess leader = status.getNodesList().stream()
                .filter(node -> node.getNodeId().equals(status.getSegments(0).getOwner()))
                .map(node -> new LocalCluster(nodes).node(node.getName()))
                .findFirst()
                .orElseThrow();
        leader.kill();
        say("killed " + leader.name() + "; the leader of segment 4 was '"
                + status.getSegments(4).getOwner() + "'");
        return leader;
    }

    private Map<String, Integer> poolsByLeader() {
        return client.hashring().join().getSegmentsList().stream()
                .filter(segment -> !segment.getOwner().isEmpty())
                .collect(Collectors.toMap(RingSegment::getOwner, RingSegment::getPoolsCount, Integer::sum));
    }

    /**
     * Also shrinks to three nodes, and measures for how long a segment gives nothing when its replicas move. It needs a machine that does
     * nothing else: {@code mvn -Psystem -Dit.test=ElasticSystemTest -Dnexus.elastic.rate=100 verify}.
     */
    @Test
    @EnabledIfSystemProperty(named = "nexus.elastic.rate", matches = "\\d+", disabledReason = "figures, made by hand")
    @Tag("release")
    void oneToFiveToThree(@TempDir Path dir) throws Exception {
        start(dir, "12", CALL);
        try (SegmentLoad load = new SegmentLoad(client, Integer.getInteger("nexus.elastic.rate"))) {
            IntStream.of(2, 3, 4, 5).forEach(size -> {
                join(nodes.get(size - 1));
                awaitSettled(nodes.get(0), size, load);
            });
            leave(nodes.get(0)); // the oldest one, which founded the cluster
            awaitSettled(nodes.get(1), 4, load);
            leave(nodes.get(3));
            awaitSettled(nodes.get(1), 3, load);
            load.close();
            System.out.printf(
                    Locale.ROOT,
                    "[elastic] %,d allocations, failed %s, sent again %d, longest time without one %d ms, of each"
                            + " segment %s%n",
                    load.answered(),
                    load.failures(),
                    client.stats().calls().retries(),
                    load.longestMillis(),
                    load.longestMillisOfEach());
            assertThat(load.failures()).as("calls that failed").isEmpty();
            assertThat(load.longestMillis())
                    .as("milliseconds in which a segment gave nothing")
                    .isLessThan(GAP_MILLIS);
        }
        LocalCluster left = new LocalCluster(List.of(nodes.get(1), nodes.get(2), nodes.get(4)));
        assertThat(left.awaitConvergence(READY)).as("the copies are equal").isTrue();
        operator(nodes.get(1)).succeed("verify", "-s", nodes.get(1).grpcAddress());
    }

    private void join(NodeProcess newcomer) {
        String server = nodes.get(0).grpcAddress();
        Operator operator = operator(newcomer);
        operator.succeed("join", server, "--token", Operator.inThisJvm(Map.of()).token(server), "--prepare");
        newcomer.start();
        say(newcomer.name() + " joins");
    }

    private void leave(NodeProcess node) {
        say(node.name() + " leaves");
        operator(node).succeed("leave", node.name(), "-s", nodes.get(1).grpcAddress());
        say(node.name() + " has left");
        assertThat(node.stop()).as("%s stops in time", node.name()).isTrue();
    }

    private Operator operator(NodeProcess node) {
        return new Operator(
                List.of(launcher.toString()),
                Map.of("NEXUS_DATA_DIR", node.dir().resolve("data").toString()));
    }

    private void awaitSettled(NodeProcess asked, int size, SegmentLoad load) {
        boolean settled = Scene.await(SETTLED, () -> {
            try {
                return MembershipOperator.isSettled(LocalCluster.status(asked), size);
            } catch (CompletionException e) {
                return false; // busy for a moment
            }
        });
        assertThat(settled).as("%d nodes have their replicas", size).isTrue();
        say(size + " nodes have their replicas; longest time without an allocation of a segment so far "
                + load.longestMillis() + " ms");
    }

    private void say(String text) {
        System.out.printf(Locale.ROOT, "[elastic] %.1f s: %s%n", (System.nanoTime() - began) / 1e9, text);
    }
}
