package io.nexus.server.service.directory;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.Rows;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a {@link PoolUnitCounter} for each pool of the local replicas. Each segment's writer thread updates it; any thread may read it. */
final class UnitCountDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(UnitCountDirectory.class);

    /** The pool's ranges come first, so that loading counts each unit only once. */
    static final List<Byte> ROW_KINDS =
            List.of(RowKeys.POOL, RowKeys.AWAITED_TABLES, RowKeys.ALLOCATION, RowKeys.RESERVATION, RowKeys.REUSE_WAIT);

    /** By segment, and then by pool instance. */
    private final Map<Integer, Map<Integer, PoolUnitCounter>> counters = new ConcurrentHashMap<>();

    @Nullable
    PoolUnitCounter of(int segment, int instance) {
        return counters.getOrDefault(segment, Map.of()).get(instance);
    }

    /** Replaces the segment's counters. Blocks on disk, because it reads every lease of the segment. */
    void load(int segment, Rows rows) {
        Map<Integer, PoolUnitCounter> loaded = new ConcurrentHashMap<>();
        for (byte kind : ROW_KINDS) {
            rows.scan(RowKeys.allOf(kind), (key, value) -> apply(loaded, key, value));
        }
        counters.put(segment, loaded);
    }

    void apply(int segment, List<RowChange> changes) {
        Map<Integer, PoolUnitCounter> ofSegment = counters.computeIfAbsent(segment, first -> new ConcurrentHashMap<>());
        for (RowChange change : changes) {
            if (ROW_KINDS.contains(RowKeys.kind(change.key()))) {
                apply(ofSegment, change.key(), change.value());
            }
        }
    }

    /** An unreadable row is logged and skipped, because a wrong count need not stop the node. */
    private static void apply(Map<Integer, PoolUnitCounter> ofSegment, byte[] key, byte @Nullable [] value) {
        try {
            int instance = RowKeys.instance(key);
            if (value == null && RowKeys.kind(key) == RowKeys.POOL) {
                ofSegment.remove(instance);
            } else if (value != null || ofSegment.containsKey(instance)) {
                ofSegment
                        .computeIfAbsent(instance, first -> new PoolUnitCounter())
                        .apply(key, value);
            }
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Cannot count the addresses of a row");
        }
    }
}
