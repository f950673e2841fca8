package io.nexus.api.service.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.cluster.SteadyCluster;
import io.nexus.api.cluster.ring.ReplicationFactor;
import io.nexus.api.local.LocalCluster;
import io.nexus.api.service.Idempotency;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.NodeStanding;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipServiceTest {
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
                    2, one.clusterId(), List.of(first, second), LocalCluster.SEGMENTS, 42, 1, 150, one.seats());
            MembershipService membership = new MembershipService(
                    new SteadyCluster(LocalCluster.NODE, both),
                    cluster.router,
                    ReplicationFactor.fixed(3),
                    () -> Instant.ofEpochMilli(cluster.clockMillis.get()),
                    first);

            assertThat(membership
                            .leave("nexus-1", false, Idempotency.NONE, LocalCluster.deadline())
                            .join()
                            .state())
                    .isEqualTo(NodeStanding.LEAVING);
        }
    }
}
