package io.nexus.cluster.membership.clock;

import static io.nexus.cluster.membership.clock.LeaseClockSimulation.HEARTBEAT_MILLIS;
import static io.nexus.cluster.membership.clock.LeaseClockSimulation.SEGMENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.nexus.crdt.BaseSeed;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures after every entry how early a lease can end. Two segments change their leaders, while wall clocks step by seconds or
 * by minutes, nodes restart, the operator confirms the time, and a follower is cut off. In further runs, all nodes stop
 * and start with wrong clocks, and a segment is idle for a while. Repeat a failure with {@code -Dseed=<n>}.
 */
final class LeaseClockProperties {
    /** A BNG's deadline has a margin of two seconds, and rounding can take one of them. */
    private static final long EARLY_MILLIS_MAX = 1_000;

    /** The bounds of a downtime and of a clock's error at a start. The last is beyond what a starting node accepts. */
    private static final long[] BOUNDS_MILLIS = {2_000, 10_000, 100_000, 2 * 86_400_000L, 20 * 86_400_000L};

    @Test
    void wrongWallClocks_endNoLeaseBeforeItsBngsDeadline() {
        long first = Long.getLong("seed", BaseSeed.get());
        for (long seed = first; seed < first + Integer.getInteger("nexus.seeds", 10); seed++) {
            check(seed);
        }
    }

    @Test
    void startsOfAllNodes_endNoLeaseBeforeItsBngsDeadline() {
        long first = Long.getLong("seed", BaseSeed.get());
        for (long seed = first; seed < first + Integer.getInteger("nexus.seeds", 10); seed++) {
            Run run = new Run(seed, seed % 2 == 0);
            check(seed, run, run::injectFaultOrStartAllNodes, 30);
        }
    }

    /** A returning node changes the wall time (432, 2577), or one of four is missing while the others slow down (873, 1001).
     * In the last two, the nodes disagree about the wall time, so only one follows the operator. */
    @ParameterizedTest
    @ValueSource(longs = {432, 2577, 873, 1001, 2636, 2699})
    void cutOffNode_endsNoLeaseBeforeItsBngsDeadline(long seed) {
        check(seed);
    }

    @ParameterizedTest
    @CsvSource({
        "-1900, 0, 0",
        "0, 4000, 0",
        "0, 8000, 0",
        "0, 0, 3000",
        "0, 0, 60000",
        "0, 0, 3600000",
        "3600000, 3600000, 60000"
    })
    void singleReplicaReturnsBehindItsPeers_endsNoLeaseEarly_andCatchesUp(
            long ownOffset, long othersOffset, long suspended) {
        LeaseClockSimulation cluster = new LeaseClockSimulation(3);
        LeaseClockSimulation.Node node = cluster.node(2);
        cluster.run(Duration.ofSeconds(5));
        Log log = new Log(node.stamp(0));
        node.reachable = false;
        cluster.setAllWallOffsets(Duration.ofMillis(othersOffset));
        cluster.skip(Duration.ofMillis(suspended));
        node.monotonicOffsetMillis = -suspended;
        node.wallOffsetMillis = ownOffset - suspended;
        node.hasLog = false;
        for (int second = 0; second < 1_210; second++) {
            node.reachable = second > 1_200;
            cluster.run(Duration.ofSeconds(1));
            log.idleMillis = 1_000;
            log.append(node.stamp(0), cluster.skippedMillis(0));
            assertThat(log.gainMillis).isLessThanOrEqualTo(EARLY_MILLIS_MAX);
        }
        assertThat(log.timeMillis).isCloseTo(cluster.node(0).clock().millis().orElseThrow(), within(100L));
    }

