package io.nexus.server.simulation;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.PoolEntry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The schedule of the disaster {@link Model}, which runs under random {@link PoolSettings} and has one or two disasters:
 *
 * <ul>
 *   <li>One or all segments lose up to four minutes of writes. A <em>repair</em> follows: a restore or a forced recovery
 *       ({@link Repairs}). The accounting of a BNG may return later than its logins, or pause.
 *   <li>All disks return from a snapshot, and only the Class attributes of the lost leases can show that.
 *   <li>The wall clock of all nodes is between 40 s and a year off, until a time service corrects it ({@link NodeClocks}).
 * </ul>
 *
 * <p>The runs exclude two errors that no node can detect: a clock that is corrected while all nodes are off, and a restore
 * into an empty cluster whose clocks are a year off.
 */
final class DisasterSchedule implements FaultSchedule {
    private static final Set<Integer> SEGMENTS =
            IntStream.rangeClosed(1, LocalCluster.SEGMENTS).boxed().collect(Collectors.toSet());
    private static final List<Duration> CLOCK_ERRORS =
            List.of(Duration.ofSeconds(40), Duration.ofMinutes(5), Duration.ofHours(1), Duration.ofDays(365));

    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final Outages outages;
    private final Repairs repairs;
    private final LearningDeadline deadline;
    private final TrueHistory history;
    private final DisasterLimits limits;
    private final RadiusServer server;
    private final RandomStream random;
    private final Map<Bng, Long> accountingFromMillis = new HashMap<>();
    private Topology topology;
    private int interruptions;
    private boolean blocksLogins;
    private long rebootMillis;

    /** The restored rows may have lease times that the gaps of a replayed detail file have stretched. */
    private boolean restoresReplayedReports;

    DisasterSchedule(Run run, SimulatedCluster cluster, Outages outages, Observations seen, TrueHistory history) {
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        this.outages = outages;
        repairs = new Repairs(run, cluster);
        deadline = run.observe(new LearningDeadline(run, cluster));
        this.history = history;
        random = run.scheduleRandom();
        server = new RadiusServer(run, cluster, outages);
        limits = new DisasterLimits(run, cluster, seen, server.detailFile());
    }

    @Override
    public Limits limits() {
        return limits;
    }

    @Override
    public void receive(Packet packet, Consumer<Answer> bng) {
        if (packet.isAccessRequest()
                ? !blocksLogins
                : loop.now() >= accountingFromMillis.getOrDefault(packet.bng(), 0L)) {
            server.receive(packet, bng);
        }
    }

    @Override
    public void run(Topology topology) {
        this.topology = topology;
        cluster.detectFailures();
        topology.lines.forEach(AccessLine::dialLater);
        if (run.model().has(Hazard.DETAIL_FILES)) {
            server.detailFile().plan();
        }
        if (random.chance(0.4)) {
            rebootMillis = loop.now() + random.between(0, 900_000);
            loop.after(rebootMillis - loop.now(), () -> reboot(random.oneOf(topology.bngs)));
        }
        cluster.run(random.chance(0.1) ? 0 : random.between(10_000, 240_000));
        switch (random.between(0, 7)) {
            case 0, 1 -> {
                loseWrites(false);
                deadline.watch(random.between(10_000, 240_000), this::whyItMayLearnLonger);
                loseWrites(false);
            }
            case 2 -> runWithWrongClock();
            case 3 -> {
                runWithWrongClock();
                loseWrites(false);
            }
            case 4 -> loseWrites(true);
            default -> {
                if (run.random("rollback").chance(0.4)) {
                    rollBackDisks();
                } else {
                    loseWrites(false);
                }
            }
        }
        deadline.watch(run.isp().longestLeaseMillis() + 60_000, this::whyItMayLearnLonger);
        if (random.chance(0.75)) {
            endLearning();
        }
        cluster.run(120_000);
    }

    @Override
    public boolean isOver() {
        return loop.now() > rebootMillis && server.isOver();
    }

    @Override
    public void resumeStalledPools() {
        if (cluster.clocks.leaseTime().toEpochMilli() < loop.now() - Bng.DRAIN_MILLIS) {
            cluster.clocks.confirm();
        }
        List<PoolEntry> learning = cluster.learningPools();
        if (!learning.isEmpty() && learning.stream().allMatch(deadline::awaitsSilentBng)) {
            learning.forEach(pool -> run.finding(Kind.POOL_DID_NOT_RESUME, null, null)
                    .unless(Exemption.LEARNING_AWAITS_SILENT_BNG)
                    .report(pool.spec().cidr() + " still learns"));
            endLearning();
        }
    }

    private void endLearning() {
        limits.riskAccepted();
        repairs.endLearning();
    }

    private @Nullable Exemption whyItMayLearnLonger(long sinceMillis) {
        if (interruptions > 1 || restoresReplayedReports) {
            return Exemption.UNKNOWN_INTERVAL;
        }
        if (run.model().has(Hazard.SECOND_PROXY)
                || run.faults().loss() > 0
                || server.detailFile().wasInUseSince(sinceMillis)) {
            return Exemption.FAULT;
        }
        return cluster.clocks.wrongUntilMillis() >= sinceMillis ? Exemption.WRONG_CLOCK : null;
    }

    private void reboot(Bng bng) {
        topology.linesAt(bng).forEach(line -> line.hangUp(false));
        bng.reboot(() -> {});
    }

    /** The wall clock jumps while the nodes run, or is wrong when they start. */
    private void runWithWrongClock() {
        boolean restarts = random.chance(0.75);
        if (restarts) {
            interrupt(SEGMENTS);
            limits.outageEnded();
        }
        setWrongClock(CLOCK_ERRORS);
        if (restarts) {
            cluster.clocks.restart();
        }
        cluster.run(160_000);
    }

