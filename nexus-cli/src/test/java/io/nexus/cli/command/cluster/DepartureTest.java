package io.nexus.cli.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cluster.membership.placement.ReplicaReconciler;
import org.junit.jupiter.api.Test;

class DepartureTest {
    @Test
    void aNodeHasLeftIfItIsUnlistedOrReportsItsOwnRemoval() {
        StatusResponse member = StatusResponse.newBuilder()
                .setNodeId("a")
                .addNodes(NodeStatus.newBuilder().setNodeId("a"))
                .addNodes(NodeStatus.newBuilder().setNodeId("b"))
                .build();
        StatusResponse refused = member.toBuilder()
                .addNotReadyBecause(ReplicaReconciler.NO_LONGER_A_MEMBER + " (evidence)")
                .build();

        assertThat(MembershipWait.hasLeft(member, "a")).isFalse();
        assertThat(MembershipWait.hasLeft(member, "c")).isTrue();
        assertThat(MembershipWait.hasLeft(refused, "a")).isTrue();
        assertThat(MembershipWait.hasLeft(refused, "b")).isFalse();
    }
}
