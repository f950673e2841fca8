package io.nexus.cluster.replication;

import static io.nexus.cluster.replication.FeedNetworkTest.awaitLevel;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import io.nexus.statemachine.rows.RowKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BackwardChangeTest {
    private static final String METRIC = "nexus_clset_backward_changes_total";

    private final FeedLab lab = new FeedLab();

    @AfterEach
    void closeLab() throws InterruptedException {
        lab.closeSound();
    }

    @Test
    void readReplica_countsEachBackwardChange_andStillAppliesIt() {
        FeedNode leader = lab.member("leader");
        FeedNode replica = lab.follower("replica");
        replica.follow();

        write(leader, replica, 1, 1, 7);
        assertThat(replica.counter(METRIC)).isZero();

        write(leader, replica, 5, 3, 9);
        assertThat(replica.counter(METRIC)).isEqualTo(2);
        assertThat(replica.counter("nexus_clset_divergence_total")).isZero();
    }

    /** Gives one address these lengths in turn, and waits until the replica has applied and checked each change. */
    private static void write(FeedNode leader, FeedNode replica, int... lengths) {
        for (int length : lengths) {
            AllocationRow row = new AllocationRowBuilder(
                            AllocType.SESSION, length, 1, 1, 1, Identity.of("jane"), new byte[0], 1, 1, 2)
                    .build();
            leader.hub.onStep(leader.commit(RowKeys.allocation(1, 2), row.encode()));
            awaitLevel(replica, leader);
        }
        FeedNetworkTest.await("the last change set", () -> replica.heard.contains(leader.seq()));
    }
}
