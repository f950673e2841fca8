package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.ReconcilerFixture;
import io.nexus.cluster.membership.TestPlans;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.address.AnnouncedAddresses;
import io.nexus.cluster.peer.v1.FoundReply;
import io.nexus.cluster.peer.v1.FoundRequest;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.ReplaceReply;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that was away while another one joined, took its replica in the meta group and leads it. */
final class PlanInquiryTest extends ReconcilerFixture {
    private final NodeEntry newcomer = TestPlans.entry("m9:9002");
    private final List<String> asked = new ArrayList<>();
    private ClusterPlan told;
    private TopologyPoller inquiry;

    @BeforeEach
    void returnWithTheOldPlan() {
        founded();
        hostAll(-1);
        List<NodeEntry> nodes = new ArrayList<>(founding.nodes());
        nodes.add(newcomer);
        List<List<String>> replicaSets = new ArrayList<>(founding.votersBySegment());
        replicaSets.set(
                0,
                replicaSets.get(0).stream()
                        .map(node -> node.equals(SELF) ? newcomer.nodeId() : node)
                        .toList());
        told = TestPlans.next(founding, nodes, replicaSets);
        watch.setPeers(List.of(founding.nodes().get(1).nodeId()));
        inquiry = new TopologyPoller(self, layout, watch, new Wire(), new AnnouncedAddresses());
    }

    @Test
    void look_metaGroupWithoutALeader_hearsThePlan_andThenRemovesWhatIsLeftOfIt() {
        inquiry.poll();
        wait(3);
        assertThat(asked).as("nobody answers").isEmpty();
        report(founding.nodes().get(1).nodeId(), Set.of(), Map.of());
        wait(2);
        assertThat(asked).as("there may be an election").isEmpty();
        wait(1);
        assertThat(asked).containsExactly(founding.nodes().get(1).peerAddr());
        assertThat(layout.current()).isEqualTo(told);

        watch.setPeers(List.of(newcomer.nodeId()));
        report(newcomer.nodeId(), Set.of(0), Map.of(0, new PeerReport.Leadership(6, false, Set.of())));
        keeper.reconcile();
        assertThat(done).containsExactly("remove 0");
    }

    @Test
    void look_metaGroupWithALeader_asksNobody() {
        report(founding.nodes().get(1).nodeId(), Set.of(), Map.of());
        groups.follows(
                0,
                5,
                founding.nodes().get(1).nodeId(),
                founding.votersBySegment().get(0));
        wait(9);
        groups.gone(0);
        wait(9);
        assertThat(asked).isEmpty();
    }

    private void wait(int seconds) {
        now += TimeUnit.SECONDS.toNanos(seconds);
        inquiry.poll();
    }

    private final class Wire implements BootstrapTransport {
        @Override
        public CompletableFuture<ReplaceReply> replace(String address, ReplaceRequest request) {
            asked.add(address);
            assertThat(request.getNode().getNodeId()).isEqualTo(SELF);
            return CompletableFuture.completedFuture(ReplaceReply.newBuilder()
                    .setAccepted(true)
                    .setPlan(TopologyMapper.toWire(told))
                    .build());
        }

        @Override
        public CompletableFuture<HelloReply> hello(String address, HelloRequest request) {
            throw new AssertionError("only the plan is asked for");
        }

        @Override
        public CompletableFuture<FoundReply> propose(String address, FoundRequest request) {
            throw new AssertionError("only the plan is asked for");
        }
    }
}
