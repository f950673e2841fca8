package io.nexus.api.service.query;

import io.nexus.api.service.AllocationView;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SegmentPool;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads allocations that fit a filter in the order of pool instances and units. There is no index by gateway, circuit
 * or end: rows are scanned, a bounded number for each page, about a million in a second. An index by gateway would cost
 * every allocation one more row on every node, 4.6 us each, for questions that are asked some times a day. Thread-safe;
 * blocks on disk.
 */
final class PageReader {
    /** Rows looked at for one page. */
    static final int ROWS_MAX = 16_384;
    /** Pools looked at for one page: many may be empty. */
    static final int POOLS_MAX = 256;

    private final AllocationFilter filter;
    private final long nowMillis;
    private final IntFunction<Rows> segments;

    /**
     * @param nowMillis from when on what ends soon is counted
     * @param segments by number: their rows as they are, or of one moment
     */
    PageReader(AllocationFilter filter, long nowMillis, IntFunction<Rows> segments) {
        this.filter = filter;
        this.nowMillis = nowMillis;
        this.segments = segments;
    }

    /**
     * Some of what fits.
     *
     * @param next null: there is no more
     */
    record Page(List<AllocationView> holdings, @Nullable PageToken next, Set<Integer> segments) {}

    /**
     * At most so many, from a place on. Fewer, though there are more, where many do not fit.
     *
     * @param pools in the order of their instances
     */
    Page read(List<PoolEntry> pools, PageToken from, int max) {
        List<AllocationView> found = new ArrayList<>();
        Set<Integer> read = new TreeSet<>();
        int rowsLeft = ROWS_MAX;
        int poolsLeft = POOLS_MAX;
        for (PoolEntry pool : pools) {
            if (Integer.compareUnsigned(pool.instance(), from.instance()) < 0) {
                continue;
            }
            PageToken at = pool.instance() == from.instance() ? from : new PageToken(pool.instance(), 0);
            if (poolsLeft-- == 0 || found.size() == max || rowsLeft == 0) {
                return new Page(found, at, read);
            }
            read.add(pool.segment());
            Scan scan = new Scan(pool, segments.apply(pool.segment()), found, max, rowsLeft);
            PageToken next = scan.from(at.unit());
            if (next != null) {
                return new Page(found, next, read);
            }
            rowsLeft -= scan.looked;
        }
        return new Page(found, null, read);
    }

    /** Of one pool, for one page. */
    private final class Scan {
        private final PoolEntry pool;
        private final Rows rows;
        private final SegmentPool there;
        private final List<AllocationView> found;
        private final int max;
        private final int rowsMax;
        private int looked;
        private @Nullable PageToken next;

        Scan(PoolEntry pool, Rows rows, List<AllocationView> found, int max, int rowsMax) {
            this.pool = pool;
            this.rows = rows;
            this.there = new SegmentPool(rows, pool);
            this.found = found;
            this.max = max;
            this.rowsMax = rowsMax;
        }

        /** Null at the end of the pool. */
        @Nullable
        PageToken from(long unit) {
            CutoffsRow cutoffs = CutoffsRow.in(rows, pool.instance()); // before the rows that it is asked about
            rows.scan(
                    RowKeys.allocationsOf(pool.instance()),
                    RowKeys.allocation(pool.instance(), unit),
                    (key, value) -> take(key, value, cutoffs));
            return next;
        }

        private boolean take(byte[] key, byte[] value, CutoffsRow cutoffs) {
            long unit = RowKeys.unit(key);
            if (found.size() == max || looked == rowsMax) {
                next = new PageToken(pool.instance(), unit);
                return false;
            }
            looked++;
            boolean mayFit = !filter.wantsAttached() || UnitRow.hasAttachment(value);
            if (mayFit && UnitRow.isAllocation(value)) {
                AllocationRow row = AllocationRow.decode(value);
                if (filter.wants(row, nowMillis) && cutoffs.of(row) == null) {
                    found.add(new AllocationView(row.toAllocation(there.entry(), unit), there.entry()));
                }
            }
            return true;
        }
    }
}
