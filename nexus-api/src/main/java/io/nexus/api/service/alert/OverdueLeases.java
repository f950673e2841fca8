package io.nexus.api.service.alert;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.service.bng.BngStatus;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.v1.Alert;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Finds the <em>overdue leases</em> of a pool that is short of room: those whose RADIUS sessions have all been silent for one and a
 * half intervals. Their Stops may be lost, so that the pool needs no more addresses. Thread-safe; blocks on disk.
 */
public final class OverdueLeases {
    private static final int NAMED_BNGS_MAX = 3;

    private final NodeStore store;
    private final PoolDirectory directory;
    private final ClusterView cluster;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final Map<Integer, ThrottledScan<Map<Bng, Long>>> byInstance = new ConcurrentHashMap<>();

    /** Takes the directory of all pools and the lease clock. */
    public OverdueLeases(
            NodeStore store, PoolDirectory directory, ClusterView cluster, InstantSource clock, LongSupplier nanos) {
        this.store = store;
        this.directory = directory;
        this.cluster = cluster;
        this.clock = clock;
        this.nanos = nanos;
    }

    /**
     * Puts the remedy for the pools' overdue leases, if they have any, before the alert's own.
     *
     * @param bngs the BNGs that the caller may know of
     */
    Alert addRemedy(Alert alert, List<PoolEntry> pools, List<BngStatus> bngs) {
        Map<String, Long> byCommand = countByCommand(pools, bngs);
        if (byCommand.isEmpty()) {
            return alert;
        }
        long total = byCommand.values().stream().mapToLong(Long::longValue).sum();
        return alert.toBuilder()
                .setAdvice((total == 1 ? "1 lease has" : total + " leases have")
                        + " stopped reporting, and may have no session. " + BngLabels.SYNC_ADVICE
                        + " If the sessions are up: " + alert.getAdvice())
                .clearCommands()
                .addAllCommands(byCommand.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(NAMED_BNGS_MAX)
                        .map(Map.Entry::getKey)
                        .toList())
                .addAllCommands(alert.getCommandsList())
                .build();
    }

    private Map<String, Long> countByCommand(List<PoolEntry> pools, List<BngStatus> bngs) {
        byInstance.keySet().removeIf(instance -> directory.byInstance(instance) == null);
        Map<Bng, Long> overdue = new HashMap<>();
        for (PoolEntry pool : pools) {
            byInstance
                    .computeIfAbsent(pool.instance(), instance -> new ThrottledScan<>(() -> scan(instance), nanos))
                    .get()
                    .forEach((bng, count) -> overdue.merge(bng, count, Long::sum));
        }
        if (overdue.isEmpty()) {
            return Map.of();
        }
        BngLabels labels = new BngLabels(bngs);
        Map<String, Long> byCommand = new TreeMap<>();
        for (BngStatus bng : bngs) {
            long count = bng.identities().stream()
                    .mapToLong(identity -> overdue.getOrDefault(identity, 0L))
                    .sum();
            if (count > 0) {
                byCommand.merge(labels.syncCommand(bng, pools.get(0).spec().space()), count, Long::sum);
            }
        }
        return byCommand;
    }

    private Map<Bng, Long> scan(int instance) {
        PoolEntry pool = directory.byInstance(instance);
        Map<Bng, Long> cutoffs = pool == null ? Map.of() : cutoffs(pool);
        if (pool == null || cutoffs.isEmpty()) {
            return Map.of();
        }
        Map<Bng, Long> counts = new HashMap<>();
        store.segment(pool.segment()).scan(RowKeys.allocationsOf(instance), (key, value) -> {
            if (UnitRow.isAllocation(value) && UnitRow.decode(value) instanceof AllocationRow lease) {
                List<AccountingSession> sessions = lease.usage().sessions().stream()
                        .filter(session -> cutoffs.containsKey(session.bng()))
                        .toList();
                if (!sessions.isEmpty()
                        && sessions.stream()
                                .allMatch(
                                        session -> session.seenAtMillis() < cutoffs.getOrDefault(session.bng(), 0L))) {
                    counts.merge(sessions.get(0).bng(), 1L, Long::sum);
                }
            }
        });
        return counts;
    }

    /** Returns, by BNG, the time since which a live session has reported. Time for which the replica is stale does not count. */
    private Map<Bng, Long> cutoffs(PoolEntry pool) {
        long staleness = cluster.stalenessMillis(pool.segment());
        Map<Bng, Long> cutoffs = new HashMap<>();
        for (BngRow row : directory.bngsIn(pool.instance())) {
            if (staleness >= 0 && !row.bng().isOnApi()) {
                long interval = Math.max(row.requestedMillis(), row.observedMillis());
                cutoffs.put(row.bng(), clock.millis() - staleness - interval * 3 / 2);
            }
        }
        return cutoffs;
    }
}
