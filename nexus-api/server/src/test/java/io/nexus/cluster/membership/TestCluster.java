package io.nexus.cluster.membership;

import static org.awaitility.Awaitility.await;

import io.nexus.cluster.raft.Connectivity;
import io.nexus.cluster.raft.TestNode;
import io.nexus.cluster.raft.election.LeaderBalancer;
import io.nexus.crdt.TestPorts;
import io.nexus.server.node.RaftTuning;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.storage.SegmentStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;

/** Nodes in one JVM, connected by loopback, with links that a test can cut. Ratis' fault table is static: one at a time. */
public final class TestCluster implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> RECEIVE = List.of(
            "RaftServerImpl.appendEntries",
            "RaftServerImpl.requestVote",
            "RaftServerImpl.installSnapshot",
            "RaftServerImpl.startLeaderElection");

    private final UUID id = UUID.fromString("11111111-2222-3333-4444-555555555555");
    private final Path directory;
    private final RaftTuning tuning;
    private final Map<String, String> overrides = new HashMap<>();
    private final Map<String, TestNode> nodes = new ConcurrentHashMap<>();
    private final Set<String> isolated = ConcurrentHashMap.newKeySet();
    private final Set<String> seemAlive = ConcurrentHashMap.newKeySet();
    private volatile Set<String> loading = Set.of();
    private volatile ClusterPlan plan;

    /**
     * @param replicas for each group from the meta group on, node names, preferred owner first
     */
    public TestCluster(Path directory, RaftTuning tuning, List<String> names, List<List<String>> replicaSets) {
        ExitUtils.disableSystemExit();
        this.directory = directory;
        this.tuning = tuning;
        overrides.put("raft.server.snapshot.trigger-when-stop.enabled", "false");
        List<NodeEntry> entries = new ArrayList<>();
        for (String name : names) {
            entries.add(entry(name));
        }
        plan = new ClusterPlan(
                1,
                id.toString(),
                entries,
                replicaSets.size() - 1,
                7,
                FeatureLevel.formatVersion(FeatureLevel.HIGHEST),
                150,
                replicaSets);
        entries.forEach(entry -> nodes.put(entry.nodeId(), new TestNode(this, entry)));
        RECEIVE.forEach(point -> CodeInjectionForTesting.put(point, (local, remote, args) -> {
            if (isCut(String.valueOf(local), String.valueOf(remote))) {
                throw new IllegalStateException("link is cut: " + remote + " -> " + local);
            }
            return false;
        }));
    }

    /** Owners stay where they are. */
    public static RaftTuning calm() {
        RaftTuning base = RaftTuning.DEFAULT;
        return new RaftTuning(
                base.batching(),
                base.forwarding(),
                base.routing(),
                base.expiry(),
                base.snapshots(),
                new LeaderBalancer.Limits(Duration.ofDays(1), Duration.ofDays(1), Duration.ofDays(1), 1));
    }

    /** Starts all nodes and founds all groups. */
    public TestCluster found() throws Exception {
        for (TestNode node : nodes.values()) {
            node.start();
        }
        for (int segment = 0; segment < plan.votersBySegment().size(); segment++) {
            foundGroup(segment);
        }
        return this;
    }

    public void foundGroup(int segment) throws Exception {
        List<NodeEntry> members = members(segment);
        for (NodeEntry member : members) {
            node(member.nodeId()).groups().createGroup(segment, 1, members).get(60, TimeUnit.SECONDS);
        }
    }

    public List<NodeEntry> members(int segment) {
        return plan.votersBySegment().get(segment).stream()
                .map(name -> node(name).entry())
                .toList();
    }

    public TestNode owner(int segment) {
        return await("an owner of segment " + segment)
                .atMost(PATIENCE)
                .until(() -> ownerNow(segment), owner -> owner != null);
    }

    private @Nullable TestNode ownerNow(int segment) {
        return nodes.values().stream()
                .filter(node -> node.isRunning() && !isolated.contains(node.id()) && node.leads(segment))
                .findFirst()
                .orElse(null);
    }

    /** Replaces the voters of each group in the plan; the first is the preferred leader. */
    public void prefer(List<List<String>> voters) {
        plan = new ClusterPlan(1, id.toString(), plan.nodes(), voters.size() - 1, 7, 1, 150, voters);
    }

    public List<TestNode> others(TestNode than) {
        return nodes.values().stream().filter(node -> node != than).toList();
    }

    public TestNode node(String name) {
        return nodes.get(name);
    }

    public List<TestNode> nodes() {
        return List.copyOf(nodes.values());
    }

    public TestNode add(String name) throws IOException {
        NodeEntry entry = entry(name);
        TestNode added = new TestNode(this, entry);
        nodes.put(name, added);
        List<NodeEntry> entries = new ArrayList<>(plan.nodes());
        entries.add(entry);
        plan = new ClusterPlan(
                plan.version() + 1, id.toString(), entries, plan.segmentCount(), 7, 1, 150, plan.votersBySegment());
        return added.start();
    }

    /** Neither Raft nor forwarding reaches the node any more, nor comes from it. */
    public void isolate(TestNode node) {
        isolated.add(node.id());
        nodes.values().forEach(TestNode::disconnect);
    }

    /** As after a cut: it answers the others' heartbeats again before Ratis reaches it. */
    public void pretendAlive(TestNode node) {
        seemAlive.add(node.id());
    }

    public void heal() {
        seemAlive.clear();
        isolated.clear();
    }

    /** Sets the nodes that count as still loading their segments. */
    public void setLoading(String... nodeIds) {
        loading = Set.of(nodeIds);
    }

    public boolean mayLead(String nodeId) {
        return !loading.contains(nodeId);
    }

    public Connectivity connectivity() {
        return Connectivity.INTACT;
    }

    public boolean isCut(String a, String b) {
        return !a.equals(b) && (isolated.contains(a) || isolated.contains(b));
    }

    public boolean isAlive(String nodeId) {
        TestNode node = nodes.get(nodeId);
        return node != null && node.isRunning() && (!isolated.contains(nodeId) || seemAlive.contains(nodeId));
    }

    /** What the feed does in a real node: all rows of a segment from whoever is far enough. */
    public void copy(TestNode to, int segment, long minIndex, SegmentStore target) throws IOException {
        for (TestNode from : nodes.values()) {
            if (from == to) {
                continue;
            }
            try (SegmentStore.StoreSnapshot snapshot = from.rows(segment).snapshot()) {
                if (snapshot != null && snapshot.position().index() >= minIndex) {
                    try (SegmentStore.Install install = target.install()) {
                        snapshot.scan(new byte[0], install::put);
                        install.finish(snapshot.position());
                        return;
                    }
                }
            }
        }
        throw new IOException("nobody is at " + minIndex);
    }

    public UUID id() {
        return id;
    }

    public Path directory() {
        return directory;
    }

    public RaftTuning tuning() {
        return tuning;
    }

    public Map<String, String> overrides() {
        return overrides;
    }

    public ClusterPlan plan() {
        return plan;
    }

    public long seed() {
        return 1;
    }

    @Override
    public void close() {
        RECEIVE.forEach(CodeInjectionForTesting::remove);
        CompletableFuture.allOf(nodes.values().stream()
                        .map(node -> CompletableFuture.runAsync(() -> close(node)))
                        .toArray(CompletableFuture[]::new))
                .join(); // they wait, most of the time
    }

    private static void close(TestNode node) {
        try {
            node.close();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private NodeEntry entry(String name) {
        return new NodeEntry(name, name, "127.0.0.1:" + TestPorts.single(), "127.0.0.1:" + TestPorts.single(), "", "");
    }
}
