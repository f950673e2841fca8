package io.nexus.cluster.membership.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Joins the clocks of three nodes to a real engine, and measures a lease in real time while a step meets a change of leader. */
final class ClockStepFailoverTest {
    private static final int LEASE_SECONDS = 600;
    private static final int EARLIEST_END = LEASE_SECONDS * 99 / 100;

    private final LeaseClockSimulation cluster = new LeaseClockSimulation(3);
    private final TestSegment segment =
            new TestSegment().with(1, TestSegment.with(TestSegment.spec("10.0.0.0/30", 32, 0), TestSegment.FORGETFUL));
    private int seconds;

    @BeforeEach
    void grantLease() {
        cluster.entries = batch -> {
            segment.clock = batch.stampMillis();
            segment.applyAll(batch.commands());
        };
        cluster.run(Duration.ofSeconds(5));
        cluster.node(0).stamp(0);
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.LEVEL_4, false)));
        segment.allocation(TestSegment.lease(1, "anna", LEASE_SECONDS));
    }

    /** The first leader commits this many entries after the step, and loses its next proposal. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void wallClocksAreStillWrong(int entries) {
        step(60);
        cluster.setAllWallOffsets(Duration.ofHours(1));
        for (int entry = 0; entry < entries; entry++) {
            cluster.node(0).stamp(0);
        }
        cluster.node(0).loseEntry(0);
        cluster.node(0).stampRequest(0);
        assertThat(secondOfExpiry()).isBetween(EARLIEST_END, LEASE_SECONDS + 5);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 3_600})
    void nextLeaderHasRestartedSinceTheStep(int stepSeconds) {
        step(stepSeconds);
        cluster.node(1).restart();
        assertThat(secondOfExpiry()).isBetween(EARLIEST_END, LEASE_SECONDS + 10);
    }

    @Test
    void clockStepsTwiceWithoutALeader() {
        step(200);
        step(220);
        assertThat(secondOfExpiry()).isBetween(EARLIEST_END, LEASE_SECONDS + 10);
    }

    @Test
    void allNodesRestartWithAKnownOffset() {
        cluster.setAllWallOffsets(Duration.ofSeconds(60));
        pass(2);
        cluster.node(0).stamp(0);
        for (int node = 0; node < 3; node++) {
            cluster.node(node).restart();
        }
        assertThat(secondOfExpiry()).isBetween(EARLIEST_END, LEASE_SECONDS + 5);
    }

    @Test
    void nodeThatWasCutOffWhileTheOthersSlowedDown_leadsBeforeAHeartbeat() {
        cluster.node(1).reachable = false;
        cluster.setAllWallOffsets(Duration.ofMinutes(-1));
        cluster.node(1).wallOffsetMillis = 0;
        while (seconds < 450) {
            pass(1);
            cluster.node(0).stamp(0);
        }
        segment.accepted(TestSegment.renew(1, "anna", LEASE_SECONDS));
        seconds = 0;
        assertThat(secondOfExpiry()).isBetween(EARLIEST_END, LEASE_SECONDS + 5);
    }

    @Test
    void stepAfterAnOutage_leavesTheWholeGracePeriod() {
        pass(2 * LEASE_SECONDS);
        cluster.node(0).stamp(0);
        int graceEnds = seconds + (int) (ExpiryLimits.DEFAULT.graceMillis() / 1_000);
        step(80);
        assertThat(secondOfExpiry()).isBetween(graceEnds, graceEnds + 10);
    }

    /** The wall clocks get this offset, and the operator confirms it before any leader has reported it. */
    private void step(int offsetSeconds) {
        cluster.setAllWallOffsets(Duration.ofSeconds(offsetSeconds));
        pass(2);
        LeaseClock clock = cluster.node(2).clock();
        assertThat(clock.confirm(clock.wallMillis())).isPositive();
        pass(1);
    }

    private void pass(int time) {
        cluster.run(Duration.ofSeconds(time));
        seconds += time;
    }

    /** Lets the second node lead until the lease ends. */
    private int secondOfExpiry() {
        do {
            pass(1);
            cluster.node(1).stamp(0);
        } while (segment.expireDue().isEmpty() && seconds < 10_000);
        return seconds;
    }
}
