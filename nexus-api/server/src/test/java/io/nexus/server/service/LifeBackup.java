package io.nexus.server.service;

import io.nexus.crdt.RowChange;
import io.nexus.server.admin.backup.PoolRestorer;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Restoration.Stage;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Pools with what was in them, as one node had it at some time: what {@code nexus backup} keeps of them. */
final class LifeBackup {
    private static final int ROWS_AT_ONCE = 3;
    private static final long ORIGIN = 1;
    private static final long NUMBER = 2;

    final TreeMap<Integer, PoolEntry> pools = new TreeMap<>();
    private final Map<Integer, CountersRow> counters = new HashMap<>();
    private final List<Part> parts = new ArrayList<>();

    private record Part(PoolEntry pool, List<RowChange> rows) {}

    /** @param segments each as of its own moment */
    static LifeBackup of(List<SegmentStore> segments) {
        LifeBackup backup = new LifeBackup();
        for (SegmentStore segment : segments) {
            segment.scan(RowKeys.allOf(RowKeys.POOL), (key, value) -> {
                PoolRow row = PoolRow.decode(value);
                if (!row.sealed()) {
                    backup.pools.put(row.entry().instance(), row.entry());
                }
            });
            segment.scan(
                    RowKeys.allOf(RowKeys.COUNTERS),
                    (key, value) -> backup.counters.put(RowKeys.instance(key), CountersRow.decode(value)));
            segment.scan(RowKeys.allOf(RowKeys.ALLOCATION), backup::add);
        }
        return backup;
    }

    private void add(byte[] key, byte[] value) {
        PoolEntry pool = pools.get(RowKeys.instance(key));
        Part last = parts.isEmpty() ? null : parts.get(parts.size() - 1);
        if (pool != null && (last == null || last.pool != pool || last.rows.size() == ROWS_AT_ONCE)) {
            last = new Part(pool, new ArrayList<>());
            parts.add(last);
        }
        if (pool != null) {
            last.rows.add(new RowChange(key.clone(), value.clone()));
        }
    }

    /** Each pool, then its rows in their order; pools beside each other. */
    List<CompletableFuture<?>> restore(LifeNode into) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (PoolEntry pool : pools.values()) {
            CountersRow counted = counters.getOrDefault(pool.instance(), new CountersRow(0, 0, 0, 0, 0));
            PoolRestorer.BackupPool backed =
                    new PoolRestorer.BackupPool(ORIGIN, NUMBER, pool, counted, 0, false, 0, 0, 0);
            calls.add(into.restoring
                    .restorePool(backed, PoolRestorer.Precondition.NONE, Idempotency.NONE, into.context())
                    .thenCompose(placed -> rows(into, new PoolRestorer.PoolMapping(NUMBER, pool, placed.entry()))));
        }
        return calls;
    }

    private CompletableFuture<?> rows(LifeNode into, PoolRestorer.PoolMapping share) {
        CompletableFuture<?> call = CompletableFuture.completedFuture(null);
        long entered = 0;
        for (Part part : parts) {
            if (part.pool == share.source()) {
                long first = entered;
                entered += part.rows.size();
                call = call.thenCompose(
                        done -> into.restoring.restoreRows(share, first, part.rows, Stage.FILLING, into.context()));
            }
        }
        long all = entered;
        return call.thenCompose(
                done -> into.restoring.restoreRows(share, all, List.of(), Stage.COMPLETE, into.context()));
    }
}
