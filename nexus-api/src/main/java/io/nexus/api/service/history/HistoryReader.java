package io.nexus.api.service.history;

import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the holders and reservations of an address from this node's store. It combines the history rows, which are in
 * chronological order for each unit, with the current allocation and reservation. Thread-safe; blocks on disk.
 */
public final class HistoryReader {
    /** The maximum number of history entries in a result. The same limit applies to reservation periods. */
    private static final int ENTRIES_MAX = 10_000;

    private static final Comparator<HistoryEntry> ENTRY_ORDER =
            Comparator.comparingLong(HistoryEntry::fromMillis).thenComparing(HistoryEntry::prefix);

    private static final Comparator<ReservationPeriod> RESERVATION_ORDER =
            Comparator.comparingLong(ReservationPeriod::fromMillis).thenComparing(ReservationPeriod::prefix);

    private final NodeStore store;

    public HistoryReader(NodeStore store) {
        this.store = store;
    }

    /**
     * The stored history of an address.
     *
     * @param entries the holders, in chronological order
     * @param reservations in chronological order
     * @param truncated whether either list had more than {@value #ENTRIES_MAX} elements
     * @param segments the segments that were read
     * @param knownFromMillis entries that ended earlier are no longer retained; 0 if there is no such limit
     */
    public record StoredHistory(
            List<HistoryEntry> entries,
            List<ReservationPeriod> reservations,
            boolean truncated,
            Set<Integer> segments,
            long knownFromMillis) {}

    /**
     * Returns every holder and reservation of the address during the time range, across all pools that contained it.
     * Throws INVALID_FIELD for a prefix that spans several units.
     *
     * @param pools the pools that ever overlapped the address; see {@link PoolDirectory#everOverlapping}
     * @param address a full-length address, or a prefix inside an allocated prefix
     * @param toMillis the end of the range, exclusive
     */
    public StoredHistory read(List<PoolEntry> pools, Prefix address, long fromMillis, long toMillis) {
        List<HistoryEntry> found = new ArrayList<>();
        List<ReservationPeriod> reservations = new ArrayList<>();
        Set<Integer> segments = new TreeSet<>();
        long knownFromMillis = 0;
        PoolEntry poolWithSmallerUnits = null;
        for (PoolEntry pool : pools) {
            OptionalLong unit = AddressPlan.of(pool.spec()).unitOnceContaining(address);
            if (unit.isEmpty()) {
                poolWithSmallerUnits = pool;
                continue;
            }
            segments.add(pool.segment());
            long retentionStartMillis = retentionStartMillis(pool);
            knownFromMillis = Math.max(knownFromMillis, Math.max(retentionStartMillis, prunedBeforeMillis(pool)));
            UnitRange range =
                    new UnitRange(pool, unit.getAsLong(), Math.max(fromMillis, retentionStartMillis - 1), toMillis);
            try (StoreSnapshot rows = store.segment(pool.segment()).snapshot()) {
                if (rows != null) {
                    range.collectEntries(rows, found);
                    range.collectReservations(rows, reservations);
                }
            }
        }
        if (segments.isEmpty() && poolWithSmallerUnits != null) {
            throw RequestValidator.tooWide(address, poolWithSmallerUnits.spec());
        }
        found.sort(ENTRY_ORDER);
        reservations.sort(RESERVATION_ORDER);
        boolean truncated = found.size() > ENTRIES_MAX || reservations.size() > ENTRIES_MAX;
        return new StoredHistory(truncate(found), truncate(reservations), truncated, segments, knownFromMillis);
    }

    private static <T> List<T> truncate(List<T> all) {
        return List.copyOf(all.subList(0, Math.min(all.size(), ENTRIES_MAX)));
    }

    /** Returns the start of the pool's retention period by the segment's log clock, which also drives pruning. */
    private long retentionStartMillis(PoolEntry pool) {
        Position position = store.segment(pool.segment()).position();
        long retentionMillis = TimeUnit.SECONDS.toMillis(pool.spec().terms().historySeconds());
        return position == null ? 0 : Math.max(0, position.clockMillis() - retentionMillis);
    }

