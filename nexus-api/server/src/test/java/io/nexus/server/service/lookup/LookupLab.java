package io.nexus.server.service.lookup;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.heartbeat.TermReports;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.metrics.RecentClaimDecisions;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Step;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.server.service.read.LeaderReadEndpoint;
import io.nexus.server.service.read.LookupThreads;
import io.nexus.server.service.read.PositionWaiters;
import io.nexus.server.service.read.ReadSources;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes and two segments, with the owners' reads over real gRPC. Who owns what, who still can prove it and how
 * stale a copy is, is for the test to say; steps travel when the test copies them.
 */
public final class LookupLab {
    static final int SEGMENTS = 2;
    static final String CLUSTER = "0b0c5a4e-98a4-4b35-9b3b-000000000001";

    final Map<String, Node> nodes = new TreeMap<>();
    public final Map<Integer, String> owners = new ConcurrentHashMap<>();
    public final Set<String> cannotProve = ConcurrentHashMap.newKeySet();
    public volatile long stalenessMillis = 5;
    /** The Raft configuration of every segment. While it is empty, a leader never counts the node that asks it. */
    volatile List<String> voters = List.of();

    /** The staleness of the segments for which it differs from {@link #stalenessMillis}. */
    final Map<Integer, Long> stalenessBySegment = new ConcurrentHashMap<>();

    /** The segments whose leaders a read does not wait for. */
    final Set<Integer> inLongOutage = ConcurrentHashMap.newKeySet();

    LookupLab() {
        for (String id : List.of("a", "b", "c")) {
            nodes.put(id, new Node(id));
        }
        owners.put(1, "a");
        owners.put(2, "b");
    }

    Node node(String id) {
        return java.util.Objects.requireNonNull(nodes.get(id));
    }

    public final class Node implements RaftGroupView, ClusterView, Peers {
        final String id;
        public final InMemoryNodeStore store = new InMemoryNodeStore(new NexusIndexRule());
        public final StorePoolDirectory directory = new StorePoolDirectory(store, SEGMENTS);
        final PositionWaiters waiters = new PositionWaiters(store, SEGMENTS);
        final FeedListener listener = FeedListener.all(List.of(directory, waiters));
        public final LookupThreads threads = new LookupThreads(2);
        public final LocalLookups lookups;
        /** What this node believes, where it is not what is so. */
        final Map<Integer, String> believes = new ConcurrentHashMap<>();

        private final Server server;
        private final int port;
        private final List<ManagedChannel> channels = new ArrayList<>();
        public final Set<Integer> suspect = ConcurrentHashMap.newKeySet();
        volatile int asked;
        volatile long term = 1;
        /** Happens while this node proves that it is the owner. */
        volatile Runnable meanwhile = () -> {};

        volatile String cluster = CLUSTER;

        Node(String id) {
            this.id = id;
            // Nothing writes this file, because the nodes of this lab never advance their marks.
            DiskMarks marks = DiskMarks.open(Path.of("target", "no-marks"), id);
            ReadSources sources = new ReadSources(
                    store,
                    directory,
                    waiters,
                    this,
                    this,
                    this::confirm,
                    new TermReports(id, this, marks),
                    this,
                    segment -> !suspect.contains(segment),
                    segment -> inLongOutage.contains(segment) ? 0 : Long.MAX_VALUE);
            lookups = new LocalLookups(sources, threads, new RecentClaimDecisions());
            LeaderReadEndpoint endpoint = new LeaderReadEndpoint(sources, () -> {}, threads);
            try {
                server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(endpoint)
                        .build()
                        .start();
                port = server.getPort();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }

        public void copy(Step step) {
            store.segment(step.stream()).commitStep(step);
            listener.onStep(step);
        }

        public void kill() {
            server.shutdownNow();
        }

        private CompletableFuture<Boolean> confirm(int segment) {
            asked++;
            meanwhile.run();
            return CompletableFuture.completedFuture(id.equals(owners.get(segment)) && !cannotProve.contains(id));
        }

        @Override
        public GroupState group(int segment) {
            boolean leads = id.equals(owners.get(segment));
            boolean hosted = leads || id.equals("b");
            @Nullable String leader = owners.get(segment);
            return new GroupState(segment, hosted, leads, term, leader, voters, Condition.LIVE);
        }

        @Override
        public @Nullable String leader(int segment) {
            return believes.getOrDefault(segment, owners.get(segment));
        }

        @Override
        public String selfId() {
            return id;
        }

        @Override
        public ClusterPlan plan() {
            return new ClusterPlan(
                    1, cluster, List.of(), SEGMENTS, 0, 1, 150, List.of(List.of(), List.of(), List.of()));
        }

        @Override
        public Liveness liveness(String nodeId) {
            return new Liveness(State.UP, 0);
        }

        @Override
        public long stalenessMillis(int segment) {
            return suspect.contains(segment) ? -1 : stalenessBySegment.getOrDefault(segment, stalenessMillis);
        }

        @Override
        public List<NodeEntry> others() {
            return List.of();
        }

        @Override
        public @Nullable Channel live(String nodeId) {
            Node other = nodes.get(nodeId);
            if (other == null) {
                return null;
            }
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", other.port)
                    .usePlaintext()
                    .build();
            synchronized (channels) {
                channels.add(channel);
            }
            return channel;
        }

        @Override
        public @Nullable Channel bulk(String nodeId) {
            return live(nodeId);
        }
    }

    void close() throws InterruptedException {
        for (Node node : nodes.values()) {
            node.channels.forEach(ManagedChannel::shutdownNow);
            node.server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
            node.threads.close();
        }
    }
}
