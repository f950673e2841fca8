package io.nexus.server.radius.session;

import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.SessionPath;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.BngPaths;
import io.nexus.statemachine.rows.BngRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the {@link Heartbeat} of a BNG on to the pools that have sessions of that BNG but have not heard it lately. A lost
 * Stop therefore frees its address even if the pool has no other session of the BNG. The relay takes the path that a report
 * would take, so a pool that cannot be reached counts no time. A limited caller reaches only its own pools. Thread-safe,
 * never blocks.
 */
public final class HeartbeatRelay {
    /** A pool gets at most about this many heartbeats of one BNG in each report interval. */
    private static final int RELAYS_PER_INTERVAL = 4;

    private static final int ORIGINS_MAX = 65_536;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long DEFERRAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private record Origin(int instance, Bng bng, String path) {}

    private record Target(int instance, Bng bng, String path) {}

    private final Map<Origin, Long> checkedAtMillis = new ConcurrentHashMap<>();

    /** The deferred relays. Until the target's row shows one, a report in any other pool would repeat it. */
    private final Map<Target, Long> inFlightSinceMillis = new ConcurrentHashMap<>();

    /** Relays the heartbeat of a report that was on time in the pool with this instance number. */
    public void relay(
            LineLeaseService leases,
            int instance,
            SessionReport report,
            Heartbeat heartbeat,
            long nowMillis,
            CallContext context) {
        Bng bng = report.bng();
        String path = Objects.requireNonNull(report.timing()).path();
        Origin origin = new Origin(instance, bng, path);
        if (isRecent(checkedAtMillis.get(origin), nowMillis)) {
            return;
        }
        if (checkedAtMillis.size() >= ORIGINS_MAX) {
            checkedAtMillis.clear();
        }
        checkedAtMillis.put(origin, nowMillis);
        Map<Integer, BngRow> rows = context.directory().relayRowsOf(bng);
        send(leases, origin, rows, heartbeat, nowMillis, context);
        BngRow own = rows.get(instance);
        if (own != null && own.alias() != null) {
            send(leases, origin, rowsOfSameTenant(own.alias(), instance, context), heartbeat, nowMillis, context);
        }
    }

    /**
     * Returns the alias's rows in the pools of the same tenant as this one. A tenant's reports can give a BNG any alias in
     * the tenant's pool, and heartbeats under the name of a silent BNG would free another tenant's addresses in use.
     */
    private static Map<Integer, BngRow> rowsOfSameTenant(Bng alias, int instance, CallContext context) {
        PoolEntry origin = context.directory().byInstance(instance);
        Map<Integer, BngRow> rows = new TreeMap<>(context.directory().relayRowsOf(alias));
        rows.keySet().removeIf(other -> {
            PoolEntry pool = context.directory().byInstance(other);
            return origin == null
                    || pool == null
                    || !context.tenants()
                            .haveSameTenant(
                                    pool,
                                    List.of(origin.spec().id()),
                                    origin.spec().space());
        });
        return rows;
    }

    private void send(
            LineLeaseService leases,
            Origin origin,
            Map<Integer, BngRow> rows,
            Heartbeat heartbeat,
            long nowMillis,
            CallContext context) {
        SessionPath sessionPath = SessionPath.named(origin.path);
        rows.forEach((other, row) -> {
            BngPaths.Path path = row.paths().find(sessionPath);
            long heardAt = Math.min(row.heard().untilMillis(), path == null ? Long.MAX_VALUE : path.untilMillis());
            long unheardMillis = nowMillis - heartbeat.ageMillis() - heardAt;
            boolean isDue = other != origin.instance
                    && row.acceptsRelays()
                    && unheardMillis >= row.requestedMillis() / RELAYS_PER_INTERVAL;
            PoolEntry pool = isDue ? context.directory().byInstance(other) : null;
            Target target = new Target(other, row.bng(), origin.path);
            if (pool != null && !isRecent(inFlightSinceMillis.get(target), nowMillis)) {
                if (context.isDeferred()) {
                    inFlightSinceMillis.put(target, nowMillis);
                }
                // A failure only keeps leases longer, so the report does not wait for the relay.
                var unused = leases.submit(
                                pool.spec().id(),
                                found -> new ExpiryCommand.RelayHeartbeat(other, row.bng(), heartbeat, origin.path),
                                context.withDeadline(System.nanoTime() + TIMEOUT_NANOS)
                                        .deferredBy(context.isDeferred() ? DEFERRAL_NANOS : 0))
                        .whenComplete((outcome, thrown) -> inFlightSinceMillis.remove(target, nowMillis));
            }
        });
    }

    private static boolean isRecent(@Nullable Long millis, long nowMillis) {
        return millis != null && Math.abs(nowMillis - millis) < BngRow.PRECISION_MILLIS;
    }
}
