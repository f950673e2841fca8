package io.nexus.server.simulation;

import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The faults of the {@link ListingSimulation}. Besides {@link FalseAccounting} and the run's {@link Hazard}s, BNGs reboot, a timer
 * pauses, and the nodes' clocks step. The cluster may also lose writes, and no operator ends a pool's learning.
 */
final class ListingSchedule {
    private static final Set<Integer> SEGMENTS =
            IntStream.rangeClosed(1, LocalCluster.SEGMENTS).boxed().collect(Collectors.toSet());
    private static final int FAULTS_MILLIS = 900_000;

    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final SimulatedCluster cluster;
    private final Outages outages;
    private final Topology topology;
    private final List<ListingTimer> timers;
    private final Repairs repairs;

    ListingSchedule(Run run, SimulatedCluster cluster, Outages outages, Topology topology, List<ListingTimer> timers) {
        this.run = run;
        this.loop = run.loop();
        this.random = run.scheduleRandom();
        this.cluster = cluster;
        this.outages = outages;
        this.topology = topology;
        this.timers = timers;
        repairs = new Repairs(run, cluster);
    }

    /** @param losses how often the cluster loses writes */
    void run(RadiusServer server, FalseAccounting accounting, int losses) {
        cluster.detectFailures();
        topology.lines.forEach(AccessLine::dialLater);
        accounting.start();
        cluster.run(random.chance(0.5) ? 0 : random.between(0, 150_000));
        timers.forEach(ListingTimer::start);
        awaitTwoTables();

        if (run.model().has(Hazard.OUTAGES)) {
            outages.plan(
                    topology.bngs,
                    cluster.pools().stream().map(PoolEntry::segment).sorted().toList());
        }
        if (run.model().has(Hazard.DETAIL_FILES)) {
            server.detailFile().plan();
        }
        maybeLater(0.4, () -> reboot(random.oneOf(topology.bngs)));
        maybeLater(0.5, () -> random.oneOf(timers).pause(random.between(100_000, 900_000)));
        maybeLater(0.3, this::stepClock);

        long endMillis = loop.now() + FAULTS_MILLIS;
        for (int left = losses; left > 0; left--) {
            cluster.run(random.between(1_000, 300_000));
            loseWrites();
            endMillis = Math.max(endMillis, loop.now() + FAULTS_MILLIS * 2 / 3);
        }
        cluster.run(endMillis - loop.now());
    }

    /** A backup from before this time would restore a pool without the promise. */
    private void awaitTwoTables() {
        long beganMillis = loop.now();
        while (!timers.stream().allMatch(ListingTimer::hasTwoTables)) {
            if (loop.now() - beganMillis > 10 * FAULTS_MILLIS) {
                throw new IllegalStateException(
                        run.trace().describe("A BNG cannot send two tables", null, null, loop.now()));
            }
            cluster.run(5_000);
        }
        run.trace().log(null, () -> "all BNGs have sent two tables");
    }

    private void maybeLater(double probability, Runnable fault) {
        if (random.chance(probability)) {
            loop.after(random.between(0, FAULTS_MILLIS - 200_000), null, fault);
        }
    }

    private void reboot(Bng bng) {
        run.trace().reached(Scenario.REBOOT);
        topology.linesAt(bng).forEach(line -> line.hangUp(false));
        bng.reboot(() -> {});
    }

    /** The wall clock of all nodes steps, until a time service corrects it. The operator may then confirm the time. */
    private void stepClock() {
        boolean isAhead = random.chance(0.7);
        run.trace().reached(isAhead ? Scenario.NODE_CLOCK_AHEAD : Scenario.NODE_CLOCK_BEHIND);
        cluster.clocks.setError(random.oneOf(List.of(40_000, 300_000, 3_600_000)) * (isAhead ? 1L : -1L));
        if (random.chance(0.3)) {
            loop.after(random.between(1_000, 20_000), null, cluster.clocks::restart);
        }
        int millis = random.between(20_000, 120_000);
        loop.after(millis, null, () -> cluster.clocks.setError(0));
        if (random.chance(0.7)) {
            loop.after(millis + random.between(5_000, 30_000), null, cluster.clocks::confirm);
        }
    }

    /** The outage may be short, so that an Access-Accept from the lost writes can precede the repair by less than two minutes. */
    private void loseWrites() {
        boolean restores = random.chance(0.7);
        Set<Integer> segments = restores || random.chance(0.5)
                ? SEGMENTS
                : Set.of(random.oneOf(List.copyOf(cluster.pools())).segment());
        Map<Integer, SegmentImage> old = cluster.images(segments);
        run.trace().log(null, () -> "writes to segments " + segments + " will be lost from now on");
        cluster.run(random.between(1_000, 200_000));
        Map<Integer, SegmentImage> newer = random.chance(0.5) ? cluster.images(segments) : old;
        cluster.run(random.between(1_000, 200_000));

        outages.setLostSegments(segments);
        cluster.suspendExpiry(true);
        cluster.run(random.between(10_000, random.oneOf(List.of(20_000, 200_000))));
        outages.setLostSegments(Set.of());
        cluster.suspendExpiry(false);
        cluster.clocks.restart();
        run.trace().log(null, () -> restores ? "restore begins" : "forced recovery begins");
        if (restores) {
            repairs.restore(old);
        } else {
            repairs.recover(old, newer);
        }
        run.trace().log(null, () -> "repair ends");
    }
}