    /** The operator confirms a new wall time at once, and the leader changes after this many of its entries. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void leaderChangesDuringAStep_endsNoLeaseEarly_andCatchesUp(int entries) {
        for (long stepMillis : new long[] {6_000, 60_000, 3_600_000}) {
            LeaseClockSimulation cluster = new LeaseClockSimulation(3);
            cluster.run(Duration.ofSeconds(5));
            Log log = new Log(cluster.node(0).stamp(0));
            cluster.setAllWallOffsets(Duration.ofMillis(stepMillis));
            for (int entry = -4; entry < 10; entry++) {
                if (entry == 0) {
                    LeaseClock clock = cluster.node(2).clock();
                    assertThat(clock.confirm(clock.wallMillis())).isPositive();
                }
                cluster.run(Duration.ofMillis(HEARTBEAT_MILLIS));
                log.idleMillis += HEARTBEAT_MILLIS;
                if (entry >= 0) {
                    LeaseClockSimulation.Node leader = cluster.node(entry < entries ? 0 : 1);
                    log.append(leader.stampRequest(0), cluster.skippedMillis(0));
                    assertThat(log.gainMillis).isLessThanOrEqualTo(EARLY_MILLIS_MAX);
                    log.append(leader.stamp(0), cluster.skippedMillis(0));
                    assertThat(log.gainMillis).isLessThanOrEqualTo(EARLY_MILLIS_MAX);
                }
            }
            assertThat(log.timeMillis).isCloseTo(cluster.node(1).clock().wallMillis(), within(100L));
        }
    }

    /** A former leader recognizes another leader's entries by their timestamps, so these must keep advancing. */
    @Test
    void logThatIsAhead_keepsRunningWhenItsLeadersClockStepsBack() {
        LeaseClockSimulation cluster = new LeaseClockSimulation(3);
        cluster.run(Duration.ofSeconds(5));
        LeaseClockSimulation.Node node = cluster.node(2);
        node.reachable = false;
        node.wallOffsetMillis = Duration.ofHours(2).toMillis();
        node.restart();
        cluster.run(Duration.ofSeconds(5));
        node.stamp(0);
        node.wallOffsetMillis = Duration.ofHours(1).toMillis();
        node.restart();
        for (int second = 0; second < 60; second++) {
            cluster.run(Duration.ofSeconds(1));
            node.stamp(0);
        }
        node.reachable = true;
        cluster.run(Duration.ofSeconds(1));
        long before = node.stamp(0);
        cluster.run(Duration.ofSeconds(10));

        assertThat(node.stamp(0) - before).isCloseTo(5_000, within(100L));
    }

    @Test
    void stepThatWasUndone_isNotReportedByTheNextLeader() {
        LeaseClockSimulation cluster = new LeaseClockSimulation(3);
        cluster.run(Duration.ofSeconds(5));
        cluster.node(0).stamp(0);
        cluster.setAllWallOffsets(Duration.ofHours(1));
        cluster.run(Duration.ofSeconds(2));
        LeaseClock clock = cluster.node(2).clock();
        assertThat(clock.confirm(clock.wallMillis())).isPositive();
        cluster.node(2).reachable = false;
        cluster.setAllWallOffsets(Duration.ZERO);
        cluster.run(Duration.ofSeconds(5));
        cluster.node(2).reachable = true;
        cluster.run(Duration.ofSeconds(20));

        assertThat(cluster.node(2).stamp(0)).isCloseTo(clock.wallMillis(), within(200L));
        assertThat(cluster.knownOffsetMillis(0)).isZero();
    }

    private static void check(long seed) {
        for (Run run : List.of(new Run(seed, false), new Run(seed, true))) {
            check(seed, run, run::injectFault, 480);
        }
    }

    /** @param roundsMax bounds the rounds of heartbeats between two faults */
    private static void check(long seed, Run run, Runnable fault, int roundsMax) {
        for (int step = 0; step < 30; step++) {
            fault.run();
            run.passTime(roundsMax);
            assertThat(run.earlyMillis).as("seed %d, step %d", seed, step).isLessThanOrEqualTo(EARLY_MILLIS_MAX);
        }
    }

    private static final class Run {
        private final Random random;
        private final Random operator;
        private final boolean isHarsh;
        private final int size;
        private final LeaseClockSimulation cluster;
        private final Log[] logs = new Log[SEGMENTS];
        private long earlyMillis;

        /** @param isHarsh the operator confirms any wall time, and a returning node leads at once */
        Run(long seed, boolean isHarsh) {
            this.isHarsh = isHarsh;
            operator = new Random(~seed);
            random = new Random(seed);
            size = 1 + random.nextInt(5);
            cluster = new LeaseClockSimulation(size);
            cluster.run(Duration.ofSeconds(5));
            for (int segment = 0; segment < SEGMENTS; segment++) {
                logs[segment] = new Log(cluster.node(0).stamp(segment));
            }
        }

