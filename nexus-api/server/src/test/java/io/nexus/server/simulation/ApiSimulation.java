package io.nexus.server.simulation;

import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One seeded run: two or three BNGs call the API of three nodes, under the faults of an {@link ApiSchedule}. {@link ApiSafetyChecker}
 * and {@link ApiRecovery} judge the run. See docs/development/simulations.md for the model and its bounds.
 *
 * <p>A BNG ends its stale session when the subscriber dials there again, and a standby that renews takes over no session of a subscriber
 * who is dialling. Past a session's deadline, its renewals name the allocation's pool, because a group cannot answer them while its home
 * segment is down. A run is shorter than an hour, so it does not reach the end of a suspicion in a pool without a lease time. It loses
 * writes at most once, and the keys survive a restore.
 */
final class ApiSimulation {
    static final int LEASE_SECONDS = 120;

    private ApiSimulation() {}

    /** Every third seed has roomy pools, and every fourth loses writes. */
    static Setup setup(long seed) {
        return setup(seed, seed % 3 == 0 ? PoolSize.ROOMY : PoolSize.SMALL);
    }

    static Setup setup(long seed, PoolSize size) {
        boolean losesWrites = losesWrites(seed);
        // Both of these models spare the nodes the session records of RADIUS.
        Model model = new Model(!losesWrites, losesWrites, Set.of(), false, false);
        return new Setup(seed, Population.IDENTIFIED, PoolSize.chosenOr(size), random -> model, Faults::random);
    }

    static boolean losesWrites(long seed) {
        return seed % 4 == 0;
    }

    static RadiusSimulation.Result run(Setup setup) {
        return run(setup, Fleet.RENEWING);
    }

    static RadiusSimulation.Result run(Setup setup, Fleet fleet) {
        Run run = new Run(setup);
        Outages outages = new Outages(run);
        PoolSettings settings = PoolSettings.random(run.setupRandom());
        try (SimulatedCluster cluster = new SimulatedCluster(run, outages)) {
            cluster.detectFailures();
            AddressSource source = createPools(run, cluster, settings, fleet);
            if (fleet.has(ApiBng.Protocol.RADIUS)) {
                cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(source.id)));
            }
            ApiTopology topology = new ApiTopology(run, cluster, source, fleet);
            SyncProgress progress = new SyncProgress(run.loop(), cluster, topology);
            Provisioning provisioning = new Provisioning(run, cluster, topology, progress, settings);
            SpareAddresses spare = new SpareAddresses(run.loop(), cluster.capacities());
            ApiLimits limits = new ApiLimits(run, cluster, topology, spare);
            ApiSafetyChecker safety = new ApiSafetyChecker(run, cluster, topology, limits);
            topology.observers.addAll(List.of(limits, safety));
            cluster.listenToRows(limits::rowChanged);
            cluster.listenToRows(spare::rowChanged);
            cluster.listenToRows(safety::rowChanged);
            // A release without a gateway id would end billing's allocation. Its address would be out of its
            // subscriber's
            // reach while its pool is outside the group.
            if (run.setupRandom().chance(0.5) && !fleet.releasesWithoutId() && !fleet.changesCatalogue()) {
                ApiSubscriber customer = topology.subscribers.get(0);
                customer.permanentAddress = cluster.await(ApiRequest.provision(customer.name, source.id)
                                .serve(cluster.nodes().get(0), "billing", 0))
                        .address();
            }

            LostBilling billing = new LostBilling(run, cluster, topology);
            topology.observers.add(billing);
            ApiSchedule schedule = new ApiSchedule(run, cluster, outages, topology, billing);
            ApiRecovery recovery = new ApiRecovery(run, cluster, topology, spare, billing);
            if (fleet.has(ApiBng.Protocol.SYNC)) {
                SyncRecovery tables = watchSynchronization(run, cluster, topology, progress, safety);
                schedule.run();
                provisioning.finish();
                tables.settle();
                recovery.check();
                tables.compare();
            } else {
                schedule.run();
                recovery.check();
            }

            List<String> pools = cluster.pools().stream()
                    .map(pool -> pool.spec().cidr() + " ttl " + pool.spec().defaultTtlSeconds() + " in segment "
                            + pool.segment())
                    .toList();
            Verdict verdict = run.verdict();
            return new RadiusSimulation.Result(
                    pools + "\n" + run.faults() + "\n" + settings + "\n" + topology.bngs + " " + fleet.variations(),
                    verdict.failures,
                    verdict.counts,
                    verdict.excused,
                    verdict.logins,
                    run.trace().scenarios(),
                    safety.logins(),
                    run.loop().tasks());
        }
    }

    private static SyncRecovery watchSynchronization(
            Run run,
            SimulatedCluster cluster,
            ApiTopology topology,
            SyncProgress progress,
            ApiSafetyChecker otherBngs) {
        Map<String, UnitRow> rows = new TreeMap<>();
        SyncLimits limits = new SyncLimits(run, cluster, topology, progress, rows);
        SyncSafetyChecker safety = new SyncSafetyChecker(run, cluster, topology, limits, otherBngs, rows);
        SyncRecovery recovery = new SyncRecovery(run, cluster, topology, progress, rows);
        topology.observers.addAll(List.of(progress, limits, safety, recovery));
        cluster.listenToRows((address, row) -> rows.compute(address, (key, before) -> row));
        cluster.listenToRows(safety::rowChanged);
        if (topology.allSynchronize()) {
            limits.provoke();
        }
        return recovery;
    }

    /** The API serves each address family by itself, so a source has one. */
    private static AddressSource createPools(Run run, SimulatedCluster cluster, PoolSettings settings, Fleet fleet) {
        int ttlSeconds = run.setupRandom().chance(0.2) ? 0 : LEASE_SECONDS;
        if (ttlSeconds == 0) {
            run.trace().reached(ApiScenario.POOL_WITHOUT_TTL);
        }
        if (settings.hasBlocks()) {
            run.trace().reached(ApiScenario.BLOCKS);
        }
        boolean changes = fleet.has(Variation.POOL_CHANGES);
        if (run.isp().ipv6().isEmpty() || run.setupRandom().chance(0.5)) {
            List<String> cidrs =
                    changes ? PoolChanges.Layout.IPV4.initial() : run.isp().ipv4();
            return new AddressSource(Isp.source(run, cluster, settings, "v4", cidrs, 0, ttlSeconds), cidrs.get(0));
        }
        run.trace().reached(ApiScenario.PREFIXES);
        List<String> cidrs =
                changes ? PoolChanges.Layout.IPV6.initial() : run.isp().ipv6();
        return new AddressSource(Isp.source(run, cluster, settings, "v6", cidrs, 56, ttlSeconds), cidrs.get(0));
    }
}
