package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Checks that, after the faults, the pools resume by themselves and the leases equal the tables of the BNGs that synchronize.
 *
 * @param rows the leaders' current rows by address
 */
record SyncRecovery(
        Run run, SimulatedCluster cluster, ApiTopology topology, SyncProgress progress, Map<String, UnitRow> rows)
        implements ApiObserver {
    private static final int RESUME_MILLIS = 60_000;
    private static final int RECLAIM_MILLIS = 150_000;

    /** If all BNGs keep calling through a sound network, each pool with sessions must serve new logins a minute after the repair. */
    @Override
    public void repaired() {
        Faults faults = run.faults();
        if (!topology.allSynchronize() || faults.loss() + faults.delay() + faults.commandFailure() > 0) {
            return;
        }
        long repairedMillis = run.loop().now();
        // An empty pool begins its wait only at its first request, which may come at any time.
        List<PoolEntry> restored = cluster.pools().stream()
                .filter(pool -> cluster.learning(pool).phase() == LearningRow.Phase.LEARNING)
                .toList();
        run.loop().after(RESUME_MILLIS, null, () -> {
            for (PoolEntry pool : restored) {
                if (topology.bngs.stream().allMatch(bng -> progress.isSteady(bng, pool, repairedMillis))) {
                    run.trace().reached(SyncScenario.RESUMED_WITHIN_A_MINUTE);
                    if (cluster.isLearning(pool) && !awaitsReclaims(pool)) {
                        run.finding(Kind.POOL_DID_NOT_RESUME, null, null)
                                .report(pool.spec().cidr() + " learns after a minute: " + cluster.learning(pool));
                    }
                }
            }
        });
    }

    /** A restored offer does not show that its BNG synchronizes, so a pool without a lease time gives that BNG time to reclaim. */
    private boolean awaitsReclaims(PoolEntry pool) {
        LearningRow row = cluster.learning(pool);
        return pool.spec().defaultTtlSeconds() == 0
                && row.untilMillis() == row.loss().endedMillis() + RECLAIM_MILLIS
                && row.bngs().stream().allMatch(BngWait::isDone);
    }

    /** Lets the last BNG restart, and the last retry arrive. */
    void settle() {
        run.heal();
        for (int waited = 0; waited < 30 && !topology.bngs.stream().allMatch(ApiBng::isUp); waited++) {
            cluster.run(10_000);
        }
        cluster.run(70_000);
        if (topology.allSynchronize()) {
            // An empty pool begins its short wait only at its first request.
            cluster.learningPools().stream()
                    .filter(pool -> cluster.learning(pool).untilMillis() + SyncCommand.CALL_INTERVAL_MILLIS
                            < run.loop().now())
                    .forEach(pool -> run.finding(Kind.POOL_DID_NOT_RESUME, null, null)
                            .report(pool.spec().cidr() + " still learns: " + cluster.learning(pool)));
        }
        topology.sessions().filter(ApiSession::isStale).toList().forEach(stale -> stale.bng.hangUp(stale));
        topology.bngs.stream().filter(ApiBng::synchronizes).forEach(this::releaseWhatItsOldKeyHasLeft);
        topology.bngs.stream().filter(ApiBng::synchronizes).forEach(this::waiveItsOldKey);
        awaitTables();
    }

    /**
     * A BNG with a new key takes its claims over only in the pools that it goes on using, because elsewhere they may be those of a
     * namesake that is cut off. The operator knows better, and releases the BNG in each such pool. That excuses no result.
     */
    private void releaseWhatItsOldKeyHasLeft(ApiBng bng) {
        for (PoolEntry pool : cluster.pools()) {
            BngRow row = cluster.bngRow(pool, bng.id);
            if (row != null
                    && bng.source.contains(pool.spec().cidr().toString())
                    && row.onApi().belongsToOtherThan(bng.tenant())
                    && bng.sessions().stream().noneMatch(session -> pool.equals(cluster.poolOf(session.address)))) {
                run.trace()
                        .log(
                                null,
                                () -> "the operator releases " + bng.name + " in "
                                        + pool.spec().id());
                Command release =
                        new Command.ReleaseGateway(pool.instance(), bng.id, 0, Command.ReleaseGateway.UNDIVIDED);
                long id = cluster.nodes().get(0).context().ids().next();
                cluster.commit(pool.segment(), id, new ClaimCommand.Call(release, ClaimCommand.Caller.PLAIN));
            }
        }
    }

    /** A pool that two keys of a BNG have used frees nothing, so the operator follows the alert. That excuses no result. */
    private void waiveItsOldKey(ApiBng bng) {
        for (PoolEntry pool : cluster.pools()) {
            BngRow row = cluster.bngRow(pool, bng.id);
            if (row != null && row.onApi().tenants().size() > 1) {
                run.trace()
                        .log(
                                null,
                                () -> "the operator waives " + bng.name + " in "
                                        + pool.spec().id());
                long id = cluster.nodes().get(0).context().ids().next();
                cluster.commit(pool.segment(), id, new SyncCommand.Waive(pool.instance(), bng.id));
            }
        }
    }

    /** Only a table shows a lost release. Few runs wait for the periodic one, because that doubles their time. */
    private void awaitTables() {
        if (run.random("operator").chance(0.03)) {
            run.trace().reached(SyncScenario.PERIODIC_TABLE);
            cluster.run(TimeUnit.MINUTES.toMillis(15));
        } else {
            requestTables();
        }
    }

    private void requestTables() {
        cluster.pools()
                .forEach(pool -> topology.bngs.forEach(
                        bng -> cluster.commit(pool.segment(), new SyncCommand.RequestTable(bng.id, 0))));
    }

    private boolean isLeasedToUnaskedBng(ApiSubscriber subscriber) {
        Predicate<String> isUnasked =
                gateway -> topology.bngs.stream().anyMatch(bng -> !bng.synchronizes() && bng.id.equals(gateway));
        return rows.values().stream()
                .filter(row -> row.holder().subscriber().equals(subscriber.name))
                .anyMatch(row -> row instanceof AllocationRow lease
                        ? isUnasked.test(lease.attachment().gateway())
                        : row.claims()
                                .has(claim -> claim.isHolders(Claim.State.ACTIVE) && isUnasked.test(claim.gateway())));
    }

    /** A subscriber may just have moved, so its former BNG first gets time to call. */
    void compare() {
        // A mixed pool may have learnt until now. Its subscribers kept dialling, so each table spared them as pending.
        if (run.model().hasDisasters() && !topology.allSynchronize()) {
            requestTables();
        }
        cluster.run(SyncCommand.OUTAGE_MILLIS);
        topology.sessions().filter(session -> session.bng.synchronizes()).forEach(session -> {
            if (!(rows.get(session.address) instanceof AllocationRow lease
                    && !lease.stage().isOffer()
                    && lease.holder().subscriber().equals(session.subscriber.name)
                    && lease.attachment().gateway().equals(session.bng.id))) {
                run.finding(Kind.TABLE_DIFFERS, session.subscriber, session.address)
                        .unless(Exemption.LEASE_AT_UNASKED_BNG, isLeasedToUnaskedBng(session.subscriber))
                        .report(session + " has no lease");
            }
        });
        topology.bngs.stream()
                .filter(ApiBng::synchronizes)
                .forEach(bng -> rows.forEach((address, row) -> {
                    if (!bng.source.contains(address)) {
                        return;
                    }
                    boolean isKept = row.claims()
                                    .has(claim -> claim.isSynchronized()
                                            && claim.gateway().equals(bng.id))
                            || (row instanceof AllocationRow lease
                                    && !lease.stage().isOffer()
                                    && lease.attachment().gateway().equals(bng.id));
                    if (isKept
                            && !bng.pending().contains(row.holder().subscriber())
                            && bng.sessions().stream().noneMatch(session -> session.address.equals(address))) {
                        run.finding(Kind.TABLE_DIFFERS, null, address)
                                .report(bng.name + " has no session on " + address);
                    }
                    row.claims().all().stream()
                            .filter(claim -> claim.isSynchronized()
                                    && claim.gateway().equals(bng.id)
                                    && claim.otherHolder() != null)
                            .map(claim -> claim.otherHolder().subscriber())
                            .filter(name -> !bng.pending().contains(name)
                                    && bng.sessions().stream()
                                            .noneMatch(session -> session.address.equals(address)
                                                    && session.subscriber.name.equals(name)))
                            .forEach(name -> run.finding(Kind.TABLE_DIFFERS, null, address)
                                    .report(bng.name + " has no session of " + name + " on " + address));
                }));
    }
}
