package io.nexus.cluster.membership.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.FakeStore;
import io.nexus.cluster.membership.TestPlans;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.bootstrap.TestTerms;
import io.nexus.cluster.membership.identity.BootstrapStage;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.ChangeNodeAddresses;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class AddressRecorderTest {
    private final String nodeId = UUID.randomUUID().toString();
    private final ClusterPlan level0 = TestPlans.plan(nodeId, "old:9002", 3);
    private final ClusterPlan level1 =
            level0.next(level0.nodes(), level0.votersBySegment()).withFeatureLevel(FeatureLevel.LEVEL_1);
    private final NodeEntry moved = TestTerms.addresses("new:9002").entry(nodeId);
    private final List<Command> submitted = new ArrayList<>();
    private TopologyTracker layout;
    private boolean acceptedByPeers = true;
    private long nanos;

    @Test
    void atLevel0_warns_andRecordsOnceTheLevelIsRaised() {
        AddressRecorder recorder = recorder(level0, moved);
        recorder.poll();
        assertThat(submitted).isEmpty();
        assertThat(recorder.warning().orElseThrow())
                .contains("grpc-old:9002 instead of grpc-new:9002", "nexus upgrade finalize");

        layout.adoptFromPeer(level1);
        recorder.poll();
        assertThat(submitted).containsExactly(new ChangeNodeAddresses(level1.version(), moved));
        assertThat(recorder.problem()).as("the node stays ready").isEmpty();
    }

    @Test
    void atLevel1_retriesEverySecond_andIsNotReadyUntilRecorded() {
        AddressRecorder recorder = recorder(level1, moved);
        recorder.poll();
        recorder.poll();
        assertThat(submitted).hasSize(1);
        assertThat(recorder.problem().orElseThrow()).contains("not recorded the change yet: no leader");
        pollASecondLater(recorder);
        assertThat(submitted).hasSize(2);

        layout.adoptFromPeer(TestPlans.replaced(level1, nodeId, moved));
        pollASecondLater(recorder);
        assertThat(submitted).hasSize(2);
        assertThat(recorder.problem()).isEmpty();
        assertThat(recorder.warning()).isEmpty();
    }

    @Test
    void whilePeersDialAnotherAddress_nothingIsProposed() {
        acceptedByPeers = false;
        recorder(level1, moved).poll();
        assertThat(submitted).isEmpty();
    }

    @Test
    void conflict_isReported_andNotProposed() {
        AddressRecorder recorder =
                recorder(level1, TestTerms.addresses("m1:9002").entry(nodeId));
        recorder.poll();
        assertThat(submitted).isEmpty();
        assertThat(recorder.problem().orElseThrow()).contains("m1:9002 belongs to node");
    }

    private void pollASecondLater(AddressRecorder recorder) {
        nanos += TimeUnit.SECONDS.toNanos(1);
        recorder.poll();
    }

    private AddressRecorder recorder(ClusterPlan plan, NodeEntry configured) {
        NodeIdentity identity = new NodeIdentity(
                StoredIdentity.blank(nodeId).with(BootstrapStage.FOUNDED, plan), stored -> {}, () -> {});
        layout = new TopologyTracker(identity, new FakeStore().segment(0), Runnable::run);
        CommandRouter leaderless = (segment, commandId, command, deadline) -> {
            submitted.add(command);
            return CompletableFuture.failedFuture(new IllegalStateException("no leader"));
        };
        return new AddressRecorder(configured, layout, leaderless, () -> acceptedByPeers, () -> nanos);
    }
}
