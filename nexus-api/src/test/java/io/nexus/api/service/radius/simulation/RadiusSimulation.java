package io.nexus.api.service.radius.simulation;

import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One seeded run: up to three BNGs and nine lines send RADIUS traffic to three nodes, and {@link Invariants} checks every
 * lease and answer. The BNGs follow RFC 2865, 2866 and 2869 in the dialects of {@link BngProfile}. The {@link Model} says
 * which {@link Hazard}s the run has.
 *
 * <p>Bounds of the fault model:
 *
 * <ul>
 *   <li>A packet or an answer is in the network for up to 8 s, and may be lost or arrive twice. A BNG transmits a request
 *       up to four times, 5 s apart, and may buffer a Stop for up to 400 s.
 *   <li>A Raft command takes up to 1.5 s each way. It may fail, be applied twice, or be applied after its caller gave up.
 *       A replica lags up to 3 s. The pools and the ISP do not change during a run, and the clocks of the nodes and of
 *       FreeRADIUS agree.
 *   <li>An outage lasts up to 1,400 s, which is more than seven of the shortest leases.
 *   <li>A reboot takes at least 40 s, so only a detail file delivers a packet from before it afterwards.
 *   <li>A report carries the login's User-Name, its Class, or one of its pool addresses. That of a gateway with poor
 *       identities carries one of the last two.
 * </ul>
 *
 * <p>The runs exclude these situations, which no server can decide from the packets:
 *
 * <ul>
 *   <li>A session loses two reports in a row, unless an outage silences its whole BNG for an interval and 40 s. Shorter
 *       interruptions can leave the same packets as a lost Stop. So can regular outages; see {@link ApparentIntervals}.
 *       {@link ImpatientSimulation} has unlimited loss.
 *   <li>A per-family or per-link session stops before the server has received any report of a sibling that goes on. That
 *       Stop looks like the Stop of the only session. A service session names its parent, so it may stop at any time.
 *   <li>Two service sessions that only Acct-Multi-Session-Id relates run at once before their parent has reported, and
 *       the login had no session id. They look like the links of a bundle.
 *   <li>A connection had several sessions, the first report of one arrives after the line's next login, and no session
 *       id, Class or service attribute ties it to its own login. It looks like the first report of the new login.
 *   <li>Two lines at one BNG have the same user name and MAC address or circuit id, and no port id or circuit id tells
 *       them apart.
 *   <li>Two BNGs agree in all the identifying attributes that one of them sends.
 *   <li>A login overtakes an Accounting-On that does not tell when the BNG restarted. Acct-Delay-Time omits the time in
 *       the network, so the network delays an Accounting-On only if it has an Event-Timestamp from a correct clock.
 *   <li>A session id is reused within 12 s, across a jump of the BNG's clock, or by a BNG whose Stop cannot be dated.
 *   <li>A report is replayed without Acct-Delay-Time, and neither a correct Event-Timestamp nor a unique session id from
 *       its login places it.
 *   <li>Two lines have the same static address outside all pools.
 *   <li>A second line of a user name sends what the first would send to redial. The run then continues as if the first
 *       had gone offline without a Stop. That is so for the same MAC address at another BNG while the first BNG is
 *       silent, and for an equal request without Request Authenticator before the first line's Start. For a static
 *       address it is also so for the same MAC address at another BNG, the same IMSI or NAS-Port, and any login before
 *       the first line's Start, unless the circuit ids differ. The last cases also pass the second-line policy.
 * </ul>
 *
 * <p>The basic model permits one defect of the closed feature levels. If a login has no session id, and a command of its
 * Start fails while a replica may lag behind the login, another session's Stop may end the lease of an address
 * that the Start did not name. The run then continues as if the line had gone offline without a Stop.
 *
 * <p>The invariants that do not concern duplicate addresses have exceptions:
 *
 * <ul>
 *   <li>A redial may get another address if nothing in its Access-Request identifies the line, or if a late report of
 *       another line has named its address. In the extended model it may also if only its MAC address identifies it and
 *       the lease has seen a login or a late Start from a second BNG or proxy, if two of its sessions report one address, or if it gets another lease
 *       of its own. After a Stop, it may also get another one if its user name is shared, a fault hit the line, or the
 *       release has not reached every replica. In the basic model, a redial may get back a lease that its line has left
 *       at another BNG, because feature level 1 does not prefer a line's latest lease. A redial in that model may also
 *       miss its lease if another line has the same user name and IAID in another pool of the group.
 *   <li>A session may lose its address at a re-authentication if none of its reports has arrived, and another line of its
 *       user name has been granted that address as a static one. That line may be online.
 *   <li>A line's leases may outlast its last Stop after a doubt: a fault hit the line, a Stop was missing or overtook a
 *       report, a login had no Start, the bundle had more links than a lease lists, the BNG's clock jumped, the first
 *       session named only IPv6 or may have reused an id, or nothing tied a lease to its reports or
 *       ruled it out for a look-alike's. They may outlast an
 *       Accounting-On that is identical to an earlier one, that took the second proxy, or whose clock is minutes
 *       or hours off. In the basic model, it is also a doubt if a lease begins while a node processes a Stop of the line's
 *       previous bundle that names no address of that family. In the extended model, it is one if a login does not identify
 *       its line, and a late Start of another line with its user name and BNG names its address. That Start must arrive
 *       over 5 s after its own Stop, not counting its Acct-Delay-Time.
 *   <li>An unused lease may last four lease times instead of 1.5 if its last use was soon after an outage. It has no
 *       limit if one of its packets took the second proxy, which looks like another BNG with the same names. From
 *       feature level 3 on, it has none if one of its sessions has neither shown the requested interval nor sent an
 *       unambiguous Stop.
 *   <li>From feature level 3 on, a restart without Acct-Delay-Time may keep its addresses from other lines for 1.5 intervals.
 *   <li>A partial login may pass the second-line policy if a fault kept it from a pool. In the extended model, so may a
 *       line that has a lease already, one whose node has not yet learnt of the other line, and one whose other line is
 *       overdue.
 * </ul>
 */
