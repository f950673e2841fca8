package io.nexus.api.service.radius.simulation;

import io.nexus.api.local.LocalCluster;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The faults of one run of the {@link ApiSimulation}. The faults of the BNGs may overlap with each other and with that of the cluster. */
final class ApiSchedule {
    private static final int LEASE_MILLIS = ApiSimulation.LEASE_SECONDS * 1_000;
    private static final Set<Integer> SEGMENTS =
            IntStream.rangeClosed(1, LocalCluster.SEGMENTS).boxed().collect(Collectors.toSet());

    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final SimulatedCluster cluster;
    private final Outages outages;
    private final ApiTopology topology;
    private final ApiLimits limits;
    private long endMillis;

    ApiSchedule(Run run, SimulatedCluster cluster, Outages outages, ApiTopology topology, ApiLimits limits) {
        this.run = run;
        this.loop = run.loop();
        this.random = run.scheduleRandom();
        this.cluster = cluster;
        this.outages = outages;
        this.topology = topology;
        this.limits = limits;
    }

    /** Returns when all faults are over. */
    void run() {
        topology.subscribers.forEach(ApiSubscriber::dialLater);
        endMillis = loop.now() + 4 * LEASE_MILLIS;
        for (int left = random.between(1, 4); left > 0; left--) {
            planBngFault(random.oneOf(topology.bngs));
        }
        cluster.run(random.between(10_000, 2 * LEASE_MILLIS));
        if (run.model().hasDisasters()) {
            loseWrites();
        } else if (random.chance(0.4)) {
            loseQuorum(
                    random.chance(0.5)
                            ? SEGMENTS
                            : Set.of(random.oneOf(List.copyOf(cluster.pools())).segment()));
            topology.bngs.forEach(ApiBng::outageEnded);
        }
        cluster.run(Math.max(LEASE_MILLIS, endMillis - loop.now()));
    }

    private void planBngFault(ApiBng bng) {
        int from = random.between(10_000, 3 * LEASE_MILLIS);
        int millis = duration();
        ApiBng standby = random.oneOf(topology.bngs);
        endMillis = Math.max(endMillis, loop.now() + from + millis);
        Runnable fault = switch (random.between(0, 4)) {
            case 0, 1 -> () -> partition(bng, millis);
            case 2 -> () -> restartWithTable(bng, millis);
            default -> () -> loseTable(bng, standby, millis);
        };
        loop.after(from, () -> {
            if (bng.isUp()) {
                fault.run();
            }
        });
    }

    private int duration() {
        return random.between(10_000, random.oneOf(List.of(30_000, 2 * LEASE_MILLIS, 4 * LEASE_MILLIS)));
    }

    private void partition(ApiBng bng, int millis) {
        log(bng.id + " is cut off for " + millis + " ms");
        if (millis > LEASE_MILLIS) {
            run.trace().reached(ApiScenario.PARTITION_LONGER_THAN_LEASE);
        }
        bng.channel.cutOff(millis);
        loop.after(millis, bng::outageEnded);
    }

    private void restartWithTable(ApiBng bng, int millis) {
        log(bng.id + " is down with its table for " + millis + " ms");
        run.trace().reached(ApiScenario.RESTART_WITH_TABLE);
        bng.fail();
        loop.after(millis, bng::restartWithTable);
    }

    /** The sessions end unless the standby is another BNG, and is up. */
    private void loseTable(ApiBng bng, ApiBng standby, int millis) {
        bng.fail();
        log(bng.id + " fails for " + millis + " ms" + (standby.isUp() ? ", and " + standby.id + " takes over" : ""));
        run.trace().reached(ApiScenario.RESTART_WITHOUT_TABLE);
        if (standby.isUp()) {
            standby.takeOver(bng);
        }
        bng.sessions().forEach(bng::drop);
        loop.after(millis, bng::restartEmpty);
    }

    private void loseQuorum(Set<Integer> segments) {
        int millis = duration();
        log("segments " + segments + " have no quorum for " + millis + " ms");
        if (millis > LEASE_MILLIS) {
            run.trace().reached(Scenario.OUTAGE_LONGER_THAN_LEASE);
        }
        outages.setLostSegments(segments);
        cluster.run(millis);
        outages.setLostSegments(Set.of());
    }

    private void loseWrites() {
        Map<Integer, SegmentImage> backup = new TreeMap<>();
        SEGMENTS.forEach(segment -> backup.put(segment, cluster.image(segment)));
        log("writes will be lost from now on");
        limits.backedUp();
        cluster.run(random.between(1_000, 2 * LEASE_MILLIS));
        loseQuorum(SEGMENTS);
        cluster.clocks.restart();
        limits.writesLost();
        Repairs repairs = new Repairs(run, cluster);
        if (random.chance(0.7)) {
            log("restore begins");
            repairs.restore(backup);
        } else {
            log("forced recovery begins");
            repairs.recover(backup, backup);
        }
        log("repair ends");
        topology.bngs.forEach(ApiBng::outageEnded);
    }

    private void log(String event) {
        run.trace().log(null, () -> event);
    }
}
