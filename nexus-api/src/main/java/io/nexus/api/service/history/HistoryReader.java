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
    public static final int TENURES_MAX = 10_000;

    private static final Comparator<HistoryEntry> SHOWN_ORDER =
            Comparator.comparingLong(HistoryEntry::fromMillis).thenComparing(HistoryEntry::prefix);

    private static final Comparator<ReservationPeriod> RESERVED_ORDER =
            Comparator.comparingLong(ReservationPeriod::fromMillis).thenComparing(ReservationPeriod::prefix);

    private final NodeStore store;

    public HistoryReader(NodeStore store) {
        this.store = store;
    }

    /**
     * The stored history of an address.
     *
     * @param tenures the holders, in chronological order
     * @param reservations in chronological order
     * @param truncated whether either list had more than {@value #TENURES_MAX} elements
     * @param segments the segments that were read
     * @param knownFromMillis entries that ended earlier are no longer retained; 0 if there is no such limit
     */
    public record Past(
            List<HistoryEntry> tenures,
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
    public Past read(List<PoolEntry> pools, Prefix address, long fromMillis, long toMillis) {
        List<HistoryEntry> found = new ArrayList<>();
        List<ReservationPeriod> reservations = new ArrayList<>();
        Set<Integer> segments = new TreeSet<>();
        long knownFromMillis = 0;
        PoolEntry finer = null;
        for (PoolEntry pool : pools) {
            OptionalLong unit = AddressPlan.of(pool.spec()).unitOnceContaining(address);
            if (unit.isEmpty()) {
                finer = pool;
                continue;
            }
            segments.add(pool.segment());
            long keptFromMillis = keptFromMillis(pool);
            knownFromMillis = Math.max(knownFromMillis, Math.max(keptFromMillis, forgottenBefore(pool)));
            Span span = new Span(pool, unit.getAsLong(), Math.max(fromMillis, keptFromMillis - 1), toMillis);
            try (StoreSnapshot rows = store.segment(pool.segment()).snapshot()) {
                if (rows != null) {
                    span.tenures(rows, found);
                    span.reservations(rows, reservations);
                }
            }
        }
        if (segments.isEmpty() && finer != null) {
            throw RequestValidator.tooWide(address, finer.spec());
        }
        found.sort(SHOWN_ORDER);
        reservations.sort(RESERVED_ORDER);
        boolean truncated = found.size() > TENURES_MAX || reservations.size() > TENURES_MAX;
        return new Past(first(found), first(reservations), truncated, segments, knownFromMillis);
    }

    private static <T> List<T> first(List<T> all) {
        return List.copyOf(all.subList(0, Math.min(all.size(), TENURES_MAX)));
    }

    /** Returns the start of the pool's retention period by the segment's log clock, which also drives pruning. */
    private long keptFromMillis(PoolEntry pool) {
        Position position = store.segment(pool.segment()).position();
        long keptMillis = TimeUnit.SECONDS.toMillis(pool.spec().terms().historySeconds());
        return position == null ? 0 : Math.max(0, position.clockMillis() - keptMillis);
    }

    /** Returns the time before which history may have been pruned, possibly under an earlier and shorter retention. */
    private long forgottenBefore(PoolEntry pool) {
        byte[] row = store.segment(pool.segment()).get(RowKeys.pool(pool.instance()));
        return row == null ? 0 : PoolRow.decode(row).historyFromMillis();
    }

    /** Selects the periods of one unit that ended after {@code fromMillis} and began before {@code toMillis}. */
    private record Span(PoolEntry pool, long unit, long fromMillis, long toMillis) {
        void tenures(StoreSnapshot rows, List<HistoryEntry> to) {
            byte[] first = RowKeys.history(pool.instance(), unit, Math.max(0, fromMillis + 1));
            int most = to.size() + TENURES_MAX;
            rows.scan(RowKeys.ofUnit(first), first, (key, value) -> {
                HistoryEntry tenure = ended(pool, unit, RowKeys.endedAtMillis(key), HistoryRow.decode(value));
                boolean belongs = tenure.fromMillis() < toMillis;
                if (belongs) {
                    to.add(tenure);
                }
                return belongs && to.size() <= most;
            });
            byte[] last = rows.get(RowKeys.allocation(pool.instance(), unit));
            HistoryEntry open = open(pool, unit, last, CutoffsRow.in(rows, pool.instance()));
            boolean isOver = open != null && open.toMillis() != 0 && open.toMillis() <= fromMillis;
            if (open != null && open.fromMillis() < toMillis && !isOver) {
                to.add(open);
            }
        }

        void reservations(StoreSnapshot rows, List<ReservationPeriod> to) {
            byte[] first = RowKeys.pastReservation(pool.instance(), unit, Math.max(0, fromMillis + 1));
            int most = to.size() + TENURES_MAX;
            rows.scan(
                    RowKeys.ofUnit(first),
                    first,
                    (key, value) -> add(value, RowKeys.endedAtMillis(key), to) && to.size() <= most);
            byte[] now = rows.get(RowKeys.reservation(pool.instance(), unit));
            if (now != null) {
                add(now, 0, to);
            }
        }

        /** Adds the reservation, or returns false if it began after the range. */
        private boolean add(byte[] value, long endedMillis, List<ReservationPeriod> to) {
            ReservationRow row = ReservationRow.decode(value);
            boolean belongs = row.sinceMillis() < toMillis;
            if (belongs) {
                Prefix prefix = AddressPlan.prefix(pool.spec(), unit);
                to.add(new ReservationPeriod(
                        pool.spec().id(), pool.spec().space(), prefix, row.claimant(), row.sinceMillis(), endedMillis));
            }
            return belongs;
        }
    }

    private static HistoryEntry ended(PoolEntry pool, long unit, long endedAtMillis, HistoryRow row) {
        return new HistoryEntry(
                pool.spec().id(),
                pool.spec().space(),
                AddressPlan.prefix(pool.spec(), unit),
                row.owner(),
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
    private static @Nullable HistoryEntry open(PoolEntry pool, long unit, byte @Nullable [] value, CutoffsRow cutoffs) {
        if (value == null || !UnitRow.isAllocation(value)) {
            return null;
        }
        AllocationRow row = AllocationRow.decode(value);
        CutoffsRow.Cutoff end = cutoffs.of(row);
        return new HistoryEntry(
                pool.spec().id(),
                pool.spec().space(),
                AddressPlan.prefix(pool.spec(), unit),
                row.owner(),
                row.mac(),
                row.attachment(),
                row.type(),
                row.attachedAtMillis(),
                end == null ? 0 : end.clockMillis(),
                end == null ? null : EndReason.GATEWAY_RELEASED);
    }
}
