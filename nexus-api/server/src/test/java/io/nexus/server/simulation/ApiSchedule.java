package io.nexus.server.simulation;

import io.nexus.server.local.LocalCluster;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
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
    private final LostBilling billing;
    private long endMillis;

    ApiSchedule(Run run, SimulatedCluster cluster, Outages outages, ApiTopology topology, LostBilling billing) {
        this.run = run;
        this.loop = run.loop();
        this.random = run.scheduleRandom();
        this.cluster = cluster;
        this.outages = outages;
        this.topology = topology;
        this.billing = billing;
    }

    /** Returns when all faults are over. */
    void run() {
        topology.subscribers.forEach(ApiSubscriber::dialLater);
        endMillis = loop.now() + 4 * LEASE_MILLIS;
        for (int left = random.between(1, 4); left > 0; left--) {
            planBngFault(random.oneOf(topology.bngs), this::duration);
        }
        if (topology.allSynchronize() && random.chance(0.5)) { // many short ones meet more requests under way
            for (int left = 12; left > 0; left--) {
                planBngFault(random.oneOf(topology.bngs), () -> random.between(100, 10_000));
            }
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
        long untilMillis = Math.max(loop.now() + LEASE_MILLIS, endMillis);
        while (loop.now() < untilMillis) {
            cluster.run(Math.min(30_000, untilMillis - loop.now()));
            billing.resumeIfLearned();
        }
    }

    private void planBngFault(ApiBng bng, Supplier<Integer> duration) {
        int from = random.between(10_000, 3 * LEASE_MILLIS);
        int millis = duration.get();
        ApiBng standby = random.oneOf(topology.bngsOf(bng.source));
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
        log(bng.name + " is cut off for " + millis + " ms");
        if (millis > LEASE_MILLIS) {
            run.trace().reached(ApiScenario.PARTITION_LONGER_THAN_LEASE);
        }
        bng.channel.cutOff(millis);
        loop.after(millis, bng::outageEnded);
    }

    private void restartWithTable(ApiBng bng, int millis) {
        log(bng.name + " is down with its table for " + millis + " ms");
        run.trace().reached(ApiScenario.RESTART_WITH_TABLE);
        bng.fail();
        loop.after(millis, bng::restartWithTable);
    }

    /** The sessions end unless the standby is up and has the same protocol. A BNG that synchronizes may share its id with its standby. */
    private void loseTable(ApiBng bng, ApiBng standby, int millis) {
        bng.fail();
        if (bng.synchronizes() && standby.equals(bng) && random.chance(0.5)) {
            log(bng.name + " fails over to a standby with its id, which lacks some sessions");
            run.trace().reached(SyncScenario.STANDBY_WITH_SHARED_ID);
            bng.sessions().stream().filter(session -> random.chance(0.2)).forEach(bng::drop);
            bng.restartWithTable();
            return;
        }
        boolean hasStandby =
                standby.isUp() && standby.protocol == bng.protocol && bng.protocol != ApiBng.Protocol.RADIUS;
        log(bng.name + " fails for " + millis + " ms" + (hasStandby ? ", and " + standby.id + " takes over" : ""));
        run.trace().reached(ApiScenario.RESTART_WITHOUT_TABLE);
        if (hasStandby) {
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
        SegmentImage catalogue = cluster.image(0);
        log("writes will be lost from now on");
        topology.observers.forEach(ApiObserver::backedUp);
        billing.allocateAfter(backup);
        cluster.run(random.between(1_000, 2 * LEASE_MILLIS));
        topology.observers.forEach(ApiObserver::clusterFailed);
        loseQuorum(SEGMENTS);
        cluster.clocks.restart();
        cluster.nodes().forEach(SimulatedNode::clearCaches);
        topology.observers.forEach(ApiObserver::writesLost);
        if (!topology.fleet.variations().isEmpty()
                && random.chance(0.4)) { // most variations matter while a table is missing
            partition(random.oneOf(topology.bngs), random.between(10_000, LEASE_MILLIS));
        }
        Repairs repairs = new Repairs(run, cluster);
        if (random.chance(0.7)) {
            log("restore begins");
            if (topology.fleet.changesCatalogue()) {
                repairs.restore(backup, catalogue, () -> topology.observers.forEach(ApiObserver::catalogueRestored));
            } else {
                repairs.restore(backup);
            }
        } else {
            log("forced recovery begins");
            repairs.recover(backup, backup);
        }
        log("repair ends");
        topology.observers.forEach(ApiObserver::repaired);
        topology.bngs.forEach(ApiBng::outageEnded);
    }

    private void log(String event) {
        run.trace().log(null, () -> event);
    }
}
