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
 * Reads who had an address, and for whom it was reserved, out of this node's store: the rows of history, which are in order
 * of time for each unit, and what has not ended. Thread-safe; blocks on disk.
 */
public final class HistoryReader {
    /** So many tenures are answered at most, and so many times of reservations. */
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
     * What is known of an address.
     *
     * @param tenures in order of time
     * @param reservations in order of time
     * @param truncated there were more than {@value #TENURES_MAX}
     * @param segments that were read
     * @param knownFromMillis what ended before is not kept any more; 0: nothing was there to forget
     */
    public record Past(
            List<HistoryEntry> tenures,
            List<ReservationPeriod> reservations,
            boolean truncated,
            Set<Integer> segments,
            long knownFromMillis) {}

    /**
     * Everybody who had the address at some moment of the time span, or for whom it was reserved, in whatever pool was there
     * then. Fails with INVALID_FIELD for a prefix that several might have had a part of.
     *
     * @param pools that ever had it or a part of it, see {@link PoolDirectory#everOverlapping}
     * @param address full-length address, or a prefix inside of what was handed out
     * @param toMillis after fromMillis; a moment of the span is before it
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

    /** By the clock of the segment's log, as its members forget by it. */
    private long keptFromMillis(PoolEntry pool) {
        Position position = store.segment(pool.segment()).position();
        long keptMillis = TimeUnit.SECONDS.toMillis(pool.spec().terms().historySeconds());
        return position == null ? 0 : Math.max(0, position.clockMillis() - keptMillis);
    }

    /** What ended before may be gone though the pool keeps it by now: it kept less once. */
    private long forgottenBefore(PoolEntry pool) {
        byte[] row = store.segment(pool.segment()).get(RowKeys.pool(pool.instance()));
        return row == null ? 0 : PoolRow.decode(row).historyFromMillis();
    }

    /** A unit during a time: what ended after its beginning and began before its end. */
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

        /** False if it began later. */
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

    /** What has not ended, or ended with its gateway's release though its row does not say so yet. */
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
