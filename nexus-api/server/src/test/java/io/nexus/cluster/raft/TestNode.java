package io.nexus.cluster.raft;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.nexus.cluster.membership.TestCluster;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.raft.group.RatisGroups;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.crdt.Position;
import io.nexus.server.node.RaftSubsystem;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.ratis.GroupHooks;
import io.nexus.statemachine.ratis.StoreStateMachine;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/** A node of a test's cluster: all of consensus on real Ratis, a store in the heap, toy engines. */
public final class TestNode implements Peers, AutoCloseable {
    private final TestCluster cluster;
    private final NodeEntry entry;
    private final InMemoryNodeStore store = new InMemoryNodeStore((key, value) -> OptionalLong.empty());
    private final Map<Integer, ToyEngine> engines = new ConcurrentHashMap<>();
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Set<Integer> installing = ConcurrentHashMap.newKeySet();
    private final List<String> fatal = new CopyOnWriteArrayList<>();
    private Meters meters = newMeters();
    private @Nullable RaftSubsystem consensus;
    private @Nullable Server server;

    public TestNode(TestCluster cluster, NodeEntry entry) {
        this.cluster = cluster;
        this.entry = entry;
    }

    public TestNode start() throws IOException {
        meters = newMeters();
        int port = Integer.parseInt(entry.raftAddr().substring(entry.raftAddr().indexOf(':') + 1));
        RaftSetup setup = new RaftSetup(
                entry.nodeId(),
                cluster.id(),
                cluster.directory().resolve(entry.nodeId()),
                "127.0.0.1",
                port,
                cluster.overrides(),
                segment -> 1,
                null,
                source -> null);
        RaftSubsystem.Dependencies with = new RaftSubsystem.Dependencies(
                new StateMachineFactory() {
                    @Override
                    public Machine create(int segment, int incarnation, GroupHooks hooks) {
                        return machine(segment, incarnation, hooks);
                    }

                    @Override
                    public NodeStore store() {
                        return store;
                    }
                },
                step -> {},
                this,
                cluster::plan,
                cluster::isAlive,
                cluster::mayLead,
                cluster::connectivity,
                node -> false,
                meters,
                this::fatal,
                TimestampSource.of(InstantSource.system()),
                new Random(cluster.seed()));
        consensus = new RaftSubsystem(setup, with, cluster.tuning());
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", peerPort()))
                .addService(consensus().forwardEndpoint())
                .addService(consensus().failoverEndpoint())
                .build()
                .start();
        consensus().start();
        return this;
    }

    private StateMachineFactory.Machine machine(int segment, int incarnation, GroupHooks hooks) {
        ToyEngine engine = new ToyEngine();
        engines.put(segment, engine);
        StateMachineFactory.Machine machine = StateMachineFactory.Machine.of(new StoreStateMachine(
                segment,
                store,
                Position.start(segment, 1, 42),
                incarnation,
                engine,
                hooks,
                (wanted, ofIncarnation, minIndex, anew, target) -> cluster.copy(this, wanted, minIndex, target),
                BatchCodec::decode));
        return new Pretending(machine, () -> installing.contains(segment));
    }

    /** The segment's rows seem to be on their way from elsewhere, or to have arrived. */
    void pretendInstalling(int segment, boolean now) {
        if (now) {
            installing.add(segment);
        } else {
            installing.remove(segment);
        }
    }

    private record Pretending(StateMachineFactory.Machine machine, BooleanSupplier pretended)
            implements StateMachineFactory.Machine {
        @Override
        public StateMachine ratis() {
            return machine.ratis();
        }

        @Override
        public boolean installing() {
            return pretended.getAsBoolean() || machine.installing();
        }

        @Override
        public boolean pulling() {
            return pretended.getAsBoolean() || machine.pulling();
        }

        @Override
        public List<Command> dueCommands(long nowMillis, int limit, ExpiryLimits limits) {
            return machine.dueCommands(nowMillis, limit, limits);
        }

        @Override
        public void flush() {
            machine.flush();
        }

        @Override
        public void prepareClose() {
            machine.prepareClose();
        }
    }

