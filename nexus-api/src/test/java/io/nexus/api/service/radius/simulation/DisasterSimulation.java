package io.nexus.api.service.radius.simulation;

import io.nexus.api.local.LocalCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One seeded run with the BNGs, lines and faults of {@link RadiusSimulation}, under random {@link PoolSettings}, and with one
 * or two disasters:
 *
 * <ul>
 *   <li>One or all segments lose up to four minutes of writes. A <em>repair</em> follows: a restore or a forced recovery
 *       ({@link Repairs}). The accounting of a BNG may return later than its logins.
 *   <li>The wall clock of all nodes is between 40 s and a year off, until a time service corrects it ({@link NodeClocks}).
 * </ul>
 *
 * <p>The run checks these invariants:
 *
 * <ol>
 *   <li>No address is on two lines, even in a full pool. {@link Lookalikes} remain excluded.
 *   <li>Nexus ends no session: no lease in use ends, and after the repair the nodes answer each report and let a session
 *       authenticate again. {@link SurvivingSessions} checks these two.
 *   <li>A pool learns for at most three intervals if each of its BNGs reports to it ({@link LearningDeadline}).
 *   <li>While a line has an address, the history names that line or warns. It does not warn about an undisturbed period
 *       ({@link TrueHistory}).
 *   <li>No Access-Accept asks for a much shorter interval than its BNG uses.
 * </ol>
 *
 * <p>An address is <em>forgotten</em> if only lost writes show its use. The invariants have these exceptions:
 *
 * <ul>
 *   <li>A forgotten address that no report has named is protected only for 1.25 requested intervals after the repair, or until
 *       the operator ends the wait. If the pool still knows a running session of its BNG, that time counts from the return of
 *       the BNG's accounting. The history need not warn about the address once the pool has resumed.
 *   <li>A login gets a forgotten address if its BNG has reused the id of the restored session, and the line looks the same.
 *   <li>The Stop of one link, family or service may end a lease from before the repair, whose other sessions may be forgotten.
 *   <li>A pool that learns may refuse to authenticate a session again if the pool has forgotten it, the request has no session
 *       id, the reports have another user name, or a packet took the second proxy.
 *   <li>A pool may learn for longer behind a second proxy, behind a detail file, under a wrong clock, or after an earlier outage or replay,
 *       whose gap may look like an interval.
 *   <li>The history may have the user name of the reports instead of the login's, and for a static address that no report has named
 *       the MAC address of the name's previous login. After a wrong clock it may be five seconds off.
 *   <li>The history may warn about any period after a report that looks like a conflict, a wrong clock of a BNG, a replayed
 *       detail file, an earlier holder's Stop without Acct-Delay-Time, or the repair of a log with a wrong time.
 *   <li>If a forgotten login took a suspect address, the history may warn until a report resumes the lease.
 * </ul>
 *
 * <p>The runs exclude two errors that no node can detect: a clock that is corrected while all nodes are off, and a restore
 * into an empty cluster whose clocks are a year off.
 */
final class DisasterSimulation {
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
    private final SurvivingSessions sessions;
    private final RadiusServer server;
    private final Topology topology;
    private final Map<Bng, Long> accountingFromMillis = new HashMap<>();
    private int interruptions;

    /** The restored rows may have lease times that the gaps of a replayed detail file have stretched. */
    private boolean restoresReplayedReports;

    private DisasterSimulation(Run run, SimulatedCluster cluster, Outages outages) {
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        this.outages = outages;
        repairs = new Repairs(run, cluster);
        deadline = new LearningDeadline(run, cluster);
        history = new TrueHistory(run, cluster);
        sessions = new SurvivingSessions(run, cluster, deadline, history);
        cluster.listenToRows(sessions::rowChanged);
        server = new RadiusServer(run, cluster, sessions, outages);
        topology = new Topology(run, new Network(run, this::receive), sessions);
    }

    static RadiusSimulation.Result run(long seed, int featureLevel) {
        return run(seed, featureLevel, Model::withDisasters);
    }

    static RadiusSimulation.Result run(long seed, int featureLevel, Function<EventLoop, Model> model) {
        EventLoop loop = new EventLoop(seed);
        Run run = new Run(
                featureLevel, loop, new Trace(loop), Faults.random(loop), Isp.random(loop, true), model.apply(loop));
        Outages outages = new Outages(run);
        PoolSettings settings = PoolSettings.random(loop);
        try (SimulatedCluster cluster = new SimulatedCluster(run, outages)) {
            run.isp().provision(run, cluster, settings);
            DisasterSimulation simulation = new DisasterSimulation(run, cluster, outages);
            simulation.runTraffic();
            return RadiusSimulation.Result.of(run, settings, simulation.topology);
        } catch (RuntimeException e) {
            throw new AssertionError("seed " + seed + " failed", e);
        }
    }

    private void receive(Packet packet, Consumer<Answer> bng) {
        if (packet.isAccessRequest() || loop.now() >= accountingFromMillis.getOrDefault(packet.bng(), 0L)) {
            server.receive(packet, bng);
        }
    }

