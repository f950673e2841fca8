package io.nexus.cluster.membership.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the log's clock against real time: while their offset is constant, every lease lasts exactly its duration. */
final class LeaseClockTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private static LeaseClockSimulation running(int size) {
        LeaseClockSimulation cluster = new LeaseClockSimulation(size);
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isZero();
        return cluster;
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "2, 2", "3, 2", "3, 3"})
    void stepForwardAndBack_leavesNoTrace_whoeverLeads(int size, int stepped) {
        LeaseClockSimulation cluster = running(size);
        for (int node = 0; node < stepped; node++) {
            cluster.node(node).wallOffsetMillis = HOUR.toMillis();
        }
        for (int node = 0; node < size; node++) {
            cluster.lead(node);
            cluster.run(MINUTE);
            assertThat(cluster.logOffsetMillis()).isZero();
        }
        cluster.setAllWallOffsets(Duration.ZERO);
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isZero();
        assertThat(cluster.node(0).clock().warning()).isEmpty();
    }

    @Test
    void step_isReported() {
        LeaseClockSimulation cluster = running(1);
        LeaseClock clock = cluster.node(0).clock();
        cluster.setAllWallOffsets(HOUR);
        assertThat(clock.lagMillis()).isEqualTo(HOUR.toMillis());
        assertThat(clock.warning()).get().asString().contains("3600000 ms behind the wall clock");
        cluster.setAllWallOffsets(HOUR.negated());
        assertThat(clock.warning()).get().asString().contains("3600000 ms ahead of the wall clock");
    }

    @Test
    void slowClockOfTwoIsCorrected_convergesAtOnePercent() {
        LeaseClockSimulation cluster = new LeaseClockSimulation(2);
        cluster.node(1).wallOffsetMillis = -30_000;
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isEqualTo(-30_000);

        cluster.node(1).wallOffsetMillis = 0;
        cluster.run(SlewingClock.HOLD);
        assertThat(cluster.logOffsetMillis()).isEqualTo(-30_000);
        cluster.run(Duration.ofSeconds(1_000));
        assertThat(cluster.logOffsetMillis()).isBetween(-20_020L, -20_000L);
        cluster.run(Duration.ofSeconds(2_010));
        assertThat(cluster.logOffsetMillis()).isZero();
        assertThat(cluster.node(0).clock().warning()).isEmpty();
    }

    @Test
    void fastClocksAreCorrected_expiryContinues_andTheLeadIsShedQuickly() {
        LeaseClockSimulation cluster = new LeaseClockSimulation(3);
        cluster.setAllWallOffsets(Duration.ofMinutes(9));
        cluster.run(MINUTE);

        cluster.setAllWallOffsets(Duration.ZERO);
        cluster.run(SlewingClock.HOLD);
        assertThat(cluster.logOffsetMillis()).isEqualTo(540_000);
        cluster.run(Duration.ofMinutes(5));
        assertThat(cluster.logOffsetMillis()).isBetween(270_000L, 271_000L);
        cluster.run(Duration.ofMinutes(9));
        assertThat(cluster.logOffsetMillis()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"2", "3"})
    void rollingRestartAfterStep_keepsTheLeaseClock(int size) {
        LeaseClockSimulation cluster = running(size);
        cluster.setAllWallOffsets(HOUR);
        for (int node = 0; node < size; node++) {
            cluster.node(node).restart();
            cluster.lead(node);
            cluster.run(MINUTE);
            assertThat(cluster.logOffsetMillis()).isZero();
        }
    }

    @Test
    void twoOfThreeRestartAfterStep_adoptTheLeaseClockOfTheThird() {
        LeaseClockSimulation cluster = running(3);
        cluster.setAllWallOffsets(HOUR);
        cluster.node(0).restart();
        cluster.node(1).restart();
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isZero();
    }

    @Test
    void allRestartAfterStep_adoptTheWallTime() {
        LeaseClockSimulation cluster = running(2);
        cluster.setAllWallOffsets(HOUR);
        cluster.node(0).restart();
        cluster.node(1).restart();
        cluster.run(SECOND);
        assertThat(cluster.logOffsetMillis()).isEqualTo(HOUR.toMillis());
        assertThat(cluster.node(1).clock().warning()).isEmpty();
    }

    @Test
    void coldStartWithOneSlowClock_waitsForTheThirdClock() {
        LeaseClockSimulation cluster = new LeaseClockSimulation(3);
        cluster.node(1).wallOffsetMillis = -HOUR.toMillis();
        cluster.node(2).reachable = false;
        cluster.run(Duration.ofSeconds(2));
        cluster.node(2).reachable = true;
        cluster.run(SECOND);
        assertThat(cluster.logOffsetMillis()).isZero();
    }

    @Test
    void coldStartWithANodeMissing_isProtectedAfterTenSeconds() {
        LeaseClockSimulation cluster = new LeaseClockSimulation(3);
        cluster.node(2).reachable = false;
        cluster.run(Duration.ofSeconds(11));
        cluster.setAllWallOffsets(HOUR);
        cluster.node(2).restart();
        cluster.node(2).reachable = true;
        cluster.lead(2);
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isZero();
    }

    @Test
    void nodeStartsIsolatedWithFastClock_doesNotPullItsPeersForward() {
        LeaseClockSimulation cluster = running(3);
        cluster.node(2).wallOffsetMillis = HOUR.toMillis();
        cluster.node(2).reachable = false;
        cluster.node(2).restart();
        cluster.run(MINUTE);
        cluster.node(2).reachable = true;
        cluster.lead(2);
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isZero();
    }

    @Test
    void nodeStartsWithClockBehindTheLog_expiryResumesWhenTheClockIsCorrected() {
        LeaseClockSimulation cluster = running(1);
        cluster.setAllWallOffsets(Duration.ofDays(-1));
        cluster.node(0).restart();
        cluster.run(MINUTE);

        cluster.setAllWallOffsets(Duration.ZERO);
        cluster.run(SECOND);
        long offset = cluster.logOffsetMillis();
        assertThat(offset).isBetween(-61_000L, -60_000L);
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isEqualTo(offset);
    }

    @ParameterizedTest
    @CsvSource({"2, true", "3, true", "3, false"})
    void suspendedNode_catchesUpWithItsPeers(int size, boolean wallClockIsCorrected) {
        LeaseClockSimulation cluster = running(size);
        cluster.skip(HOUR);
        cluster.node(0).monotonicOffsetMillis = -HOUR.toMillis();
        cluster.node(0).wallOffsetMillis = wallClockIsCorrected ? 0 : -HOUR.toMillis();
        cluster.run(SECOND);
        assertThat(cluster.logOffsetMillis()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"2", "3"})
    void monotonicClockOfOneNodeRunsFast_staysWithinTheTolerance(int size) {
        LeaseClockSimulation cluster = running(size);
        for (int second = 0; second < 300; second++) { // a time service slews by 8 %
            cluster.node(0).monotonicOffsetMillis += 80;
            cluster.node(0).wallOffsetMillis += 80;
            cluster.run(SECOND);
            assertThat(cluster.logOffsetMillis()).isBetween(0L, 2_200L);
        }
    }

    @Test
    void leaderOfAnOldVersionLoggedTheStep_expiryContinuesUnderANewLeader() {
        LeaseClockSimulation cluster = new LeaseClockSimulation(3);
        cluster.node(0).oldVersion = true;
        cluster.run(MINUTE);
        cluster.setAllWallOffsets(HOUR);
        cluster.run(MINUTE);
        cluster.lead(1);
        cluster.run(MINUTE);
        assertThat(cluster.logOffsetMillis()).isEqualTo(HOUR.toMillis());
    }

    /** Repeat a failure with {@code -Dseed=<n>}. */
    @Test
    void anyStepsRestartsAndLeaders_logClockKeepsItsRateLimits() {
        long first = Long.getLong("seed", BaseSeed.get());
        long tolerance = ClockGuard.Settings.DEFAULT.max().toMillis();
        for (long seed = first; seed < first + 10; seed++) {
            Random random = new Random(seed);
            int size = 1 + random.nextInt(4);
            LeaseClockSimulation cluster = running(size);
            // The lowest value so far of the offset minus 1 % of the elapsed time: the lease that fares worst began
            // there.
            long lowest = 0;
            long allowance = 0;
            for (int step = 0; step < 30; step++) {
                long offset = random.nextInt(4) == 0 ? 0 : random.nextLong(-HOUR.toMillis(), HOUR.toMillis());
                int node = random.nextInt(size);
                switch (random.nextInt(4)) {
                    case 0 -> cluster.setAllWallOffsets(Duration.ofMillis(offset));
                    case 1 -> cluster.node(node).wallOffsetMillis = offset;
                    case 2 -> cluster.lead(node);
                    default -> {
                        if (size > 1) {
                            cluster.node(node).restart();
                        }
                    }
                }
                Duration time = Duration.ofSeconds(1 + random.nextInt(240));
                long before = cluster.logOffsetMillis();
                cluster.run(time);

                allowance += time.toMillis() / 100;
                long gain = cluster.logOffsetMillis() - allowance;
                assertThat(gain - lowest).as("early expiry, seed %d", seed).isLessThanOrEqualTo(tolerance);
                lowest = Math.min(lowest, gain);
                assertThat(time.toMillis() + cluster.logOffsetMillis() - before)
                        .as("progress, seed %d", seed)
                        .isGreaterThanOrEqualTo(time.toMillis() / 10 - tolerance);
            }
        }
    }
}
