package io.nexus.cluster.membership.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.HeartbeatTransport;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.peer.v1.DiskMark;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OldDisksTest {
    private static final ClusterPlan THREE = plan(List.of("a", "b", "me"));

    private final RolledBackPeers old = new RolledBackPeers();
    private final List<HeartbeatRequest> sent = new ArrayList<>();
    private final List<Runnable> later = new ArrayList<>();
    private final List<DataDirectoryException> refused = new ArrayList<>();

    @TempDir
    private Path dir;

    @Test
    void outnumber_restHasAMajority_theyMustStop() {
        old.record("a", true);
        assertThat(old.checkMajority(THREE)).isEmpty();
        assertThat(old.checkMajority(plan(List.of("a"), List.of("a", "b", "me"))))
                .isEmpty();
    }

    @Test
    void outnumber_restHasNone_thisNodeMust() {
        old.record("a", true);
        old.record("b", true);
        assertThat(old.checkMajority(THREE))
                .hasValueSatisfying(
                        refused -> assertThat(refused).hasMessageContaining("disks of name-a, name-b were"));
        assertThat(old.checkMajority(plan(List.of("a", "b", "c", "d", "me"), List.of("a", "b", "c"))))
                .as("one segment of a larger cluster is enough")
                .isPresent();
        old.record("b", false);
        assertThat(old.checkMajority(THREE)).as("b has its disk back").isEmpty();
    }

    /** Two of four are no majority: whoever decided with them has a good disk. */
    @Test
    void outnumber_half_mustStop() {
        old.record("a", true);
        old.record("b", true);
        assertThat(old.checkMajority(plan(List.of("a", "b", "c", "me")))).isEmpty();
    }

    /** One old disk must not end all others, though it is half of some groups. */
    @Test
    void outnumber_oneOfGroupsOfTwo_mustStop() {
        old.record("a", true);
        assertThat(old.checkMajority(plan(List.of("a", "b"), List.of("b", "me"), List.of("me", "a"))))
                .isEmpty();
    }

    /** It cannot have given any answer without this node. */
    @Test
    void outnumber_theOnlyOtherNode_mustStop() {
        old.record("a", true);
        assertThat(old.checkMajority(plan(List.of("a", "me")))).isEmpty();
    }

    /** The network comes up after this node did: the first heartbeats find what Hello could not. */
    @Test
    void heartbeats_ofMostWithOldDisks_stopThisNodeAndNotThem() {
        beat("a", "b");
        assertThat(sent).allMatch(HeartbeatRequest::getAsks);
        later.forEach(Runnable::run);
        assertThat(sent).as("nobody is told to stop").hasSize(2);
        assertThat(refused).isNotEmpty();
    }

    @Test
    void heartbeats_ofOneWithAnOldDisk_stopIt() {
        beat("a");
        later.forEach(Runnable::run);
        assertThat(sent).extracting(HeartbeatRequest::getAsks).containsExactly(true, false);
        assertThat(sent).allMatch(request -> request.getTold().getCount() == 9);
        assertThat(refused).isEmpty();
    }

    /** To nodes that do not know what they told. */
    private void beat(String... nodes) {
        DiskMarks marks = DiskMarks.open(dir.resolve("marks"), "me");
        HeartbeatTransport network = (node, request) -> {
            sent.add(request);
            return CompletableFuture.completedFuture(
                    HeartbeatReply.newBuilder().setForgot(true).build());
        };
        DiskMarkTransport wire = new DiskMarkTransport(network, marks, old, () -> THREE, later::add, refused::add);
        for (String node : nodes) {
            marks.recordPeerMark(
                    DiskMark.newBuilder().setNodeId(node).setRun(1).setCount(9).build());
            assertThat(wire.send(node, HeartbeatRequest.getDefaultInstance())).isCompletedExceptionally();
        }
    }

    /** The first group has all nodes. */
    @SafeVarargs
    @SuppressWarnings("varargs")
    private static ClusterPlan plan(List<String>... groups) {
        List<NodeEntry> nodes = Stream.of(groups)
                .flatMap(List::stream)
                .distinct()
                .map(id -> new NodeEntry(id, "name-" + id, "", "", "", ""))
                .toList();
        return new ClusterPlan(1, "c", nodes, groups.length - 1, 0, 1, 1, List.of(groups));
    }
}
