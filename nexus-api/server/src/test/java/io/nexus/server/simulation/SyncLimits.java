package io.nexus.server.simulation;

import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Causes an operator's orders and a short {@code silent_bng_max}, and decides whether one of the guarantee's limits applies to a session. */
final class SyncLimits implements ApiObserver {
    /** The repair of one pool ends up to this long before that of the last. */
    private static final int REPAIR_MILLIS = 5_000;

    private record Takeover(ApiSession session, ApiBng failed, long atMillis) {}

    private final Run run;
    private final SimulatedCluster cluster;
    private final ApiTopology topology;
    private final SyncProgress progress;
    private final Map<String, UnitRow> rows;
    private final Set<ApiSubscriber> released = new HashSet<>();
    private final Map<ApiBng, Long> releasedBngs = new HashMap<>();
    private final List<Takeover> takeovers = new ArrayList<>();
    private final Map<ApiBng, Long> restartedMillis = new HashMap<>();

    /** When each pool that the operator has created again began to learn. Without {@code pool learn}, that time never comes. */
    private final Map<String, Long> createdAgain = new HashMap<>();

    private Map<String, UnitRow> backup = Map.of();

    /** A silent BNG keeps its claims, unless the operator has set a limit. */
    private long silenceMillis = Long.MAX_VALUE;

    private long releaseMillis;
    private long repairedMillis;
    private boolean hasEndedWait;

    /** @param rows the leaders' current rows by address */
    SyncLimits(
            Run run, SimulatedCluster cluster, ApiTopology topology, SyncProgress progress, Map<String, UnitRow> rows) {
        this.run = run;
        this.cluster = cluster;
        this.topology = topology;
        this.progress = progress;
        this.rows = rows;
    }

    /** Most runs get neither, so that nothing but lost writes can excuse their results. */
    void provoke() {
        RandomStream random = run.random("operator");
        if (random.chance(0.1)) {
            silenceMillis = 180_000;
            cluster.limitSilence(silenceMillis, 30_000);
        } else if (random.chance(0.15)) {
            run.loop().after(random.between(60_000, 400_000), null, () -> order(random));
        }
    }

    private void order(RandomStream random) {
        ApiSubscriber subscriber = random.oneOf(topology.subscribers);
        ApiSession session = subscriber.session();
        if (session == null || subscriber.permanentAddress != null) {
            return;
        }
        boolean isOfBng = random.chance(0.4);
        ApiBng bng = session.bng;
        run.trace().log(null, () -> "the operator releases " + (isOfBng ? bng.name : subscriber));
        if (isOfBng) {
            releasedBngs.put(bng, Long.MAX_VALUE);
            releaseMillis = run.loop().now();
        } else {
            released.add(subscriber);
        }
        var unused = (isOfBng
                        ? ApiRequest.releaseGateway(bng.id, bng.source.id)
                        : ApiRequest.release(session.allocation(), bng.source.id, "", ""))
                .serve(cluster.nodes().get(0), "operator", 0)
                .thenRun(() -> releasedBngs.replace(bng, run.loop().now()));
    }

    @Override
    public void tookOver(ApiSession session, ApiBng failed) {
        takeovers.add(new Takeover(session, failed, run.loop().now()));
    }

    @Override
    public void restarted(ApiBng bng) {
        restartedMillis.put(bng, run.loop().now());
    }

    @Override
    public void backedUp() {
        backup = Map.copyOf(rows);
    }

    @Override
    public void repaired() {
        repairedMillis = run.loop().now();
    }

    @Override
    public void createdAgain(String pool) {
        createdAgain.put(pool, Long.MAX_VALUE);
    }

    @Override
    public void admitted(String pool, boolean learns) {
        if (learns) {
            createdAgain.put(pool, run.loop().now());
        }
    }

    @Override
    public void waitEnded() {
        hasEndedWait = true;
    }

    boolean wasReleased(ApiSubscriber subscriber) {
        return released.contains(subscriber);
    }

    /** True if an operator has released the session's BNG while it was calling, and its minute for a table has not yet passed. */
    boolean awaitsTableAfterRelease(ApiSession session) {
        PoolEntry pool = cluster.poolOf(session.address);
        long waitMillis = 2 * SyncCommand.OUTAGE_MILLIS;
        return session.requestedMillis > repairedMillis
                && run.loop().now() - releaseMillis < waitMillis
                && session.requestedMillis <= releasedBngs.getOrDefault(session.bng, 0L)
                && progress.longestUnrecognizedMillis(session.bng, pool, releaseMillis - waitMillis)
                        < SyncCommand.OUTAGE_MILLIS;
    }

    /** Returns the limit under which the session may have lost its claim, or null. */
    @Nullable
    Exemption ofUnprotected(ApiSession session) {
        PoolEntry pool = cluster.poolOf(session.address);
        for (ApiBng bng : session.bngs) {
            if (session.requestedMillis <= releasedBngs.getOrDefault(bng, 0L)) {
                return Exemption.OPERATOR_ORDER;
            } else if (progress.longestUnrecognizedMillis(bng, pool, session.requestedMillis) >= silenceMillis) {
                return Exemption.LONG_SILENCE;
            }
        }
        if (hasFailedBngRestartedFirst(session, pool)) {
            return Exemption.RESTART_BEFORE_STANDBY_TABLE;
        }
        if (session.requestedMillis >= repairedMillis) {
            return null;
        }
        if (session.bngs.stream().anyMatch(bng -> topology.hasNamesake(bng) && isCutOff(bng, pool, repairedMillis))) {
            return Exemption.CUT_OFF_NAMESAKE;
        }
        return session.bngs.stream().anyMatch(bng -> isUnknownAndCutOff(bng, pool))
                ? Exemption.UNKNOWN_CUT_OFF_BNG
                : hasEndedWait && !progress.hasTableAfter(session.bng, pool, repairedMillis)
                        ? Exemption.OPERATOR_ORDER
                        : null;
    }

    /** True if a former BNG of the session has restarted, and the pool still lacks a table in which the standby lists it. */
    private boolean hasFailedBngRestartedFirst(ApiSession session, PoolEntry pool) {
        List<Takeover> own = takeovers.stream()
                .filter(takeover -> takeover.session.equals(session))
                .toList();
        return own.stream().anyMatch(takeover -> restartedMillis.getOrDefault(takeover.failed, 0L) > takeover.atMillis)
                && !progress.hasTableAfter(session.bng, pool, own.get(own.size() - 1).atMillis);
    }

    private Stream<Claim> restoredClaims(PoolEntry pool) {
        return backup.entrySet().stream()
                .filter(row -> pool.equals(cluster.poolOf(row.getKey())))
                .flatMap(row -> row.getValue().claims().all().stream());
    }

    private boolean isUnknownAndCutOff(ApiBng bng, PoolEntry pool) {
        long sinceMillis = createdAgain.getOrDefault(pool.spec().id(), repairedMillis);
        return restoredClaims(pool)
                        .noneMatch(claim ->
                                claim.isSynchronized() && claim.gateway().equals(bng.id))
                && isCutOff(bng, pool, sinceMillis);
    }

    /** Once the pool has the BNG's sessions again, a later silence is no excuse. */
    private boolean isCutOff(ApiBng bng, PoolEntry pool, long sinceMillis) {
        return progress.longestSilenceBeforeTableMillis(bng, pool, sinceMillis)
                >= SyncCommand.OUTAGE_MILLIS - REPAIR_MILLIS;
    }
}
