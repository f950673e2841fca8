package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.function.Consumer;

/**
 * The schedule of the impatient {@link Model}, which runs under random {@link PoolSettings}:
 *
 * <ul>
 *   <li>A session stays with one of the {@link AccountingPaths}, and may have an interval of its own.
 *   <li>A BNG may hang up after six seconds of silence, and may send Accounting-On while its sessions go on.
 *   <li>One after another, paths fail and nodes are cut off. A cut-off node acknowledges the reports that it may.
 *   <li>A line may lose any number of reports in a row.
 *   <li>The nodes write no session records.
 *   <li>With {@linkplain Model#withFailovers failovers}, the nodes announce their dropped reports in heartbeats.
 * </ul>
 *
 * <p>At the end, a BNG really restarts. Each of its lines that was online should get back in at its first attempt.
 */
final class ImpatientSchedule implements FaultSchedule {
    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final SimulatedCluster cluster;
    private final Outages outages;
    private final Observations seen;
    private final ImpatientLimits limits;
    private final AccountingPaths paths;
    private Topology topology;

    ImpatientSchedule(Run run, SimulatedCluster cluster, Outages outages, Observations seen) {
        this.run = run;
        this.loop = run.loop();
        this.random = run.scheduleRandom();
        this.cluster = cluster;
        this.outages = outages;
        this.seen = seen;
        limits = new ImpatientLimits(run, cluster, seen);
        paths = new AccountingPaths(run, cluster, limits, outages);
    }

    @Override
    public Limits limits() {
        return limits;
    }

    @Override
    public void receive(Packet packet, Consumer<Answer> bng) {
        paths.receive(packet, bng);
    }

    @Override
    public void run(Topology topology) {
        this.topology = topology;
        if (run.model().has(Hazard.OUTAGES)) {
            outages.plan(
                    topology.bngs,
                    cluster.pools().stream().map(PoolEntry::segment).sorted().toList());
        }
        runTraffic();
        restartAndReturn();
    }

    private void runTraffic() {
        int end = run.model().trafficMillis();
        cluster.detectFailures();
        if (run.model().hasFailovers()) {
            cluster.exchangeHeartbeats();
        }
        for (AccessLine line : topology.lines) {
            line.dialLater();
            if (random.chance(0.3)) {
                int from = random.between(0, end / 2);
                loop.after(
                        from,
                        () -> paths.loseReports(
                                line, random.oneOf(List.of(0.6, 1.0, 1.0)), random.between(end / 4, end - from)));
            }
        }
        int from = random.between(60_000, end);
        while (from < end - 30_000) {
            int millis = Math.min(end - from, random.between(20_000, 450_000));
            loop.after(from, random.chance(0.5) ? () -> paths.failPath(millis) : () -> paths.cutOffNode(millis));
            from += millis + random.between(1_000, 200_000);
        }
        for (int left = random.between(0, 2); left > 0; left--) {
            loop.after(random.between(0, end - 100_000), () -> reloadOrRestart(random.oneOf(topology.bngs)));
        }
        cluster.run(end);
    }

    private void reloadOrRestart(Bng bng) {
        if (!bng.admitsLogins()) {
            return;
        }
        if (random.chance(0.75)) {
            topology.linesAt(bng).forEach(line -> line.doubt(Exemption.FALSE_RESTART));
            bng.reload();
        } else {
            restart(bng, () -> {});
        }
    }

    private void restart(Bng bng, Runnable announced) {
        topology.linesAt(bng).forEach(line -> line.hangUp(false));
        bng.reboot(announced);
    }

    /** No other line or link logs in meanwhile, because a newcomer may rightly take the last address. */
    private void restartAndReturn() {
        topology.lines.forEach(AccessLine::retire);
        run.heal();
        cluster.run(Bng.DRAIN_MILLIS);
        Bng bng = random.oneOf(topology.lines).bng();
        List<AccessLine> online =
                topology.linesAt(bng).stream().filter(limits::ownsAllAddresses).toList();
        List<AccessLine> relearnt =
                online.stream().filter(limits::mayBeKnownAsAnotherLine).toList();
        restart(
                bng,
                () -> online.forEach(line ->
                        loop.after(random.between(3_000, 6_000), () -> checkReturn(line, relearnt.contains(line)))));
        cluster.run(100_000);
    }

    private void checkReturn(AccessLine line, boolean isRelearnt) {
        if (!seen.spare().hasSpareSince(Answer.IPV4, loop.now(), cluster.reservations())) {
            run.trace().reached(Scenario.RETURN_TO_FULL_POOL);
        }
        line.logIn(Packet.Delivery.RELIABLE);
        loop.after(Faults.TRANSIT_MILLIS_MAX, () -> {
            if (line.connection() == null
                    || line.connection().addresses().size() < run.isp().families()) {
                // The restart passes a static address to a session at another BNG that has reported it in conflict.
                boolean isPassedOn = seen.leases()
                        .active()
                        .anyMatch(lease -> lease.address.equals(line.staticAddress()) && lease.line == null);
                // A lost Stop at another BNG keeps the lease, and a new remote id makes the line look like a second
                // one.
                boolean isRelabelled = seen.leases()
                        .active()
                        .anyMatch(lease -> line.equals(lease.line)
                                && lease.bngs.size() > 1
                                && line.hasChangedPlanSince(lease.beganMillis));
                run.finding(Kind.REFUSED_AFTER_RESTART, line, line.staticAddress())
                        .unless(Exemption.LINE_AWAITS_EVIDENCE, isPassedOn || isRelearnt || isRelabelled)
                        .report(line + " is not back");
            }
        });
    }
}
