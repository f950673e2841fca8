package io.nexus.cluster.membership.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.ClusterView.Liveness;
import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.SamplePeerReports;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PeerWatchTest {
    private long now;
    private final FailureDetector watch = new FailureDetector(HeartbeatSettings.DEFAULT, () -> now, id -> id);

    @Test
    void liveness_neverAnswered_isSuspectThenDown() {
        watch.setPeers(List.of("b"));
        assertThat(watch.liveness("b")).isEqualTo(new Liveness(State.SUSPECT, -1));
        pass(31);
        assertThat(watch.liveness("b")).isEqualTo(new Liveness(State.DOWN, -1));
    }

    @Test
    void liveness_missedHeartbeats_upSuspectDownUp() {
        watch.setPeers(List.of("b"));
        answered();
        watch.recordFailure("b", "timeout");
        watch.recordFailure("b", "timeout");
        assertThat(watch.liveness("b").state()).isEqualTo(State.UP);
        pass(2);
        watch.recordFailure("b", "timeout");
        assertThat(watch.liveness("b")).isEqualTo(new Liveness(State.SUSPECT, 2_000));
        pass(29);
        assertThat(watch.liveness("b").state()).isEqualTo(State.DOWN);
        answered();
        assertThat(watch.liveness("b")).isEqualTo(new Liveness(State.UP, 0));
    }

    @Test
    void liveness_notInTheMemberList_isDownAndForgotten() {
        watch.setPeers(List.of("b"));
        answered();
        watch.setPeers(List.of("c"));
        assertThat(watch.liveness("b")).isEqualTo(new Liveness(State.DOWN, -1));
        assertThat(watch.report("b")).isNull();
        answered();
        assertThat(watch.reports()).isEmpty();
    }

    private void answered() {
        watch.recordReply(SamplePeerReports.of("b", now, Set.of(), Map.of(), Map.of()));
    }

    private void pass(long seconds) {
        now += TimeUnit.SECONDS.toNanos(seconds);
    }
}