    /** Returns the time before which history may have been pruned, possibly under an earlier and shorter retention. */
    private long prunedBeforeMillis(PoolEntry pool) {
        byte[] row = store.segment(pool.segment()).get(RowKeys.pool(pool.instance()));
        return row == null ? 0 : PoolRow.decode(row).historyFromMillis();
    }

    /** Selects the periods of one unit that ended after {@code fromMillis} and began before {@code toMillis}. */
    private record UnitRange(PoolEntry pool, long unit, long fromMillis, long toMillis) {
        void collectEntries(StoreSnapshot rows, List<HistoryEntry> out) {
            byte[] startKey = RowKeys.history(pool.instance(), unit, Math.max(0, fromMillis + 1));
            int sizeLimit = out.size() + ENTRIES_MAX;
            rows.scan(RowKeys.ofUnit(startKey), startKey, (key, value) -> {
                HistoryEntry entry = endedEntry(pool, unit, RowKeys.endedAtMillis(key), HistoryRow.decode(value));
                boolean isInRange = entry.fromMillis() < toMillis;
                if (isInRange) {
                    out.add(entry);
                }
                return isInRange && out.size() <= sizeLimit;
            });
            byte[] allocationRow = rows.get(RowKeys.allocation(pool.instance(), unit));
            HistoryEntry current = currentEntry(pool, unit, allocationRow, CutoffsRow.in(rows, pool.instance()));
            boolean endedBeforeRange = current != null && current.toMillis() != 0 && current.toMillis() <= fromMillis;
            if (current != null && current.fromMillis() < toMillis && !endedBeforeRange) {
                out.add(current);
            }
        }

        void collectReservations(StoreSnapshot rows, List<ReservationPeriod> out) {
            byte[] startKey = RowKeys.pastReservation(pool.instance(), unit, Math.max(0, fromMillis + 1));
            int sizeLimit = out.size() + ENTRIES_MAX;
            rows.scan(
                    RowKeys.ofUnit(startKey),
                    startKey,
                    (key, value) -> add(value, RowKeys.endedAtMillis(key), out) && out.size() <= sizeLimit);
            byte[] current = rows.get(RowKeys.reservation(pool.instance(), unit));
            if (current != null) {
                add(current, 0, out);
            }
        }

        /** Adds the reservation, or returns false if it began after the range. */
        private boolean add(byte[] value, long endedMillis, List<ReservationPeriod> out) {
            ReservationRow row = ReservationRow.decode(value);
            boolean isInRange = row.sinceMillis() < toMillis;
            if (isInRange) {
                Prefix prefix = AddressPlan.prefix(pool.spec(), unit);
                out.add(new ReservationPeriod(
                        pool.spec().id(), pool.spec().space(), prefix, row.claimant(), row.sinceMillis(), endedMillis));
            }
            return isInRange;
        }
    }

    private static HistoryEntry endedEntry(PoolEntry pool, long unit, long endedAtMillis, HistoryRow row) {
        return new HistoryEntry(
                pool.spec().id(),
                pool.spec().space(),
                AddressPlan.prefix(pool.spec(), unit),
                row.holder(),
                row.mac(),
                row.attachment(),
                row.type(),
                endedAtMillis - row.heldMillis(),
                endedAtMillis,
                row.reason());
    }

    /**
     * Returns the entry of the unit's current allocation row, or null. The entry has an end if a bulk release of its
     * BNG has ended the allocation but has not rewritten the row yet.
     */
    private static @Nullable HistoryEntry currentEntry(
            PoolEntry pool, long unit, byte @Nullable [] value, CutoffsRow cutoffs) {
        if (value == null || !UnitRow.isAllocation(value)) {
            return null;
        }
        AllocationRow row = AllocationRow.decode(value);
        CutoffsRow.Cutoff end = cutoffs.of(row);
        return new HistoryEntry(
                pool.spec().id(),
                pool.spec().space(),
                AddressPlan.prefix(pool.spec(), unit),
                row.holder(),
                row.mac(),
                row.attachment(),
                row.type(),
                row.attachedAtMillis(),
                end == null ? 0 : end.clockMillis(),
                end == null ? null : EndReason.GATEWAY_RELEASED);
    }
}