final class RadiusSimulation {

    /** Longer than a BNG buffers and retransmits a Stop. */
    private static final int WIND_DOWN_MILLIS = 500_000;

    /** Replaces the default of seven days once all lines are offline. */
    private static final int SILENCE_LIMIT_MILLIS = 300_000;

    /** Flapping can make Nexus expect reports at long intervals, which moves the deadlines far beyond a lease time. */
    private static final int DRAIN_LEASES_MILLIS_MAX = 4 * 3_600_000;

    private final Run run;
    private final EventLoop loop;
    private final Isp isp;
    private final Outages outages;
    private Invariants invariants;
    private Topology topology;

    /**
     * The outcome of a run.
     *
     * @param setup the faults, the ISP and the BNGs of the run
     * @param tasks the number of scheduled tasks, which shows whether two runs have diverged
     */
    record Result(String setup, List<Violation> violations, Set<Scenario> scenarios, long tasks) {
        static Result of(Run run, PoolSettings pools, Topology topology) {
            String setup = Stream.concat(Stream.of(run.model(), run.faults(), run.isp(), pools), topology.bngs.stream())
                    .map(Object::toString)
                    .collect(Collectors.joining("\n"));
            return new Result(
                    setup,
                    run.trace().violations(),
                    run.trace().scenarios(),
                    run.loop().tasks());
        }
    }

    private RadiusSimulation(
            long seed, int featureLevel, Function<EventLoop, Model> model, Function<EventLoop, Faults> faults) {
        loop = new EventLoop(seed);
        isp = Isp.random(loop, featureLevel >= FeatureLevel.LEVEL_1);
        run = new Run(featureLevel, loop, new Trace(loop), faults.apply(loop), isp, model.apply(loop));
        outages = new Outages(run);
    }

    static Result run(
            long seed, int featureLevel, Function<EventLoop, Model> model, Function<EventLoop, Faults> faults) {
        RadiusSimulation simulation = new RadiusSimulation(seed, featureLevel, model, faults);
        try (SimulatedCluster cluster = new SimulatedCluster(simulation.run, simulation.outages)) {
            return simulation.drive(cluster);
        } catch (RuntimeException e) {
            throw new AssertionError("seed " + seed + " failed", e);
        }
    }

    private Result drive(SimulatedCluster cluster) {
        isp.provision(run, cluster, PoolSettings.DEFAULT);
        invariants = new Invariants(run, cluster.capacities());
        cluster.listen(invariants);
        RadiusServer server = new RadiusServer(run, cluster, invariants, outages);
        topology = new Topology(run, new Network(run, server::receive), invariants);
        topology.lines.forEach(AccessLine::dialLater);
        for (int reboots = loop.between(0, 3); reboots > 0; reboots--) {
            loop.after(loop.between(0, run.model().trafficMillis()), () -> reboot(loop.oneOf(topology.bngs), cluster));
        }
        if (run.model().isExtended()) {
            planHazards(cluster, server.detailFile());
        }
        cluster.run(run.model().trafficMillis());
        topology.lines.forEach(AccessLine::retire);
        cluster.run(Bng.DRAIN_MILLIS);
        topology.lines.forEach(line -> line.hangUp(loop.chance(0.7)));
        cluster.run(WIND_DOWN_MILLIS + isp.longestLeaseMillis());
        if (run.model().isExtended()) {
            cluster.limitSilence(SILENCE_LIMIT_MILLIS);
            for (long left = DRAIN_LEASES_MILLIS_MAX;
                    left > 0 && invariants.hasLeases();
                    left -= SILENCE_LIMIT_MILLIS) {
                cluster.run(SILENCE_LIMIT_MILLIS);
            }
        }
        invariants.finished();
        return Result.of(run, PoolSettings.DEFAULT, topology);
    }

    private void planHazards(SimulatedCluster cluster, DetailFile detailFile) {
        if (run.model().has(Hazard.OUTAGES)) {
            outages.plan(
                    topology.bngs,
                    cluster.pools().stream().map(PoolEntry::segment).sorted().toList());
        }
        if (run.model().has(Hazard.DETAIL_FILES)) {
            detailFile.plan();
        }
        invariants
                .abandonedLeases()
                .watch((bng, since) -> outages.hasAffected(bng, since) || detailFile.wasInUseSince(since));
    }

    private void reboot(Bng bng, SimulatedCluster cluster) {
        if (!bng.admitsLogins()) {
            return;
        }
        run.trace().reached(Scenario.REBOOT);
        if (topology.sharedIdentifier && topology.bngs.size() > 1 && bng.profile.accountingOn()) {
            run.trace().reached(Scenario.REBOOT_WITH_SHARED_IDENTIFIER);
        }
        long failedMillis = loop.now();
        List<AccessLine> attached = topology.linesAt(bng);
        List<AccessLine> undisturbed = attached.stream()
                .filter(line -> line.connection() != null && invariants.isUndisturbed(line))
                .toList();
        attached.forEach(line -> line.hangUp(false));
        // An Accounting-On ends the sessions as their Stops would.
        attached.stream().filter(line -> bng.profile.accountingOn()).forEach(invariants::stopped);
        bng.reboot(() -> cluster.afterQueuedRestarts(() -> undisturbed.stream()
                .filter(line -> line.lastRequestMillis() <= failedMillis)
                .forEach(invariants::rebooted)));
    }
}
