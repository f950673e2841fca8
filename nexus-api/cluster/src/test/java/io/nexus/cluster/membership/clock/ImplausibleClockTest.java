package io.nexus.cluster.membership.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts a whole cluster with a wall time that is far after its last log entry. */
final class ImplausibleClockTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration YEAR = Duration.ofDays(365);

    private static LeaseClockSimulation restarted(int size, Duration downtime, Duration clockError) {
        LeaseClockSimulation cluster = new LeaseClockSimulation(size);
        cluster.run(MINUTE);
        cluster.skip(downtime);
        restart(cluster, size, clockError);
        return cluster;
    }

    private static void restart(LeaseClockSimulation cluster, int size, Duration clockError) {
        cluster.setAllWallOffsets(clockError);
        for (int node = 0; node < size; node++) {
            cluster.node(node).restart();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void clockAYearAhead_neverReachesTheLog(int size) {
        LeaseClockSimulation cluster = restarted(size, Duration.ZERO, YEAR);
        cluster.run(Duration.ofMinutes(20));
        assertThat(cluster.logOffsetMillis()).isBetween(-1_000L, 0L);
        assertThat(cluster.node(0).clock().needsConfirmation()).isTrue();

        restart(cluster, size, Duration.ZERO);
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isZero();
    }

    @Test
    void nodeWithAnEmptyStore_doesNotPullItsPeersForward() {
        LeaseClockSimulation cluster = restarted(3, Duration.ZERO, YEAR);
        cluster.node(0).hasLog = false;
        cluster.lead(1);
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isBetween(-1_000L, 0L);
    }

    @Test
    void clusterThatWasOffForAWeekend_needsNoOperator() {
        LeaseClockSimulation cluster = restarted(3, Duration.ofDays(3), Duration.ZERO);
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isZero();
        assertThat(cluster.node(0).clock().warning()).isEmpty();
    }

    @Test
    void clusterThatWasOffForAYear_revivesNoCredential_andFollowsAConfirmationOnAnyNode() {
        LeaseClockSimulation cluster = restarted(3, YEAR, Duration.ZERO);
        cluster.run(MINUTE);
        LeaseClock follower = cluster.node(2).clock();
        assertThat(follower.credentialMillis()).hasValue(follower.wallMillis());

        assertThat(follower.confirm(follower.wallMillis())).isGreaterThanOrEqualTo(YEAR.toMillis());
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.logOffsetMillis()).isZero();
        assertThat(follower.confirm(follower.wallMillis())).isZero();
    }
}
