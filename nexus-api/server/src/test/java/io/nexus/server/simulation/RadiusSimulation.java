package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One seeded run: up to three BNGs of one {@link Population} send RADIUS traffic to three nodes, under the {@link FaultSchedule} of a
 * {@link Model}. The BNGs follow RFC 2865, 2866 and 2869 in the dialects of {@link BngProfile}. {@link SafetyChecker},
 * {@link Recovery} and {@link QualityChecker} judge the run, and {@link Exemption} lists what they excuse.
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
 *       {@link ImpatientSchedule} has unlimited loss.
 *   <li>A per-family or per-link session stops before the server has received any report of a sibling that goes on. That
 *       Stop looks like the Stop of the only session. A service session names its parent, so it may stop at any time.
 *   <li>Two service sessions that only Acct-Multi-Session-Id relates overlap, as the server sees them, before their parent has reported, and
 *       the login had no session id. They look like the links of a bundle.
 *   <li>A connection had several sessions, the first report of one arrives after the line's next login, and no session
 *       id, Class or service attribute ties it to its own login. It looks like the first report of the new login.
 *   <li>Two lines at one BNG have the same user name and MAC address or circuit id, and no port id or circuit id tells
 *       them apart.
 *   <li>Two BNGs agree in all the identifying attributes that one of them sends.
 *   <li>A login overtakes an Accounting-On that does not tell when the BNG restarted. Acct-Delay-Time omits the time in
 *       the network, so the network delays an Accounting-On only if it has an Event-Timestamp from a correct clock.
 *   <li>A session id is reused within 12 s (40 s if only a wrong clock dates it), across a jump of the BNG's clock, or by a BNG whose Stop cannot be dated.
 *   <li>A report is replayed without Acct-Delay-Time, and neither a correct Event-Timestamp nor a unique session id from
 *       its login places it.
 *   <li>Two lines have the same static address outside all pools.
 *   <li>A second line of a user name sends what the first would send to redial. The run then continues as if the first
 *       had gone offline without a Stop. That is so for the same MAC address at another BNG while the first BNG is
 *       silent, and for an equal request without Request Authenticator before the first line's Start. For a static
 *       address it is also so for the same MAC address at another BNG, the same IMSI or NAS-Port, and any login before
 *       the first line's Start, unless the circuit ids differ. The last cases also pass the second-line policy.
 * </ul>
 */
final class RadiusSimulation {
    /**
     * The outcome of a run; see {@link Verdict}.
     *
     * @param setup the faults, the ISP and the BNGs of the run
     * @param logins those that have led to a connection
     * @param tasks the number of scheduled tasks, which shows whether two runs have diverged
     */
    record Result(
            String setup,
            List<Violation> failures,
            Map<Kind, Integer> counts,
            Map<Verdict.Excuse, Integer> excused,
            Map<LoginCounter.Outcome, Integer> outcomes,
            Set<Enum<?>> scenarios,
            int logins,
            long tasks) {}

    private RadiusSimulation() {}

    static Result run(Setup setup) {
        return run(new Run(setup));
    }

    static Result run(Run run) {
        Outages outages = new Outages(run);
        PoolSettings settings = run.model().hasChurn() ? PoolSettings.random(run.setupRandom()) : PoolSettings.DEFAULT;
        try (SimulatedCluster cluster = new SimulatedCluster(run, outages)) {
            run.isp().provision(run, cluster, settings);
            Observations seen = Observations.of(run, cluster);
            TrueHistory history = run.observe(new TrueHistory(run, cluster, seen.tables()));
            FaultSchedule schedule = schedule(run, cluster, outages, seen, history);
            Topology topology = new Topology(run, new Network(run, schedule::receive));
            String setup = Stream.concat(
                            Stream.of(run.model(), run.faults(), run.isp(), settings), topology.bngs.stream())
                    .map(Object::toString)
                    .collect(Collectors.joining("\n"));

            Refusals refusals = new Refusals(run, seen, topology.lines);
            run.observe(schedule.limits());
            run.observe(new SafetyChecker(run, cluster, seen, schedule.limits()));
            run.observe(new AnswerChecker(run, cluster));
            run.observe(new LoginCounter(run));
            QualityChecker quality =
                    run.observe(new QualityChecker(run, seen.leases(), refusals, settings, cluster.clocks));

            schedule.run(topology);
            history.check();
            run.observe(new Recovery(run, cluster, seen.leases(), refusals, topology.lines, schedule))
                    .check();

            Verdict verdict = run.verdict();
            return new Result(
                    setup,
                    verdict.failures,
                    verdict.counts,
                    verdict.excused,
                    verdict.logins,
                    run.trace().scenarios(),
                    quality.logins(),
                    run.loop().tasks());
        }
    }

    private static FaultSchedule schedule(
            Run run, SimulatedCluster cluster, Outages outages, Observations seen, TrueHistory history) {
        if (run.model().hasDisasters()) {
            return new DisasterSchedule(run, cluster, outages, seen, history);
        }
        return run.model().isImpatient()
                ? new ImpatientSchedule(run, cluster, outages, seen)
                : new OutageSchedule(run, cluster, outages, seen);
    }
}
