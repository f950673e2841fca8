package io.nexus.cluster.membership.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.ReconcilerFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ObservedClusterTest extends ReconcilerFixture {
    private static final int SEGMENT = 3;

    /** DOWN would record that a node which has just joined has stopped responding. */
    @Test
    void memberWithoutAHeartbeatRound_isNotDown() {
        founded();
        ObservedCluster cluster = new ObservedCluster(self, layout, watch, freshness, List::of);
        watch.setPeers(List.of());

        assertThat(cluster.plan().nodes())
                .extracting(node -> cluster.liveness(node.nodeId()).state())
                .containsOnly(State.UP, State.SUSPECT);
        assertThat(cluster.liveness("no-member").state()).isEqualTo(State.DOWN);
    }

    /** Its store has the new position before anybody who keeps something in memory has heard of the new rows. */
    @Test
    void copyThatIsBeingReplaced_hasNoAge() {
        founded();
        ObservedCluster cluster = new ObservedCluster(self, layout, watch, freshness, List::of);
        store.at(SEGMENT, 1, 10);
        freshness.observe(SEGMENT, 1, 10, now);
        groups.installs(SEGMENT);
        assertThat(cluster.stalenessMillis(SEGMENT)).isEqualTo(-1);
        groups.follows(SEGMENT, 1, "n1", List.of(SELF, "n1"));
        assertThat(cluster.stalenessMillis(SEGMENT)).isZero();
    }
}
