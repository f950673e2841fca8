package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/** Describes the {@linkplain CollisionRow collisions} in the local replicas. Thread-safe; blocks on disk. */
public final class CollisionAlerts {
    private final ThrottledScan<Map<Integer, List<CollisionRow>>> byInstance;

    /** Takes the directory of all pools, and registers the gauge. */
    public CollisionAlerts(NodeStore store, PoolDirectory pools, Meters meters, LongSupplier nanos) {
        byInstance = new ThrottledScan<>(() -> scan(store, pools), nanos);
        meters.family(
                MetricNames.ADDRESS_COLLISIONS,
                samples -> forEach(
                        pools,
                        (pool, rows) ->
                                samples.add(rows.size(), "pool", pool.spec().id())));
    }

    private static Map<Integer, List<CollisionRow>> scan(NodeStore store, PoolDirectory pools) {
        Map<Integer, List<CollisionRow>> found = new HashMap<>();
        for (int segment :
                pools.all().stream().mapToInt(PoolEntry::segment).distinct().toArray()) {
            store.segment(segment)
                    .scan(
                            RowKeys.allOf(RowKeys.COLLISION),
                            (key, value) -> found.computeIfAbsent(RowKeys.instance(key), instance -> new ArrayList<>())
                                    .add(CollisionRow.decode(value)));
        }
        return found;
    }

    private void forEach(PoolDirectory pools, BiConsumer<PoolEntry, List<CollisionRow>> visitor) {
        Map<Integer, List<CollisionRow>> found = byInstance.get();
        for (PoolEntry pool : pools.all()) {
            List<CollisionRow> rows = found.get(pool.instance());
            if (rows != null) {
                visitor.accept(pool, rows);
            }
        }
    }

    /** A caller that may not read allocations gets only a count per pool. */
    List<Alert> alerts(CallContext context, boolean mayRead) {
        List<Alert> alerts = new ArrayList<>();
        forEach(context.directory(), (pool, rows) -> {
            if (mayRead) {
                rows.forEach(row -> alerts.add(alert(pool, row, context.scope().isUnlimited())));
            } else {
                alerts.add(count(pool.spec().id(), rows.size()));
            }
        });
        return alerts;
    }

    /** Names no subscriber to a limited caller, because one of them may belong to another tenant. */
    static Alert alert(PoolEntry pool, CollisionRow row, boolean isUnlimited) {
        Prefix prefix = AddressPlan.prefix(pool.spec(), row.unit());
        String address = prefix.length() == prefix.family().bits() ? prefix.address() : prefix.toString();
        String poolId = pool.spec().id();
        Alert.Builder alert = AlertKind.ADDRESS_COLLISION.alert(
                Severity.CRITICAL, address, "Two subscribers were given " + address + " in pool " + poolId);
        if (!isUnlimited) {
            return alert.setAdvice(
                            "A recovery lost one of the allocations. Ask the cluster's operator to end its session.")
                    .build();
        }
        return alert.setAdvice("A recovery lost the allocation of " + row.lostSubscriber() + ". When Nexus found it at "
                        + Instant.ofEpochSecond(row.foundAtMillis() / 1_000) + ", " + row.holder()
                        + " held the address. If "
                        + row.lostSubscriber()
                        + " still uses it, end that session on its BNG. Dismiss the alert only then, because"
                        + " Nexus stops withholding the address even if it is in use.")
                .addCommands(Remedy.nexus("pool dismiss-collisions")
                        .operand(poolId)
                        .operand(address)
                        .text())
                .build();
    }

    static Alert count(String poolId, int count) {
        return AlertKind.POOL_COLLISIONS
                .alert(
                        Severity.CRITICAL,
                        poolId,
                        "Pool " + poolId + " has " + count + (count == 1 ? " collision" : " collisions")
                                + " after a recovery")
                .setAdvice("A credential with the reader role sees the addresses.")
                .addCommands(Remedy.nexus("alerts").text())
                .build();
    }
}
