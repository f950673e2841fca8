package io.nexus.server.service.query;

import io.nexus.server.service.AllocationView;
import io.nexus.server.service.query.AllocationFilter.Suspects;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LeaseBuilder;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SegmentPool;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of the allocations that match a filter, ordered by pool instance and unit.
 *
 * <p>There is no index by BNG, circuit or expiry. The reader scans a bounded number of rows per page, at about a
 * million rows per second. An index by BNG would add one row (4.6 us) to every allocation on every node, for a query
 * that runs a few times a day. Thread-safe; blocks on disk.
 */
final class PageReader {
    /** The maximum number of rows to scan for one page. */
    static final int ROWS_PER_PAGE_MAX = 16_384;
    /** The maximum number of pools to scan for one page. The row limit does not bound empty pools. */
    static final int POOLS_PER_PAGE_MAX = 256;

    private final AllocationFilter filter;
    private final long nowMillis;
    private final IntFunction<Rows> segments;

    /**
     * @param nowMillis the reference time for the expiry filter
     * @param segments returns the rows of a segment, either live or from a snapshot
     */
    PageReader(AllocationFilter filter, long nowMillis, IntFunction<Rows> segments) {
        this.filter = filter;
        this.nowMillis = nowMillis;
        this.segments = segments;
    }

    /**
     * One page of matching allocations.
     *
     * @param next null if this is the last page
     */
    record Page(List<AllocationView> allocations, @Nullable PageToken next, Set<Integer> segments) {}

    /**
     * Reads up to {@code max} allocations. A page that reaches a scan limit is shorter, even if more matches follow.
     *
     * @param pools from the token's pool on, ordered by instance
     */
    Page read(List<PoolEntry> pools, PageToken from, int max) {
        List<AllocationView> found = new ArrayList<>();
        Set<Integer> segmentsRead = new TreeSet<>();
        int rowsLeft = ROWS_PER_PAGE_MAX;
        int poolsLeft = POOLS_PER_PAGE_MAX;
        for (PoolEntry pool : pools) {
            UnitRange units = filter.units(pool.spec());
            if (units == null) {
                continue;
            }
            PageToken start = pool.instance() == from.instance() ? from : new PageToken(pool.instance(), 0);
            if (poolsLeft-- == 0 || found.size() == max || rowsLeft == 0) {
                return new Page(found, start, segmentsRead);
            }
            segmentsRead.add(pool.segment());
            Scan scan = new Scan(pool, segments.apply(pool.segment()), found, max, rowsLeft);
            PageToken next = scan.run(Math.max(start.unit(), units.first()), units.last());
            if (next != null) {
                return new Page(found, next, segmentsRead);
            }
            rowsLeft -= scan.rowsScanned;
        }
        return new Page(found, null, segmentsRead);
    }

    /** The scan of one pool for one page. */
    private final class Scan {
        private final PoolEntry pool;
        private final Rows rows;
        private final SegmentPool segmentPool;
        private final List<AllocationView> found;
        private final int max;
        private final int rowsMax;
        private int rowsScanned;
        private @Nullable PageToken next;

        Scan(PoolEntry pool, Rows rows, List<AllocationView> found, int max, int rowsMax) {
            this.pool = pool;
            this.rows = rows;
            this.segmentPool = new SegmentPool(rows, pool);
            this.found = found;
            this.max = max;
            this.rowsMax = rowsMax;
        }

        /** Scans from the unit on. Returns the start of the next page, or null once the last unit is scanned. */
        @Nullable
        PageToken run(long unit, long lastUnit) {
            CutoffsRow cutoffs =
                    CutoffsRow.in(rows, pool.instance()); // must be read before the rows that they apply to
            rows.scan(
                    RowKeys.allocationsOf(pool.instance()),
                    RowKeys.allocation(pool.instance(), unit),
                    (key, value) -> RowKeys.unit(key) <= lastUnit && visit(key, value, cutoffs));
            return next;
        }

        private boolean visit(byte[] key, byte[] value, CutoffsRow cutoffs) {
            long unit = RowKeys.unit(key);
            if (found.size() == max || rowsScanned == rowsMax) {
                next = new PageToken(pool.instance(), unit);
                return false;
            }
            rowsScanned++;
            boolean mayMatch = filter.suspects() != Suspects.ONLY
                    && (!filter.requiresAttachment() || UnitRow.hasAttachment(value));
            if (mayMatch && UnitRow.isAllocation(value)) {
                AllocationRow row = AllocationRow.decode(value);
                if (filter.matches(row, nowMillis) && cutoffs.of(row) == null) {
                    found.add(new AllocationView(row.toAllocation(segmentPool.entry(), unit), segmentPool.entry()));
                }
            } else if (filter.suspects() != Suspects.OMITTED && !UnitRow.isAllocation(value)) {
                addIfSuspect(FormerRow.decode(value), unit);
            }
            return true;
        }

        private void addIfSuspect(FormerRow former, long unit) {
            Suspicion suspicion = former.suspicion();
            // A list of only the suspect addresses must agree with their count, whereas an export adds what its reader
            // has to protect.
            boolean isExport = filter.suspects() == Suspects.INCLUDED;
            if (suspicion != null
                    && !(isExport && isFreedByOtherAllocator(former, suspicion))
                    && filter.matches(suspicion.lease(), nowMillis)) {
                PoolEntry entry = segmentPool.entry();
                found.add(new AllocationView(
                        suspicion.lease().toAllocation(entry, unit),
                        entry,
                        former.holder().subscriber(),
                        former.reusableAtMillis() == Claim.SYNCHRONIZED
                                ? nowMillis + AllocationView.EXPORTED_LEASE_TIME.toMillis()
                                : former.freeAtMillis()));
            } else if (isExport && former.kind().isStrictQuarantine() && isInUse(former, unit)) {
                PoolEntry entry = segmentPool.entry();
                // The row's holder may not be the user, and must not get the address.
                String name =
                        "suspect-" + AddressPlan.of(entry.spec()).prefix(unit).address();
                AllocationRow lease = new LeaseBuilder(
                                0, Identity.of(name), Math.max(1, former.generation() - 1), former.endedAtMillis())
                        .position(former.incarnation(), former.seq())
                        .expiresAt(former.freeAtMillis())
                        .leaseTime(former.freeAtMillis() - former.endedAtMillis())
                        .build();
                if (filter.matches(lease, nowMillis)) {
                    found.add(new AllocationView(lease.toAllocation(entry, unit), entry, name, former.freeAtMillis()));
                }
            }
        }

        /** A session without a login got its address elsewhere, as in shadow mode. That allocator frees it at the Stop. */
        private static boolean isFreedByOtherAllocator(FormerRow former, Suspicion suspicion) {
            return former.awaitsUnknownSession()
                    && suspicion.lease().usage().sessions().stream().allMatch(session -> session.loginAtMillis() == 0);
        }

        /**
         * True if the quarantine protects a session. Only its length tells: a Decline and the reservation of a released address
         * take theirs from the pool's settings.
         */
        private boolean isInUse(FormerRow quarantine, long unit) {
            PoolTerms terms = segmentPool.entry().spec().terms();
            boolean isReserved = rows.get(RowKeys.reservation(pool.instance(), unit)) != null;
            long ordinarySeconds = isReserved ? terms.quarantineSeconds() : terms.declineSeconds();
            return quarantine.freeAtMillis() > nowMillis
                    && quarantine.restMillis() != TimeUnit.SECONDS.toMillis(ordinarySeconds);
        }
    }
}
