package io.nexus.cluster.membership.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Joins the clocks of three nodes to a real engine, in which a BNG holds the only address of a pool. The nodes then
 * start with fast clocks, and each test measures in real time when a new subscriber gets that address.
 */
final class FastClockAtStartTest {
    private static final int NODES = 3;
    private static final int LEASE_SECONDS = 600;
    private static final int DOWN_SECONDS = 5;
    private static final Duration TWO_DAYS = Duration.ofDays(2);

    private final LeaseClockSimulation cluster = new LeaseClockSimulation(NODES);
    private final TestSegment segment =
            new TestSegment().with(1, TestSegment.with(TestSegment.spec("10.0.0.0/30", 32, 0), TestSegment.FORGETFUL));

    /** The real time since the grant of the lease. */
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
        segment.allocation(allocate("anna"));
    }

    /** The first two errors are too small to look like an outage, and the last is the largest that a node accepts. */
    @ParameterizedTest
    @ValueSource(longs = {20, 80, 3_600, 7 * 86_400 - 60})
    void allClocksAreFast(long errorSeconds) {
        startAllNodes(Duration.ofSeconds(errorSeconds));
        assertLeaseKeepsItsTime(0);
    }

    @Test
    void onlyTheLeadersClockIsFast() {
        startAllNodes(Duration.ZERO);
        cluster.node(0).wallOffsetMillis = TWO_DAYS.toMillis();
        assertLeaseKeepsItsTime(0);
    }

    /** The leader of a single-replica pool needs no peer, so no other clock corrects its own. */
    @Test
    void leaderStartsAloneWithAFastClock() {
        cluster.node(0).reachable = false;
        cluster.node(0).wallOffsetMillis = TWO_DAYS.toMillis();
        cluster.node(0).restart();
        assertLeaseKeepsItsTime(0);
    }

    @Test
    void twoNodesStartWithFastClocks_whileTheThirdIsCutOff() {
        cluster.node(2).reachable = false;
        cluster.setAllWallOffsets(TWO_DAYS);
        cluster.node(0).restart();
        cluster.node(1).restart();
        pass(12);
        assertLeaseKeepsItsTime(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void secondStartWithAFasterClock(boolean hasEntryBetween) {
        startAllNodes(TWO_DAYS);
        pass(2);
        if (hasEntryBetween) {
            cluster.node(0).stamp(0);
        }
        startAllNodes(TWO_DAYS.multipliedBy(2));
        assertLeaseKeepsItsTime(0);
    }

    /** By the segment's first entry, every node has restarted again and has taken its lease clock from a peer. */
    @Test
    void segmentIsIdleUntilARollingRestartIsOver() {
        startAllNodes(TWO_DAYS);
        for (int node = 0; node < NODES; node++) {
            pass(3);
            cluster.node(node).restart();
        }
        assertLeaseKeepsItsTime(1);
    }

    @Test
    void firstEntryAfterTheStartIsLost() {
        startAllNodes(TWO_DAYS);
        pass(2);
        cluster.node(0).loseEntry(0);
        assertLeaseKeepsItsTime(1);
    }

    /** A step makes {@code nexus whohad} warn and delays expiry, so only the start of all nodes may cause one. */
    @Test
    void failoversAndRollingRestartsAfterAStart_stateNoFurtherStep() {
        startAllNodes(Duration.ZERO);
        pass(2);
        cluster.node(0).stamp(0);
        long skipped = cluster.skippedMillis(0);
        for (int node = 0; node < NODES; node++) {
            cluster.node(node).restart();
            pass(3);
            cluster.node(node).stamp(0);
        }
        assertThat(cluster.skippedMillis(0)).isEqualTo(skipped);
    }

    private void startAllNodes(Duration clockError) {
        cluster.skip(Duration.ofSeconds(DOWN_SECONDS));
        seconds += DOWN_SECONDS;
        cluster.setAllWallOffsets(clockError);
        for (int node = 0; node < NODES; node++) {
            cluster.node(node).restart();
        }
    }

    private void pass(int time) {
        cluster.run(Duration.ofSeconds(time));
        seconds += time;
    }

    /** The lease must last its time, and may exceed it only by the time for which the segment had no entry. */
    private void assertLeaseKeepsItsTime(int leader) {
        pass(5);
        int latest = LEASE_SECONDS + seconds + 3;
        do {
            pass(1);
            cluster.node(leader).stamp(0);
            segment.expireDue();
        } while (segment.apply(allocate("bob")) instanceof Outcome.Rejected && seconds <= latest);
        assertThat(seconds).isBetween(LEASE_SECONDS, latest);
    }

    private static Command allocate(String subscriber) {
        return new Command.Allocate(
                1, Identity.of(subscriber), TestSegment.NO_MAC, null, null, LEASE_SECONDS, new Attachment("bng", ""));
    }
}
