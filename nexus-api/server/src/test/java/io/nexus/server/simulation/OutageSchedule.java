package io.nexus.server.simulation;

import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.function.Consumer;

/**
 * The schedule of the basic and the extended {@link Model}. BNGs reboot or {@linkplain BngFailure fail}, and depending on the {@link Hazard}s, components have
 * {@link Outages} and FreeRADIUS replays a {@link DetailFile}. None of this may end a lease in use, so even a full pool must cause no duplicate.
 */
final class OutageSchedule implements FaultSchedule {
    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final Outages outages;
    private final RadiusServer server;
    private final Limits limits;
    private final AbandonedLeases abandoned;

    OutageSchedule(Run run, SimulatedCluster cluster, Outages outages, Observations seen) {
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        this.outages = outages;
        server = new RadiusServer(run, cluster, outages);
        limits = new OutageLimits(run);
        abandoned =
                run.observe(new AbandonedLeases(run, address -> seen.tables().useOf(address) != null));
    }

    @Override
    public Limits limits() {
        return limits;
    }

    @Override
    public void receive(Packet packet, Consumer<Answer> bng) {
        server.receive(packet, bng);
    }

    @Override
    public void run(Topology topology) {
        RandomStream random = run.scheduleRandom();
        boolean hasFailure = run.model().has(Hazard.BNG_FAILURE);
        if (hasFailure) {
            run.observe(new BngFailure(run, topology)).plan();
        }
        boolean hasTwins = run.model().has(Hazard.TWINS_AT_QUIET_BNG);
        if (hasTwins) {
            QuietBngTwins.plan(run, topology);
        } else {
            topology.lines.forEach(AccessLine::dialLater);
        }
        for (int reboots = hasFailure || hasTwins ? 0 : random.between(0, 3); reboots > 0; reboots--) {
            loop.after(
                    random.between(0, run.model().trafficMillis()),
                    () -> reboot(random.oneOf(topology.bngs), topology));
        }
        if (run.model().has(Hazard.OUTAGES)) {
            outages.plan(
                    topology.bngs,
                    cluster.pools().stream().map(PoolEntry::segment).sorted().toList());
        }
        if (run.model().has(Hazard.DETAIL_FILES)) {
            server.detailFile().plan();
        }
        abandoned.watch((bng, since) ->
                outages.hasAffected(bng, since) || server.detailFile().wasInUseSince(since));
        cluster.run(run.model().trafficMillis());
    }

    @Override
    public boolean isOver() {
        return server.isOver();
    }

    private void reboot(Bng bng, Topology topology) {
        if (!bng.admitsLogins()) {
            return;
        }
        run.trace().reached(Scenario.REBOOT);
        if (topology.sharedIdentifier && topology.bngs.size() > 1 && bng.profile.accountingOn()) {
            run.trace().reached(Scenario.REBOOT_WITH_SHARED_IDENTIFIER);
        }
        long failedMillis = loop.now();
        List<AccessLine> online = topology.linesAt(bng).stream()
                .filter(line -> line.connection() != null)
                .toList();
        online.forEach(AccessLine::loseBng);
        bng.reboot(() -> cluster.afterQueuedRestarts(() -> online.stream()
                .filter(line -> line.lastRequestMillis() <= failedMillis)
                .forEach(AccessLine::restartAnswered)));
    }
}
