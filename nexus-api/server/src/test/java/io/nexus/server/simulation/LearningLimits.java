package io.nexus.server.simulation;

import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.LearningRow;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether docs/operations/restore.md admits that a pool of the {@link ApiSimulation} still learns after the faults. */
record LearningLimits(EventLoop loop, SimulatedCluster cluster, ApiTopology topology) {
    /** A RADIUS lease lasts at least 180 seconds, and Nexus assumes three reports in that time. */
    private static final Duration ASSUMED_INTERVAL = Duration.ofSeconds(60);

    /** Without a lease time, a RADIUS lease lasts a day, and Nexus assumes its longest interval. */
    private static final Duration ASSUMED_INTERVAL_WITHOUT_TTL = Duration.ofMinutes(20);

    private static final Duration WAIT_FOR_TAKEN_OVER_LEASE = Duration.ofHours(1);

    /** Returns null if the pool should have resumed, or plans to wait for longer than the manual states. */
    @Nullable
    Exemption ofWait(PoolEntry pool) {
        if (topology.allSynchronize()) {
            return null;
        }
        LearningRow row = cluster.learning(pool);
        List<BngWait> awaited = row.bngs().stream()
                .filter(bng -> !bng.isDone() && bng instanceof BngWait.Reports)
                .toList();
        if (awaited.stream().anyMatch(bng -> !hasSessionIn(pool, bng))) {
            return Exemption.LEARNING_AWAITS_SILENT_BNG;
        }
        long remainingMillis = row.expectedEndMillis(loop.now()) - loop.now();
        if (!topology.hasRadius() || remainingMillis == 0) {
            return null;
        }
        boolean hasTtl = pool.spec().defaultTtlSeconds() > 0;
        if (awaited.stream().anyMatch(bng -> bng.bng().isOnApi())) {
            return !hasTtl && remainingMillis <= WAIT_FOR_TAKEN_OVER_LEASE.toMillis()
                    ? Exemption.LEARNING_AWAITS_TAKEN_OVER_LEASE
                    : null;
        }
        long intervalMillis = (hasTtl ? ASSUMED_INTERVAL : ASSUMED_INTERVAL_WITHOUT_TTL).toMillis();
        return remainingMillis <= intervalMillis * 5 / 2 ? Exemption.LEARNING_AWAITS_RADIUS_REPORTS : null;
    }

    /** True if the BNG has a session in the pool that it renews or reports. */
    private boolean hasSessionIn(PoolEntry pool, BngWait awaited) {
        return topology.sessions()
                .anyMatch(session -> !session.isPermanent()
                        && awaited.bng().isOnApi() == (session.bng.protocol != ApiBng.Protocol.RADIUS)
                        && session.allocation()
                                .getGatewayId()
                                .equals(awaited.bng().name())
                        && cluster.poolOf(session.address).equals(pool));
    }
}
