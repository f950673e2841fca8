package io.nexus.server.watch.keyspace;

import io.nexus.server.service.AllocationView;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SegmentPool;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Reads the allocations of a pool from the local store. Blocks on disk. */
final class PoolRows {
    /** The maximum number of rows examined for one page. */
    private static final int MAX_ROWS_PER_PAGE = 16_384;

    private final NodeStore store;

    PoolRows(NodeStore store) {
        this.store = store;
    }

    @Nullable
    AllocationView get(PoolEntry pool, long unit) {
        SegmentStore rows = store.segment(pool.segment());
        byte[] key = RowKeys.allocation(pool.instance(), unit);
        byte[] stored = rows.get(key);
        byte[] row = stored == null ? null : CutoffsRow.held(rows, key, stored);
        return row == null ? null : view(pool, unit, row);
    }

    /**
     * One page of a pool's allocations.
     *
     * @param next the unit to continue from, or null at the end of the pool
     */
    record Page(List<AllocationView> allocations, @Nullable Long next) {}

    /**
     * Returns up to {@code max} allocations from a unit on. The page may be short although more follow, if many rows
     * belong to unallocated units.
     */
    Page page(PoolEntry pool, long firstUnit, int max) {
        List<AllocationView> found = new ArrayList<>();
        if (firstUnit > RowKeys.UNIT_MAX || max <= 0) {
            return new Page(found, null);
        }
        AtomicReference<@Nullable Long> next = new AtomicReference<>();
        AtomicInteger examined = new AtomicInteger();
        byte[] prefix = RowKeys.allocationsOf(pool.instance());
        byte[] from = RowKeys.allocation(pool.instance(), firstUnit);
        SegmentStore rows = store.segment(pool.segment());
        SegmentPool segmentPool = new SegmentPool(rows, pool);
        CutoffsRow cutoffs = CutoffsRow.in(rows, pool.instance()); // Read before the rows it applies to.
        rows.scan(prefix, from, (key, value) -> {
            if (cutoffs.isHeld(value)) {
                found.add(view(segmentPool.entry(), RowKeys.unit(key), value));
            }
            boolean enough = found.size() == max || examined.incrementAndGet() == MAX_ROWS_PER_PAGE;
            next.set(enough ? RowKeys.unit(key) + 1 : null);
            return !enough;
        });
        return new Page(found, next.get());
    }

    private static AllocationView view(PoolEntry pool, long unit, byte[] row) {
        return new AllocationView(AllocationRow.decode(row).toAllocation(pool, unit), pool);
    }
}