    /** A time service corrects the wall clock later. The operator may then restart the nodes or confirm the time. */
    private void setWrongClock(List<Duration> errors) {
        boolean isAhead = random.chance(0.5);
        run.trace().reached(isAhead ? Scenario.NODE_CLOCK_AHEAD : Scenario.NODE_CLOCK_BEHIND);
        topology.lines.forEach(line -> line.doubt(Exemption.WRONG_CLOCK));
        NodeClocks clocks = cluster.clocks;
        clocks.setError(random.oneOf(errors).toMillis() * (isAhead ? 1 : -1));
        int millis = random.between(20_000, 120_000);
        loop.after(millis, () -> clocks.setError(0));
        if (random.chance(0.7)) {
            loop.after(millis + random.between(5_000, 30_000), random.chance(0.5) ? clocks::restart : clocks::confirm);
        }
    }

    /** Takes a backup or stops a replica now, loses the quorum later, and repairs the cluster from the old rows. */
    private void loseWrites(boolean hasWrongClock) {
        boolean restores = random.chance(0.5);
        Set<Integer> segments = restores || hasWrongClock || random.chance(0.5)
                ? SEGMENTS
                : Set.of(random.oneOf(List.copyOf(cluster.pools())).segment());
        long lostFromMillis = loop.now();
        Map<Integer, SegmentImage> old = cluster.images(segments);
        run.trace().log(null, () -> "writes to segments " + segments + " will be lost from now on");
        cluster.run(random.between(1_000, 120_000));
        Map<Integer, SegmentImage> newer = random.chance(0.5) ? cluster.images(segments) : old;
        restoresReplayedReports =
                server.detailFile().wasInUseSince(lostFromMillis - run.isp().longestLeaseMillis());
        cluster.run(random.between(1_000, 120_000));

        interrupt(segments);
        for (Bng bng : topology.bngs) {
            if (random.chance(0.2)) {
                accountingFromMillis.put(bng, loop.now() + random.between(0, 200_000));
            }
        }
        history.writesLost(old, lostFromMillis);
        if (hasWrongClock) {
            // An empty cluster has no log by which it could tell that a date is implausible.
            setWrongClock(restores ? CLOCK_ERRORS.subList(0, 3) : CLOCK_ERRORS);
        }
        cluster.clocks.restart();
        topology.lines.forEach(line -> line.doubt(Exemption.LOST_WRITES));
        limits.forget(segments, lostFromMillis, bng -> accountingFromMillis.getOrDefault(bng, 0L));
        run.trace().log(null, () -> restores ? "restore begins" : "forced recovery begins");
        if (restores) {
            repairs.restore(old);
        } else {
            repairs.recover(old, newer);
        }
        run.trace().log(null, () -> "repair ends");
        limits.outageEnded();
        topology.bngs.forEach(this::maybePauseAccounting);
    }

    /**
     * All disks return from a snapshot. No pool can know of that before a report shows it, so the logins return only after each session
     * has had time to report. The operator then tells the pools that have seen no proof, for example because the BNGs send no Class.
     */
    private void rollBackDisks() {
        long lostFromMillis = loop.now();
        Map<Integer, SegmentImage> old = cluster.images(SEGMENTS);
        cluster.run(random.between(1_000, 240_000));
        restoresReplayedReports =
                server.detailFile().wasInUseSince(lostFromMillis - run.isp().longestLeaseMillis());
        interrupt(SEGMENTS);
        history.writesLost(old, lostFromMillis);
        cluster.clocks.restart();
        topology.lines.forEach(line -> line.doubt(Exemption.LOST_WRITES));
        limits.forget(SEGMENTS, lostFromMillis, bng -> 0);
        run.trace().log(null, () -> "the disks are rolled back");
        cluster.rollBack(old.values());
        limits.disksRolledBack();
        blocksLogins = true;
        cluster.run(topology.bngs.stream()
                .mapToLong(Bng::longestIntervalMillis)
                .max()
                .orElseThrow());
        cluster.pools()
                .forEach(pool -> cluster.learnUnlessProven(
                        pool, old.get(pool.segment()).position().clockMillis()));
        blocksLogins = false;
        limits.outageEnded();
    }

    /** A pause of at most one interval may look like the gap between two reports of a BNG with few sessions. */
    private void maybePauseAccounting(Bng bng) {
        RandomStream pauses = run.random("pauses of " + bng.name());
        if (run.meets(pauses, Hazard.PAUSES_WHILE_LEARNING, 0.7)) {
            long millis = bng.longestIntervalMillis() * pauses.between(115, 145) / 100;
            loop.after(bng.shortestIntervalMillis() * pauses.between(1, 60) / 100, () -> {
                run.trace().reached(Scenario.PAUSE_WHILE_LEARNING);
                accountingFromMillis.merge(bng, loop.now() + millis, Math::max);
                run.trace().log(null, () -> "accounting of " + bng.name() + " pauses for " + millis + " ms");
                limits.accountingPauses(bng, millis);
            });
        }
    }

    /** The segments have no leader for longer than an interval. */
    private void interrupt(Set<Integer> segments) {
        run.trace().log(null, () -> "segments " + segments + " go down");
        interruptions++;
        limits.outageBegan();
        outages.setLostSegments(segments);
        cluster.suspendExpiry(true);
        cluster.run(random.between(140_000, 200_000));
        outages.setLostSegments(Set.of());
        cluster.suspendExpiry(false);
    }
}
