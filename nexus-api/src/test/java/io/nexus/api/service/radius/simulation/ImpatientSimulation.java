package io.nexus.api.service.radius.simulation;

import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.function.Function;

/**
 * One seeded run with the BNGs, lines and faults of {@link RadiusSimulation}, under random {@link PoolSettings}. In addition:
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
 * <p>{@link RunningSessions} checks these invariants:
 *
 * <ol>
 *   <li>Whatever is lost, no other line gets an address in use while its pool or group has a free or softly held one. A
 *       request for a static address is served, and {@link Lookalikes} remain excluded.
 *   <li>A lease in use ends only after unlimited loss, after an Accounting-On, or while none of its running
 *       sessions has committed a report with the line's remote id. If a node has answered a session's first report during a failover,
 *       the lease may also end, but its address must become suspect.
 *       A failed path, a cut-off node or a long interval therefore causes no duplicate even in a full pool.
 *   <li>With the same exceptions, a node answers each Interim-Update of a session whose first report has reached its replica.
 *   <li>After a real restart, every line that was online gets back in at its first attempt. The one-line policy may still
 *       refuse a line with a shared user name, and a full pool may give an unreserved static address to another line.
 *       After a permitted duplicate, a static address may pass to the session at another BNG that reported it in conflict.
 * </ol>
 */
final class ImpatientSimulation {
    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final RunningSessions checker;
    private final AccountingPaths paths;
    private final Network network;
    private final Topology topology;

    private ImpatientSimulation(Run run, SimulatedCluster cluster, Outages outages) {
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        checker = new RunningSessions(run, cluster.capacities());
        cluster.listenToRows(checker::rowChanged);
        paths = new AccountingPaths(run, cluster, checker, outages);
        network = new Network(run, paths::receive);
        topology = new Topology(run, network, checker);
        if (run.model().has(Hazard.OUTAGES)) {
            outages.plan(
                    topology.bngs,
                    cluster.pools().stream().map(PoolEntry::segment).sorted().toList());
        }
    }

    static RadiusSimulation.Result run(long seed, int featureLevel) {
        return run(seed, featureLevel, Model::impatient);
    }

    static RadiusSimulation.Result run(long seed, int featureLevel, Function<EventLoop, Model> model) {
        EventLoop loop = new EventLoop(seed);
        Faults faults = Faults.random(loop);
        Isp isp = Isp.random(loop, true);
        Model chosen = model.apply(loop);
        Run run = new Run(
                featureLevel,
                loop,
                new Trace(loop),
                chosen.hasFailovers() ? faults.withLongestLag() : faults,
                isp,
                chosen);
        Outages outages = new Outages(run);
        PoolSettings settings = PoolSettings.random(loop);
        try (SimulatedCluster cluster = new SimulatedCluster(run, outages)) {
            run.isp().provision(run, cluster, settings);
            ImpatientSimulation simulation = new ImpatientSimulation(run, cluster, outages);
            simulation.runTraffic();
            simulation.restartAndReturn();
            return RadiusSimulation.Result.of(run, settings, simulation.topology);
        } catch (RuntimeException e) {
            throw new AssertionError("seed " + seed + " failed", e);
        }
    }

    private void runTraffic() {
        int end = run.model().trafficMillis();
        cluster.detectFailures();
        if (run.model().hasFailovers()) {
            cluster.exchangeHeartbeats();
        }
        for (AccessLine line : topology.lines) {
            line.dialLater();
            if (loop.chance(0.3)) {
                int from = loop.between(0, end / 2);
                loop.after(
                        from,
                        () -> paths.loseReports(
                                line, loop.oneOf(List.of(0.6, 1.0, 1.0)), loop.between(end / 4, end - from)));
            }
        }
        int from = loop.between(60_000, end);
        while (from < end - 30_000) {
            int millis = Math.min(end - from, loop.between(20_000, 450_000));
            loop.after(from, loop.chance(0.5) ? () -> paths.failPath(millis) : () -> paths.cutOffNode(millis));
            from += millis + loop.between(1_000, 200_000);
        }
        for (int left = loop.between(0, 2); left > 0; left--) {
            loop.after(loop.between(0, end - 100_000), () -> reloadOrRestart(loop.oneOf(topology.bngs)));
        }
        cluster.run(end);
    }

    private void reloadOrRestart(Bng bng) {
        if (!bng.admitsLogins()) {
            return;
        }
        if (loop.chance(0.75)) {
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
        network.heal();
        cluster.run(Bng.DRAIN_MILLIS);
        Bng bng = loop.oneOf(topology.lines).bng();
        List<AccessLine> online =
                topology.linesAt(bng).stream().filter(checker::ownsAllAddresses).toList();
        restart(
                bng,
                () -> online.forEach(line -> loop.after(loop.between(3_000, 6_000), () -> {
                    checker.expectReturn(line);
                    line.logIn(Packet.Delivery.RELIABLE);
                })));
        cluster.run(100_000);
    }
}
