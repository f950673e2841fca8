package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Checks that the pools resume after the faults, and that every subscriber gets in while there is room. */
record ApiRecovery(Run run, SimulatedCluster cluster, ApiTopology topology, SpareAddresses spare, LostBilling billing) {
    private static final int LEASE_MILLIS = ApiSimulation.LEASE_SECONDS * 1_000;

    /** A subscriber dials at least once in this time. */
    private static final int REDIAL_MILLIS = 75_000;

    void check() {
        run.heal();
        spare.resize(cluster.capacities());
        run.trace().log(null, () -> "the faults end");
        cluster.run(REDIAL_MILLIS); // each session renews once
        topology.sessions().filter(ApiSession::isStale).toList().forEach(stale -> stale.bng.hangUp(stale));
        runWhile(() -> !cluster.learningPools().isEmpty(), 2 * LEASE_MILLIS);
        // A BNG without a session in a pool begins its period only when a subscriber dials there.
        runWhile(
                () -> cluster.learningPools().stream()
                        .anyMatch(pool -> cluster.learning(pool).bngs().stream().allMatch(bng -> bng.isDone())),
                LEASE_MILLIS / 2);
        resumeStalledPools();
        billing.resume();

        // A lease whose release was lost has to expire, and a strict hold and a quarantine may follow.
        runWhile(() -> offline().stream().anyMatch(each -> hasRoom(each.source, loop().now())), 6 * LEASE_MILLIS);
        for (ApiSubscriber subscriber : offline()) {
            if (hasRoom(subscriber.source, loop().now() - REDIAL_MILLIS)) {
                run.finding(
                                Kind.LOCKED_OUT,
                                subscriber,
                                spare.unavailable()
                                        .filter(subscriber.source::contains)
                                        .filter(address -> topology.sessions()
                                                .noneMatch(session -> session.address.equals(address)))
                                        .findFirst()
                                        .orElse(null))
                        .report(subscriber + " is offline although there is room");
            }
        }
    }

    private void resumeStalledPools() {
        List<PoolEntry> learning = cluster.learningPools();
        LearningLimits limits = new LearningLimits(loop(), cluster, topology);
        for (PoolEntry pool : learning) {
            run.finding(Kind.POOL_DID_NOT_RESUME, null, null)
                    .unless(limits.ofWait(pool))
                    .report(pool.spec().cidr() + " still learns: " + cluster.learning(pool));
        }
        if (!learning.isEmpty()) {
            topology.observers.forEach(ApiObserver::waitEnded);
            billing.resume();
            new Repairs(run, cluster).endLearning();
        }
    }

    /** The tables decide. Without a lease time, or at a silent RADIUS BNG, a lost release keeps its address, so the rows decide there. */
    private boolean hasRoom(AddressSource source, long sinceMillis) {
        PoolEntry pool = cluster.pools().iterator().next();
        boolean rowsDecide = pool.spec().defaultTtlSeconds() == 0 || topology.hasRadius();
        return offline().stream().anyMatch(each -> each.permanentAddress != null && each.source.equals(source))
                || (rowsDecide
                        ? spare.hasAvailableSince(source.family, sinceMillis, Set.of())
                        : spare.exceeds(source.family, topology.sessions().map(session -> session.address)));
    }

    private List<ApiSubscriber> offline() {
        return topology.subscribers.stream()
                .filter(subscriber -> subscriber.session() == null)
                .toList();
    }

    private void runWhile(BooleanSupplier condition, int millisMax) {
        long untilMillis = loop().now() + millisMax;
        while (loop().now() < untilMillis && condition.getAsBoolean()) {
            cluster.run(10_000);
        }
    }

    private EventLoop loop() {
        return run.loop();
    }
}
