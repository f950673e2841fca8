package io.nexus.cluster.membership.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.membership.ClusterThreads;
import io.nexus.cluster.membership.FakeStore;
import io.nexus.cluster.membership.HeartbeatTransport;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.bootstrap.BootstrapConfig;
import io.nexus.cluster.membership.bootstrap.BootstrapService;
import io.nexus.cluster.membership.bootstrap.FoundingNode;
import io.nexus.cluster.membership.bootstrap.InitialTopology;
import io.nexus.cluster.membership.bootstrap.PeerServer;
import io.nexus.cluster.membership.bootstrap.TestTerms;
import io.nexus.cluster.membership.identity.BootstrapStage;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.membership.identity.NodeAddresses;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The address change protocol between real peer ports, without Raft. Node 0 of a three-node cluster moves. */
final class AddressChangeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path root;

    private final Deque<String> freeAddresses = new ArrayDeque<>(FoundingNode.freeAddresses(7));
    private final List<NodeEntry> recorded = new ArrayList<>();
    private final List<Node> running = new ArrayList<>();
    private ClusterPlan plan;

    @BeforeEach
    void drawPlan() {
        for (int i = 0; i < 3; i++) {
            recorded.add(
                    addresses(i, freeAddresses.pop()).entry(UUID.randomUUID().toString()));
        }
        PeerAddresses peers =
                PeerAddresses.of(recorded.stream().map(NodeEntry::peerAddr).toList(), address(0));
        plan = InitialTopology.create(
                        TestTerms.of(peers), recorded, UUID.randomUUID().toString())
                .withFeatureLevel(FeatureLevel.LEVEL_1);
    }

    @AfterEach
    void stopNodes() {
        List.copyOf(running).forEach(Node::stop);
    }

    @Test
    void movedNode_startsOnlyWhenBothPeersHaveAccepted() throws IOException {
        Node first = startUnmoved(1);
        Node moved = start(0, "moved", freeAddresses.pop());
        moved.awaitReason("no reply from n2");
        assertThat(moved.entrance.committed()).isNotDone();
        assertThat(first.dials(0))
                .as("nothing is announced before enough peers reply")
                .isEqualTo(recorded.get(0));

        Node second = startUnmoved(2);
        moved.awaitStart();
        assertThat(List.of(first.dials(0), second.dials(0))).containsOnly(moved.self);
    }

    @Test
    void confirmationFile_waivesTheMajority_once() throws IOException {
        Node peer = startUnmoved(1);
        Node moved = start(0, "moved", freeAddresses.pop());
        Path confirmation = root.resolve("moved/confirm-address-change");
        moved.awaitReason(confirmation.toString());

        Files.createFile(confirmation);
        moved.awaitStart();
        assertThat(peer.dials(0)).isEqualTo(moved.self);
        assertThat(confirmation).doesNotExist();
    }

    @Test
    void allNodesMove_andFindEachOtherThroughClusterPeers() throws IOException {
        List<String> peers = List.of(freeAddresses.pop(), freeAddresses.pop(), freeAddresses.pop());
        for (int i = 0; i < 3; i++) {
            new Node(i, "n" + i, peers.get(i), peers.get(i), peers).entrance.start();
        }
        running.forEach(Node::awaitStart);
        assertThat(running.get(0).dials(1).peerAddr()).isEqualTo(peers.get(1));
        assertThat(running.get(1).dials(2).peerAddr()).isEqualTo(peers.get(2));
        assertThat(running.get(2).dials(0).peerAddr()).isEqualTo(peers.get(0));
    }

    @Test
    void copyOfARunningNode_isRefused_evenWithConfirmation() throws IOException {
        startUnmoved(0);
        Node peer = startUnmoved(1);
        Files.createFile(Files.createDirectories(root.resolve("copy")).resolve("confirm-address-change"));

        start(0, "copy", freeAddresses.pop()).awaitRefusal("already running at " + address(0));
        assertThat(peer.dials(0)).isEqualTo(recorded.get(0));
    }

    @Test
    void outdatedCopy_isRefused_whileTheOriginalIsUnreachable() throws IOException {
        Node original = startUnmoved(0);
        original.marks.advance(List.of());
        Files.copy(
                root.resolve("n0/marks"),
                Files.createDirectories(root.resolve("copy")).resolve("marks"));
        original.marks.advance(List.of());
        original.stop();
        Node uninformed = startUnmoved(1);
        startUnmoved(2).marks.recordPeerMark(original.marks.last());

        start(0, "copy", freeAddresses.pop()).awaitRefusal("node n2 has seen this node run on a newer one");
        assertThat(uninformed.dials(0)).isEqualTo(recorded.get(0));
    }

    @Test
    void twoCopies_announcingAtOnce_areNotBothAcceptedByAPeer() throws IOException {
        Node peer = startUnmoved(1);
        List<Node> copies = new ArrayList<>();
        for (String directory : List.of("left", "right")) {
            String address = freeAddresses.pop();
            Node copy = new Node(0, directory, address, address, List.of());
            copy.marks.advance(List.of());
            copies.add(copy);
        }
        var replies = copies.stream()
                .map(copy -> copy.entrance.addressClient().announce(address(1)))
                .toList();

        int winner = replies.get(0).join().getRefusal().isEmpty() ? 0 : 1;
        assertThat(replies.get(winner).join().getRefusal()).isEmpty();
        assertThat(copies.get(1 - winner)
                        .marks
                        .lacks(replies.get(1 - winner).join().getTold()))
                .isTrue();
        assertThat(peer.dials(0)).isEqualTo(copies.get(winner).self);
    }

    @Test
    void addressThatPeersCannotReach_isNotAccepted() throws IOException {
        Node peer = startUnmoved(1);
        startUnmoved(2);
        String advertised = freeAddresses.pop();
        Node moved = new Node(0, "moved", freeAddresses.pop(), advertised, List.of());
        moved.entrance.start();

        moved.awaitReason("it cannot reach " + advertised);
        assertThat(peer.dials(0)).isEqualTo(recorded.get(0));
    }

    @Test
    void peerThatMissedTheMove_learnsItAfterAHeartbeat() throws IOException {
        Files.createFile(Files.createDirectories(root.resolve("moved")).resolve("confirm-address-change"));
        Node moved = start(0, "moved", freeAddresses.pop());
        moved.awaitStart();
        Node late = startUnmoved(1);
        AddressAnnouncer announcer = moved.announcerTowards(late);

        await().atMost(TIMEOUT).until(() -> {
            announcer
                    .send(late.self.nodeId(), HeartbeatRequest.getDefaultInstance())
                    .join();
            return announcer.isAccepted();
        });
        assertThat(late.dials(0)).isEqualTo(moved.self);
        assertThat(moved.entrance.mustStop()).isNotDone();
    }

    @Test
    void original_startedAfterItsCopyWasAccepted_stopsAtItsFirstHeartbeat() throws IOException {
        Node peer = startUnmoved(1);
        startUnmoved(2);
        Node copy = start(0, "copy", freeAddresses.pop());
        copy.awaitStart();
        Node original = startUnmoved(0);
        original.marks.advance(List.of());
        AddressAnnouncer announcer = original.announcerTowards(peer);

        announcer
                .send(peer.self.nodeId(), HeartbeatRequest.getDefaultInstance())
                .join();
        assertThat(original.entrance.mustStop())
                .succeedsWithin(TIMEOUT)
                .asString()
                .contains("outdated copy");
        assertThat(announcer.isAccepted()).isFalse();
        assertThat(peer.dials(0)).isEqualTo(copy.self);
    }

    @Test
    void channels_followAnAnnouncement_untilThePlanChangesTheEntry() throws IOException {
        Node peer = startUnmoved(1);
        NodeEntry announced =
                addresses(0, freeAddresses.pop()).entry(recorded.get(0).nodeId());
        var before = peer.channels.live(announced.nodeId());
        peer.entrance.announced().accept(recorded.get(0), announced);
        assertThat(peer.channels.live(announced.nodeId())).isNotSameAs(before);

        ClusterPlan unrelated = plan.next(plan.nodes(), plan.votersBySegment());
        peer.layout.adoptFromPeer(unrelated);
        assertThat(peer.dials(0)).isEqualTo(announced);

        ClusterPlan moved =
                unrelated.next(List.of(announced, recorded.get(1), recorded.get(2)), plan.votersBySegment());
        peer.layout.adoptFromPeer(moved);
        peer.layout.adoptFromPeer(moved.next(recorded, plan.votersBySegment()));
        assertThat(peer.dials(0)).as("after a move back").isEqualTo(recorded.get(0));
    }

    private String address(int node) {
        return recorded.get(node).peerAddr();
    }

    private static NodeAddresses addresses(int node, String peerAddress) {
        return new NodeAddresses("n" + node, peerAddress, "raft-" + peerAddress, "grpc:1", "http:1");
    }

    private Node startUnmoved(int node) throws IOException {
        Node started = start(node, "n" + node, address(node));
        started.awaitStart();
        return started;
    }

    private Node start(int node, String directory, String address) throws IOException {
        Node started = new Node(node, directory, address, address, List.of());
        started.entrance.start();
        return started;
    }

    /** The parts of a node's process that take part in an address change. */
    private final class Node {
        final NodeEntry self;
        final DiskMarks marks;
        final BootstrapService entrance;
        final TopologyTracker layout;
        final PeerChannels channels;
        private final ClusterThreads threads = new ClusterThreads();
        private final PeerServer server;

        Node(int node, String directory, String listen, String advertised, List<String> peers) throws IOException {
            NodeAddresses addresses = addresses(node, advertised);
            self = addresses.entry(recorded.get(node).nodeId());
            NodeIdentity identity = new NodeIdentity(
                    StoredIdentity.blank(self.nodeId()).with(BootstrapStage.FOUNDED, plan), stored -> {}, () -> {});
            marks = DiskMarks.open(
                    Files.createDirectories(root.resolve(directory)).resolve("marks"), self.nodeId());
            BootstrapConfig terms = new BootstrapConfig(
                    addresses, PeerAddresses.of(peers, advertised), TestTerms.SETTINGS, 3, "nexus", false, true, false);
            entrance = new BootstrapService(identity, terms, threads, marks, null, Duration.ofMillis(50));
            layout = new TopologyTracker(identity, new FakeStore().segment(0), Runnable::run);
            channels = new PeerChannels(self.nodeId(), layout, null);
            channels.overrideWith(entrance.announced());
            int port = Integer.parseInt(listen.substring(listen.lastIndexOf(':') + 1));
            server = new PeerServer(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                    identity,
                    List.of(entrance.service(), entrance.addressService()),
                    ForkJoinPool.commonPool(),
                    null,
                    null);
            server.start();
            running.add(this);
        }

        NodeEntry dials(int node) {
            return channels.others().stream()
                    .filter(other -> other.nodeId().equals(recorded.get(node).nodeId()))
                    .findFirst()
                    .orElseThrow();
        }

        /** An announcer of node 0 whose heartbeats the peer answers. */
        AddressAnnouncer announcerTowards(Node peer) {
            HeartbeatTransport wire = (nodeId, request) -> CompletableFuture.completedFuture(HeartbeatReply.newBuilder()
                    .setNodeId(nodeId)
                    .setSender(TopologyMapper.toWire(peer.dials(0)))
                    .build());
            return new AddressAnnouncer(wire, entrance.addressClient(), channels, entrance::demandStop);
        }

        void awaitStart() {
            assertThat(entrance.committed()).succeedsWithin(TIMEOUT);
        }

        void awaitReason(String text) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(entrance.reasons()).anyMatch(reason -> reason.contains(text)));
        }

        void awaitRefusal(String text) {
            await().atMost(TIMEOUT).until(entrance.committed()::isDone);
            assertThatThrownBy(entrance.committed()::join)
                    .hasCauseInstanceOf(DataDirectoryException.class)
                    .hasMessageContaining(text);
        }

        void stop() {
            running.remove(this);
            entrance.close();
            channels.close();
            server.abort();
            threads.close();
        }
    }
}