        void injectFault() {
            long range = new long[] {0, 2_000, 10_000, 3_600_000}[random.nextInt(4)];
            long offset = random.nextLong(-range, range + 1);
            LeaseClockSimulation.Node node = cluster.node(random.nextInt(size));
            LeaseClockSimulation.Node last = cluster.node(size - 1);
            switch (random.nextInt(5)) {
                case 0 -> cluster.setAllWallOffsets(Duration.ofMillis(offset));
                case 1 -> node.wallOffsetMillis = offset;
                case 2 -> node.requestMillis = random.nextInt(100);
                case 3 -> {
                    last.reachable = size < 3 || !last.reachable;
                    for (Log log : logs) {
                        log.leader = isHarsh && last.reachable ? size - 1 : 0; // before its first heartbeat
                    }
                }
                default -> {
                    if (size > 1) {
                        node.restart();
                    }
                }
            }
        }

        /** The second segment may get no entry until the next fault, so that its log learns late of a start. */
        void injectFaultOrStartAllNodes() {
            logs[1].isIdle = random.nextBoolean();
            if (random.nextInt(3) == 0) {
                startAllNodes();
            } else {
                injectFault();
            }
        }

        /** The wall clocks have one common error, or each has its own. A node that is cut off wins no election. */
        private void startAllNodes() {
            long downMillis = 1_000 + random.nextLong(randomBoundMillis());
            cluster.skip(Duration.ofMillis(downMillis));
            long range = randomBoundMillis();
            long common = random.nextLong(-range, range);
            boolean isCommon = random.nextBoolean();
            for (int node = 0; node < size; node++) {
                cluster.node(node).wallOffsetMillis = isCommon ? common : random.nextLong(-range, range);
                cluster.node(node).restart();
            }
            for (Log log : logs) {
                log.idleMillis += downMillis;
                log.leader = random.nextInt(cluster.node(size - 1).reachable ? size : size - 1);
            }
        }

        private long randomBoundMillis() {
            return BOUNDS_MILLIS[random.nextInt(BOUNDS_MILLIS.length)];
        }

        /** The nodes send their heartbeats in turn. A node can lead once it has sent a round. */
        void passTime(int roundsMax) {
            long turnMillis = HEARTBEAT_MILLIS / size;
            int turns = size * (4 + random.nextInt(roundsMax));
            for (int turn = 0; turn < turns; turn++) {
                cluster.skip(Duration.ofMillis(turnMillis));
                int candidate = random.nextInt(size);
                if (turn >= size && random.nextInt(50) == 0 && cluster.node(candidate).reachable) {
                    logs[random.nextInt(SEGMENTS)].leader = candidate;
                }
                if (isHarsh
                        && operator.nextInt(500) == 0
                        && cluster.node(candidate).clock().publishedMillis() > 0) {
                    LeaseClock clock = cluster.node(candidate).clock();
                    clock.confirm(clock.clusterWallMillis().orElseThrow());
                    cluster.node(candidate).loseEntry(0);
                }
                stampAll(turnMillis);
                cluster.node(turn % size).sendHeartbeats();
                stampAll(0);
            }
        }

        private void stampAll(long elapsedMillis) {
            for (int segment = 0; segment < SEGMENTS; segment++) {
                Log log = logs[segment];
                LeaseClockSimulation.Node leader = cluster.node(log.leader);
                log.idleMillis += elapsedMillis;
                if (log.isIdle) {
                    continue;
                }
                long stamp = leader.stamp(segment);
                long skipped = cluster.skippedMillis(segment);
                leader.clock().clusterWallMillis().ifPresent(wall -> log.append(stamp, skipped));
                earlyMillis = Math.max(earlyMillis, (long) log.gainMillis);
            }
        }
    }

    private static final class Log {
        int leader;
        boolean isIdle;
        long idleMillis;

        /** How much more than 101 % of real time has passed in the log, for the lease that fares worst. */
        double gainMillis;

        private long timeMillis;
        private long skippedMillis;

        Log(long timeMillis) {
            this.timeMillis = timeMillis;
        }

        /** Leases get back the steps that entries state ({@code ClockStepsTest}). */
        void append(long stamp, long nextSkippedMillis) {
            long passed = stamp - timeMillis - (nextSkippedMillis - skippedMillis);
            gainMillis = Math.max(0, gainMillis + passed - 1.01 * idleMillis);
            skippedMillis = nextSkippedMillis;
            timeMillis = stamp;
            idleMillis = 0;
        }
    }
}
