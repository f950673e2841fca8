package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.command.cluster.MembershipWait;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeWaitTest {
    private static StatusResponse status(int nodes, SegmentStatus... segments) {
        StatusResponse.Builder status = StatusResponse.newBuilder().addAllSegments(List.of(segments));
        for (int i = 1; i <= nodes; i++) {
            String id = "id-" + i;
            long led = List.of(segments).stream()
                    .filter(segment -> segment.getOwner().equals(id))
                    .count();
            status.addNodes(NodeStatus.newBuilder().setNodeId(id).setSegmentsLed((int) led));
        }
        return status.build();
    }

    private static SegmentStatus segment(int number, String owner, String... others) {
        return SegmentStatus.newBuilder()
                .setSegment(number)
                .setOwner(owner)
                .addMembers(owner)
                .addAllMembers(List.of(others))
                .build();
    }

    @Test
    void drainedNode_keepsWhatNobodyElseCanLead_andIsNotWaitedForThere() {
        StatusResponse two = status(2, segment(0, "id-1"), segment(1, "id-1", "id-2"), segment(2, "id-2", "id-1"));
        assertThat(MembershipWait.retainedLeaderships(two, "id-1")).containsExactly("the meta group");
        assertThat(MembershipWait.transferableLeaderships(two, "id-1"))
                .as("segment 1 is still to be handed over")
                .isEqualTo(1);
        assertThat(MembershipWait.transferableLeaderships(two, "id-2")).isEqualTo(1);

        StatusResponse lone = status(2, segment(0, "id-2"), segment(13, "id-1"));
        assertThat(MembershipWait.transferableLeaderships(lone, "id-1"))
                .as("a lone pool moves to another node")
                .isEqualTo(1);

        StatusResponse alone = status(1, segment(0, "id-1"), segment(1, "id-1"));
        assertThat(MembershipWait.retainedLeaderships(alone, "id-1")).containsExactly("the meta group", "segment 1");
        assertThat(MembershipWait.transferableLeaderships(alone, "id-1")).isZero();
    }
}