    public String id() {
        return entry.nodeId();
    }

    public NodeEntry entry() {
        return entry;
    }

    public RaftSubsystem consensus() {
        if (consensus == null) {
            throw new IllegalStateException(entry.nodeId() + " is not running");
        }
        return consensus;
    }

    public RatisGroups groups() {
        return consensus().groups();
    }

    public boolean isRunning() {
        return consensus != null;
    }

    public Meters meters() {
        return meters;
    }

    private void fatal(String what, Throwable cause) {
        fatal.add(what + " " + cause);
    }

    public List<String> fatal() {
        return fatal;
    }

    public ToyEngine engine(int segment) {
        return engines.get(segment);
    }

    public InMemoryNodeStore store() {
        return store;
    }

    public SegmentStore rows(int segment) {
        return store.segment(segment);
    }

    /** Command id to the how manieth it was. */
    public Map<Long, Long> seen(int segment) {
        Map<Long, Long> seen = new TreeMap<>();
        rows(segment)
                .scan(
                        new byte[] {ToyEngine.KIND},
                        (key, value) -> seen.put(
                                ToyEngine.id(key),
                                java.nio.ByteBuffer.wrap(value).getLong()));
        return seen;
    }

    /** Submits the commands with these ids, the last one included, and waits until all are decided. */
    public void decide(int segment, long first, long last) throws Exception {
        List<CompletableFuture<CommandResult>> answers = new ArrayList<>();
        for (long id = first; id <= last; id++) {
            answers.add(submit(segment, id, TestCluster.PATIENCE));
        }
        for (CompletableFuture<CommandResult> answer : answers) {
            answer.get(60, TimeUnit.SECONDS);
        }
    }

    public String scrape() {
        return PrometheusText.write(meters);
    }

    public boolean leads(int segment) {
        return consensus != null && groups().group(segment).leaderReady();
    }

    public CompletableFuture<CommandResult> submit(int segment, long commandId, Duration time) {
        return consensus()
                .router()
                .submit(segment, commandId, new Command.FindPool("p"), System.nanoTime() + time.toNanos());
    }

    /** Ends without a word, and forgets what was not flushed. */
    public void kill() throws Exception {
        close();
        store.crash();
    }

    @Override
    public void close() throws IOException {
        Server serving = server;
        if (serving != null) {
            serving.shutdownNow();
            try {
                serving.awaitTermination(10, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            server = null;
        }
        if (consensus != null) {
            consensus.close();
            consensus = null;
        }
        disconnect();
    }

    public void disconnect() {
        Map<String, ManagedChannel> open = new HashMap<>(channels);
        channels.clear();
        open.values().forEach(ManagedChannel::shutdownNow);
    }

    /** Refuses names that nobody documented. */
    private static Meters newMeters() {
        return new Meters(MetricNames.base().with(ConsensusMetrics.HELP));
    }

    private int peerPort() {
        return Integer.parseInt(entry.peerAddr().substring(entry.peerAddr().indexOf(':') + 1));
    }

    /* --------------- peers --------------- */

    @Override
    public String selfId() {
        return entry.nodeId();
    }

    @Override
    public List<NodeEntry> others() {
        return cluster.plan().nodes().stream()
                .filter(node -> !node.nodeId().equals(entry.nodeId()))
                .toList();
    }

    @Override
    public @Nullable Channel live(String nodeId) {
        if (cluster.isCut(entry.nodeId(), nodeId)) {
            return null;
        }
        return channels.computeIfAbsent(
                nodeId,
                id -> NettyChannelBuilder.forTarget(cluster.node(id).entry.peerAddr())
                        .usePlaintext()
                        .build());
    }

    @Override
    public @Nullable Channel bulk(String nodeId) {
        return live(nodeId);
    }
}
