package io.nexus.cluster.raft.routing;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.FakeLog;
import io.nexus.cluster.raft.LeaderHints;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.cluster.raft.batch.PauseGuard;
import io.nexus.cluster.raft.batch.SegmentBatcher;
import io.nexus.cluster.raft.batch.SegmentBatchers;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A node as far as routing goes: real batchers, streams and router on loopback, and groups whose logs are fakes. */
final class RoutingNode implements AutoCloseable, RaftGroupView, Peers {
    static final String CLUSTER = "c0ffee00-0000-0000-0000-000000000000";
    private static final LeaderCommandRouter.Limits ROUTING = new LeaderCommandRouter.Limits(
            100, 1_000, Duration.ofMillis(20), Duration.ofSeconds(1), Duration.ofMillis(700));
    private static final ForwardLinks.Limits FORWARDING = new ForwardLinks.Limits(
            64, 8, 1_000, Duration.ofMillis(500), Duration.ofSeconds(2), Duration.ofMillis(200));

    /** Beats only where a test says so. */
    /** Each command leaves at once, so that a test can hold one back. */
    private static final SegmentBatcher.Limits BATCHING =
            new SegmentBatcher.Limits(8_192, 512, 128 << 10, 2, 4, Duration.ofSeconds(3), 1, Duration.ZERO);

    private static final PauseGuard.Limits PAUSES =
            new PauseGuard.Limits(Duration.ofSeconds(2), Duration.ofSeconds(30));

    private final String id;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<Integer, String> owners = new ConcurrentHashMap<>();
    private final LeaderHints hints = new LeaderHints();
    private final ExecutorService forwarder = Executors.newSingleThreadExecutor();
    private final ScheduledExecutorService pulse = Executors.newScheduledThreadPool(1);
    private final Meters meters = new Meters();
    private final PauseGuard pauses;
    private final SegmentBatchers batchers;
    private final ForwardLinks links;
    private final LeaderCommandRouter router;
    private final Server server;
    private volatile Runnable beforeLeaderLookup = () -> {};

    RoutingNode(String id, List<String> replicaSets) {
        this(id, replicaSets, CLUSTER);
    }

    RoutingNode(String id, List<String> replicaSets, String clusterId) {
        this(id, replicaSets, clusterId, BATCHING);
    }

    RoutingNode(String id, List<String> replicaSets, String clusterId, SegmentBatcher.Limits batching) {
        this.id = id;
        ConsensusMetrics metrics = new ConsensusMetrics(meters);
        batchers = new SegmentBatchers(TimestampSource.of(InstantSource.system()), batching, metrics);
        pauses = new PauseGuard(PAUSES, metrics);
        links = new ForwardLinks(this, clusterId, forwarder, FORWARDING, metrics);
        List<String> others =
                replicaSets.stream().filter(replica -> !replica.equals(id)).toList();
        router = new LeaderCommandRouter(
                new LeaderCommandRouter.Routes(id, this, hints, segment -> others, batchers, links, pauses),
                new RoutingProblems(name -> name, segment -> null),
                metrics,
                ROUTING,
                new Random(1));
        router.clusterLevel(() -> FeatureLevel.HIGHEST);
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new ForwardEndpoint(clusterId, batchers, router, forwarder, pauses, metrics))
                .build();
    }

    RoutingNode start() {
        startWithoutTimer();
        pulse.scheduleWithFixedDelay(
                () -> {
                    router.sweep(System.nanoTime());
                    links.check(System.nanoTime());
                    batchers.tick(System.nanoTime());
                },
                10,
                10,
                TimeUnit.MILLISECONDS);
        return this;
    }

    static void connect(RoutingNode... nodes) {
        for (RoutingNode from : nodes) {
            for (RoutingNode to : nodes) {
                from.connect(to.id, to.server.getPort());
            }
        }
    }

    void connect(String nodeId, int port) {
        channels.put(
                nodeId,
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build());
    }

    void host(int segment, FakeLog log) {
        batchers.open(segment, log);
    }

    void beforeLeaderLookup(Runnable action) {
        beforeLeaderLookup = action;
    }

    /** Starts the server alone, for a test that calls {@link LeaderCommandRouter#sweep} itself. */
    void startWithoutTimer() {
        try {
            server.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void knowOwner(int segment, @Nullable String nodeId) {
        if (nodeId == null) {
            owners.remove(segment);
        } else {
            owners.put(segment, nodeId);
        }
    }

    CompletableFuture<CommandResult> submit(long commandId, Duration time) {
        return submit(1, commandId, time);
    }

    CompletableFuture<CommandResult> submit(int segment, long commandId, Duration time) {
        return router.submit(
                segment, commandId, new Command.FindPool("p" + commandId), System.nanoTime() + time.toNanos());
    }

    int queued(int segment) {
        return batchers.get(segment).queued();
    }

    void checkLinks(long nowNanos) {
        links.check(nowNanos);
    }

    LeaderCommandRouter router() {
        return router;
    }

    long counted(String name, String... labels) {
        return meters.counter(name, labels).getCount();
    }

    /** As if the process had stood still for a minute until now. */
    void standStill() {
        pauses.tick(System.nanoTime() - TimeUnit.MINUTES.toNanos(1));
        pauses.tick(System.nanoTime());
    }

    /** Records a pause that ended at this time, and that the process has been running since. */
    void resumedAt(long nanos) {
        pauses.tick(nanos - TimeUnit.MINUTES.toNanos(1));
        for (long tick = nanos;
                tick - System.nanoTime() < PAUSES.refusalPeriod().toNanos();
                tick += TimeUnit.SECONDS.toNanos(1)) {
            pauses.tick(tick);
        }
    }

    void stopServing() throws InterruptedException {
        server.shutdownNow();
        server.awaitTermination(10, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        pulse.shutdownNow();
        links.close();
        server.shutdownNow();
        batchers.close();
        router.close();
        forwarder.shutdown();
        channels.values().forEach(ManagedChannel::shutdownNow);
    }

    /* --------------- ports --------------- */

    @Override
    public GroupState group(int segment) {
        throw new AssertionError("routing asks who owns, not how a group is");
    }

    @Override
    public @Nullable String leader(int segment) {
        beforeLeaderLookup.run();
        String known = owners.get(segment);
        LeaderHints.Hint hint = hints.hint(segment);
        return known != null || hint == null ? known : hint.nodeId();
    }

    @Override
    public String selfId() {
        return id;
    }

    @Override
    public List<NodeEntry> others() {
        return List.of();
    }

    @Override
    public @Nullable Channel live(String nodeId) {
        return channels.get(nodeId);
    }

    @Override
    public @Nullable Channel bulk(String nodeId) {
        return channels.get(nodeId);
    }
}