    private void runTraffic() {
        cluster.detectFailures();
        topology.lines.forEach(AccessLine::dialLater);
        if (run.model().has(Hazard.DETAIL_FILES)) {
            server.detailFile().plan();
        }
        if (loop.chance(0.4)) {
            loop.after(loop.between(0, 900_000), () -> reboot(loop.oneOf(topology.bngs)));
        }
        cluster.run(loop.chance(0.1) ? 0 : loop.between(10_000, 240_000));
        switch (loop.between(0, 7)) {
            case 0, 1 -> {
                loseWrites(false);
                deadline.watch(loop.between(10_000, 240_000), this::mayLearnLonger);
                loseWrites(false);
            }
            case 2 -> runWithWrongClock();
            case 3 -> {
                runWithWrongClock();
                loseWrites(false);
            }
            case 4 -> loseWrites(true);
            default -> loseWrites(false);
        }
        deadline.watch(run.isp().longestLeaseMillis() + 60_000, this::mayLearnLonger);
        sessions.riskAccepted();
        repairs.endLearning();
        cluster.run(120_000);
        history.check();
    }

    private boolean mayLearnLonger(long sinceMillis) {
        return interruptions > 1
                || restoresReplayedReports
                || run.model().has(Hazard.SECOND_PROXY)
                || server.detailFile().wasInUseSince(sinceMillis)
                || cluster.clocks.wrongUntilMillis() >= sinceMillis;
    }

    private void reboot(Bng bng) {
        topology.linesAt(bng).forEach(line -> line.hangUp(false));
        bng.reboot(() -> {});
    }

    /** The wall clock jumps while the nodes run, or is wrong when they start. */
    private void runWithWrongClock() {
        boolean restarts = loop.chance(0.75);
        if (restarts) {
            interrupt(SEGMENTS);
            sessions.outageEnded();
        }
        setWrongClock(CLOCK_ERRORS);
        if (restarts) {
            cluster.clocks.restart();
        }
        cluster.run(160_000);
    }

    /** A time service corrects the wall clock later. The operator may then restart the nodes or confirm the time. */
    private void setWrongClock(List<Duration> errors) {
        boolean isAhead = loop.chance(0.5);
        run.trace().reached(isAhead ? Scenario.NODE_CLOCK_AHEAD : Scenario.NODE_CLOCK_BEHIND);
        NodeClocks clocks = cluster.clocks;
        clocks.setError(loop.oneOf(errors).toMillis() * (isAhead ? 1 : -1));
        int millis = loop.between(20_000, 120_000);
        loop.after(millis, () -> clocks.setError(0));
        if (loop.chance(0.7)) {
            loop.after(millis + loop.between(5_000, 30_000), loop.chance(0.5) ? clocks::restart : clocks::confirm);
        }
    }

    /** Takes a backup or stops a replica now, loses the quorum later, and repairs the cluster from the old rows. */
    private void loseWrites(boolean hasWrongClock) {
        boolean restores = loop.chance(0.5);
        Set<Integer> segments = restores || hasWrongClock || loop.chance(0.5)
                ? SEGMENTS
                : Set.of(loop.oneOf(List.copyOf(cluster.pools())).segment());
        long lostFromMillis = loop.now();
        Map<Integer, SegmentImage> old = images(segments);
        run.trace().log(null, () -> "writes to segments " + segments + " will be lost from now on");
        cluster.run(loop.between(1_000, 120_000));
        Map<Integer, SegmentImage> newer = loop.chance(0.5) ? images(segments) : old;
        restoresReplayedReports =
                server.detailFile().wasInUseSince(lostFromMillis - run.isp().longestLeaseMillis());
        cluster.run(loop.between(1_000, 120_000));

        interrupt(segments);
        for (Bng bng : topology.bngs) {
            if (loop.chance(0.2)) {
                accountingFromMillis.put(bng, loop.now() + loop.between(0, 200_000));
            }
        }
        history.writesLost(old, lostFromMillis);
        if (hasWrongClock) {
            // An empty cluster has no log by which it could tell that a date is implausible.
            setWrongClock(restores ? CLOCK_ERRORS.subList(0, 3) : CLOCK_ERRORS);
        }
        cluster.clocks.restart();
        sessions.forget(segments, lostFromMillis, bng -> accountingFromMillis.getOrDefault(bng, 0L));
        run.trace().log(null, () -> restores ? "restore begins" : "forced recovery begins");
        if (restores) {
            repairs.restore(old);
        } else {
            repairs.recover(old, newer);
        }
        run.trace().log(null, () -> "repair ends");
        sessions.outageEnded();
    }

    /** The segments have no leader for longer than an interval. */
    private void interrupt(Set<Integer> segments) {
        run.trace().log(null, () -> "segments " + segments + " go down");
        interruptions++;
        sessions.outageBegan();
        outages.setLostSegments(segments);
        cluster.suspendExpiry(true);
        cluster.run(loop.between(140_000, 200_000));
        outages.setLostSegments(Set.of());
        cluster.suspendExpiry(false);
    }

    private Map<Integer, SegmentImage> images(Set<Integer> segments) {
        Map<Integer, SegmentImage> images = new TreeMap<>();
        segments.forEach(segment -> images.put(segment, cluster.image(segment)));
        return images;
    }
}
