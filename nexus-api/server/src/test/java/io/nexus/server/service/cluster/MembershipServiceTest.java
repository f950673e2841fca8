package io.nexus.server.service.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.nexus.cluster.error.Problems;
import io.nexus.cluster.error.StatusTable;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.SteadyCluster;
import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.Idempotency;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembershipServiceTest {
    @ParameterizedTest
    @CsvSource({"nexus-1, h:9002, h:9003", "other, g:9002, h:9003", "other, h:9002, g:9003"})
    void join_mayBeRetriedWhileARemovedNodeHasTheNameOrAnAddress(String name, String peerAddr, String raftAddr) {
        try (LocalCluster cluster = new LocalCluster()) {
            ClusterPlan one = LocalCluster.plan();
            NodeEntry first = one.nodes().get(0);
            NodeEntry dead = new NodeEntry("dead", "nexus-1", "g:9002", "g:9003", "g:9000", "g:9001");
            ClusterPlan both = new ClusterPlan(
                    2, one.clusterId(), List.of(first, dead), LocalCluster.SEGMENTS, 42, 1, 150, one.votersBySegment());
            MembershipService membership = new MembershipService(
                    new WithRemovedNode(
                            LocalCluster.NODE, both, ClusterChanges.NONE.with("dead", MembershipState.REMOVED)),
                    cluster.router,
                    ReplicationFactor.fixed(3),
                    () -> Instant.ofEpochMilli(cluster.clockMillis.get()),
                    first);
            NodeEntry successor = new NodeEntry("new", name, peerAddr, raftAddr, "h:9000", "h:9001");

            Throwable refusal = catchThrowable(() -> membership
                    .join(
                            successor,
                            "token",
                            ImmutableSettings.of(both),
                            3,
                            FeatureLevel.HIGHEST,
                            LocalCluster.deadline())
                    .join());

            assertThat(Problems.of(refusal).message()).contains("still removing node nexus-1");
            assertThat(StatusTable.row(Problems.of(refusal).reason()).retryable())
                    .isTrue();
        }
    }

    private record WithRemovedNode(String selfId, ClusterPlan plan, ClusterChanges changes) implements ClusterView {
        @Override
        public Liveness liveness(String nodeId) {
            return new Liveness(State.UP, 0);
        }

        @Override
        public long stalenessMillis(int segment) {
            return 0;
        }
    }

    /** The log has the node as JOINING, and the service's view shows it as ACTIVE. */
    @Test
    void leave_succeedsIfTheNodesStateHasJustChanged() {
        try (LocalCluster cluster = new LocalCluster()) {
            ClusterPlan one = LocalCluster.plan();
            NodeEntry first = one.nodes().get(0);
            NodeEntry second = new NodeEntry("second", "nexus-1", "g:9002", "g:9003", "g:9000", "g:9001");
            String token = cluster.membership
                    .createToken(60, Idempotency.NONE, LocalCluster.deadline())
                    .join()
                    .token();
            cluster.router
                    .submit(0, 2, new Command.AdmitNode(second, JoinTokens.hash(token)), LocalCluster.deadlineNanos())
                    .join();
            ClusterPlan both = new ClusterPlan(
                    2,
                    one.clusterId(),
                    List.of(first, second),
                    LocalCluster.SEGMENTS,
                    42,
                    1,
                    150,
                    one.votersBySegment());
            MembershipService membership = new MembershipService(
                    new SteadyCluster(LocalCluster.NODE, both),
                    cluster.router,
                    ReplicationFactor.fixed(3),
                    () -> Instant.ofEpochMilli(cluster.clockMillis.get()),
                    first);

            assertThat(membership
                            .leave("nexus-1", false, false, Idempotency.NONE, LocalCluster.deadline())
                            .join()
                            .state())
                    .isEqualTo(MembershipState.LEAVING);
        }
    }
}
