package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Finds the <em>overdue leases</em> of a pool that is short of room: those whose RADIUS sessions have all missed two reports while
 * others of their BNG arrived. Their Stops may be lost, so that the pool needs no more addresses. Thread-safe; blocks on disk.
 */
public final class OverdueLeases {
    private static final int NAMED_BNGS_MAX = 3;

    private final NodeStore store;
    private final PoolDirectory directory;
    private final LongSupplier nanos;
    private final Map<Integer, ThrottledScan<Map<Bng, Long>>> byInstance = new ConcurrentHashMap<>();

    /** Takes the directory of all pools. */
    public OverdueLeases(NodeStore store, PoolDirectory directory, LongSupplier nanos) {
        this.store = store;
        this.directory = directory;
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
            return alert.getSeverity().equals(Severity.CRITICAL.name()) ? addCrashRemedy(alert, pools, bngs) : alert;
        }
        long total = byCommand.values().stream().mapToLong(Long::longValue).sum();
        return alert.toBuilder()
                .setAdvice((total == 1 ? "1 lease has" : total + " leases have")
                        + " stopped receiving accounting, and may have no session. " + BngLabels.SYNC_ADVICE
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

    /** No lease is overdue just after a crash or an outage, so a full pool suggests its RADIUS BNGs, the silent ones first. */
    private static Alert addCrashRemedy(Alert alert, List<PoolEntry> pools, List<BngStatus> bngs) {
        List<BngStatus> users = bngs.stream()
                .filter(bng -> !bng.isOnApi()
                        && bng.pools().stream()
                                .anyMatch(part -> pools.stream()
                                        .anyMatch(pool ->
                                                pool.instance() == part.pool().instance())))
                .sorted(Comparator.comparing(BngStatus::state))
                .limit(NAMED_BNGS_MAX)
                .toList();
        if (users.isEmpty()) {
            return alert;
        }
        BngLabels labels = new BngLabels(bngs);
        return alert.toBuilder()
                .setAdvice(
                        alert.getAdvice() + " After an outage or a crash of any BNG, some leases may have no session. "
                                + BngLabels.SYNC_ADVICE)
                .addAllCommands(users.stream()
                        .map(bng -> labels.syncCommand(bng, pools.get(0).spec().space()))
                        .toList())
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

    /** Returns, by BNG, the time since which a live session has reported. Only the time since the BNG's last outage counts. */
    private Map<Bng, Long> cutoffs(PoolEntry pool) {
        Map<Bng, Long> cutoffs = new HashMap<>();
        for (BngRow row : directory.bngsIn(pool.instance())) {
            long interval = Math.max(row.expectedMillis(), row.observedMillis());
            long cutoff = row.heard().untilMillis() - 2 * interval - BngRow.PRECISION_MILLIS;
            if (!row.bng().isOnApi()) {
                cutoffs.put(row.bng(), cutoff < row.heard().sinceMillis() ? 0 : cutoff);
            }
        }
        return cutoffs;
    }
}
