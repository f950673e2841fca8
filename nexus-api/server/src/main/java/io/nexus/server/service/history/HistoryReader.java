package io.nexus.server.service.history;

import io.nexus.crdt.Position;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.Doubt;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryNoteRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RestorationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the holders and reservations of an address from this node's store. It combines the history rows, which are in
 * chronological order for each unit, with the current allocation and reservation, and with the
 * {@linkplain HistoryNoteRow notes}. Thread-safe; blocks on disk.
 */
public final class HistoryReader {
    /** The maximum number of history entries in a result. The same limit applies to reservations and warnings. */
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
     * @param truncated whether a list had more than {@value #ENTRIES_MAX} elements
     * @param segments the segments that were read
     * @param knownFromMillis entries that ended earlier are no longer retained; 0 if there is no such limit
     */
    public record StoredHistory(
            List<HistoryEntry> entries,
            List<ReservationPeriod> reservations,
            boolean truncated,
            Set<Integer> segments,
            long knownFromMillis,
            List<HistoryWarning> warnings) {}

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
        List<HistoryWarning> warnings = new ArrayList<>();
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
            long shownFromMillis = Math.max(0, retentionStartMillis - logLeadMillis(pool));
            UnitRange range =
                    new UnitRange(pool, unit.getAsLong(), Math.max(fromMillis, shownFromMillis - 1), toMillis);
            try (StoreSnapshot rows = store.segment(pool.segment()).snapshot()) {
                if (rows != null) {
                    range.collectEntries(rows, found);
                    range.collectReservations(rows, reservations);
                    range.collectNotes(rows, found, warnings);
                }
            }
        }
        if (segments.isEmpty() && poolWithSmallerUnits != null) {
            throw RequestValidator.tooWide(address, poolWithSmallerUnits.spec());
        }
        found.sort(ENTRY_ORDER);
        reservations.sort(RESERVATION_ORDER);
        boolean truncated =
                found.size() > ENTRIES_MAX || reservations.size() > ENTRIES_MAX || warnings.size() > ENTRIES_MAX;
        return new StoredHistory(
                distinct(found, HistoryReader::contentOf),
                distinct(reservations, period -> period),
                truncated,
                segments,
                knownFromMillis,
                distinct(warnings, warning -> warning));
    }

    /** Truncates the list, and drops the copies that a restored pool shares with its deleted original. */
    private static <T> List<T> distinct(List<T> all, Function<T, Object> content) {
        Set<Object> seen = new HashSet<>();
        return all.stream()
                .limit(ENTRIES_MAX)
                .filter(element -> seen.add(content.apply(element)))
                .toList();
    }

    private static Object contentOf(HistoryEntry entry) {
        return Arrays.asList(
                entry.poolId(),
                entry.space(),
                entry.prefix(),
                entry.holder(),
                ByteBuffer.wrap(entry.mac()),
                entry.attachment(),
                entry.type(),
                entry.fromMillis(),
                entry.toMillis(),
                entry.reason(),
                entry.isReported());
    }

    /** Returns the start of the pool's retention period by the segment's log clock, which also drives pruning. */
    private long retentionStartMillis(PoolEntry pool) {
        Position position = store.segment(pool.segment()).position();
        long retentionMillis = TimeUnit.SECONDS.toMillis(pool.spec().terms().historySeconds());
        return position == null ? 0 : Math.max(0, position.clockMillis() - retentionMillis);
    }

    /** A log that is ahead of the wall time must not hide entries that are really within the retention. */
    private long logLeadMillis(PoolEntry pool) {
        return ClockRow.decode(store.segment(pool.segment()).get(RowKeys.clock()))
                .leadMillis();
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
                HistoryEntry entry =
                        entry(pool, unit, RowKeys.endedAtMillis(key), HistoryRow.decode(value), false, true);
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

        /** Adds the sessions without a lease, and the warnings. Notes overlap, so any later one may reach into the range. */
        void collectNotes(StoreSnapshot rows, List<HistoryEntry> entries, List<HistoryWarning> warnings) {
            List<Doubt> doubts = currentDoubts(rows);
            byte[] current = rows.get(RowKeys.allocation(pool.instance(), unit));
            List<Doubt> undated = new ArrayList<>(current == null ? List.of() : listedDoubts(rows, current));
            byte[] startKey = RowKeys.unitNote(pool.instance(), unit, Math.max(0, fromMillis + 1));
            rows.scan(RowKeys.ofUnit(startKey), startKey, (key, value) -> {
                HistoryNoteRow note = HistoryNoteRow.decode(value);
                HistoryNoteRow.Session session = note.session();
                boolean lasts = session != null
                        && session.isOpen()
                        && session.toMillis() > rows.position().clockMillis();
                if (session != null && session.fromMillis() < toMillis && (lasts || session.toMillis() > fromMillis)) {
                    entries.add(entry(pool, unit, session.toMillis(), session.entry(), true, !lasts));
                }
                note.doubts().stream()
                        .filter(doubt -> !lasts || doubt.kind() != Doubt.Kind.SUSPECT)
                        .forEach(doubt ->
                                (session == null && doubt.kind() == Doubt.Kind.SUSPECT ? undated : doubts).add(doubt));
                return entries.size() <= 2 * ENTRIES_MAX;
            });
            doubts.addAll(sincePreviousHolder(rows, undated));
            Doubt.merge(doubts).stream()
                    .filter(doubt -> doubt.overlaps(fromMillis, toMillis))
                    .forEach(
                            doubt -> warnings.add(new HistoryWarning(pool.spec().id(), doubt)));
        }

        private static List<Doubt> listedDoubts(StoreSnapshot rows, byte[] unitRow) {
            return Doubt.ofMarks(UnitRow.decode(unitRow)).stream()
                    .map(listed ->
                            listed.toMillis() > rows.position().clockMillis() ? listed.endingAt(Doubt.OPEN) : listed)
                    .toList();
        }

        /**
         * Moves the start of each period back to the end of the unit's previous entry, or to the beginning if there is
         * none. A session table or a collision shows that a session uses the address, but not since when. The period
         * of a suspect address begins at such an end already.
         */
        private List<Doubt> sincePreviousHolder(StoreSnapshot rows, List<Doubt> doubts) {
            if (doubts.isEmpty()) {
                return doubts;
            }
            NavigableSet<Long> ends = new TreeSet<>();
            long earliest = doubts.stream().mapToLong(Doubt::fromMillis).min().orElseThrow();
            byte[] firstKey = RowKeys.history(pool.instance(), unit, 0);
            rows.scan(RowKeys.ofUnit(firstKey), firstKey, (key, value) -> {
                long end = RowKeys.endedAtMillis(key);
                if (end <= earliest) {
                    ends.clear();
                }
                ends.add(end);
                return ends.size() <= ENTRIES_MAX; // An omitted end only makes a period longer.
            });
            return doubts.stream()
                    .map(doubt -> new Doubt(
                            doubt.kind(),
                            Objects.requireNonNullElse(ends.floor(doubt.fromMillis()), 0L),
                            doubt.toMillis()))
                    .toList();
        }

        /** Returns the doubts about the whole pool, and those about an address that is still suspect or in a collision. */
        private List<Doubt> currentDoubts(StoreSnapshot rows) {
            List<Doubt> doubts = new ArrayList<>(HistoryNoteRow.doubtsIn(rows.get(RowKeys.poolNote(pool.instance()))));
            byte[] restoration = rows.get(RowKeys.restoration(pool.instance()));
            if (restoration != null
                    && RestorationRow.decode(restoration).restoration().stage() != Restoration.Stage.COMPLETE) {
                // The backup has no entries from after the lost period, so an abandoned restore does not warn for ever.
                long end = doubts.stream()
                        .filter(doubt -> doubt.kind() == Doubt.Kind.LOST_WRITES)
                        .mapToLong(Doubt::toMillis)
                        .max()
                        .orElse(Doubt.OPEN);
                doubts.add(new Doubt(Doubt.Kind.RESTORING, 0, end));
            }
            byte[] current = rows.get(RowKeys.allocation(pool.instance(), unit));
            if (current != null
                    && UnitRow.decode(current) instanceof FormerRow former
                    && former.suspicion() != null
                    && former.suspicion().cause().warns()) {
                long end = former.freeAtMillis() > rows.position().clockMillis() ? Doubt.OPEN : former.freeAtMillis();
                doubts.add(new Doubt(Doubt.Kind.SUSPECT, former.endedAtMillis(), end));
            }
            if (current != null) {
                addSilentClaims(rows, UnitRow.decode(current), doubts);
            }
            byte[] collisions = CollisionRow.prefix(pool.instance(), unit);
            rows.scan(collisions, collisions, (key, value) -> {
                doubts.add(
                        new Doubt(Doubt.Kind.SUSPECT, CollisionRow.decode(value).foundAtMillis(), Doubt.OPEN));
                return true;
            });
            return doubts;
        }

        /** A full pool may have reused the address while an earlier subscriber's session goes on at a BNG that is cut off. */
        private void addSilentClaims(StoreSnapshot rows, UnitRow row, List<Doubt> doubts) {
            long now = rows.position().clockMillis();
            for (Claim claim : row.claims().all()) {
                byte[] bng = claim.otherHolder() == null || claim.end() != Claim.End.NONE
                        ? null
                        : rows.get(BngRow.key(pool.instance(), Bng.ofApi(claim.gateway())));
                if (bng != null && BngRow.decode(bng).isSilent(now)) {
                    doubts.add(new Doubt(Doubt.Kind.SUSPECT, Math.min(now, claim.expiresAtMillis()), Doubt.OPEN));
                }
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

    private static HistoryEntry entry(
            PoolEntry pool, long unit, long endedAtMillis, HistoryRow row, boolean isReported, boolean hasEnded) {
        return new HistoryEntry(
                pool.spec().id(),
                pool.spec().space(),
                AddressPlan.prefix(pool.spec(), unit),
                row.holder(),
                row.mac(),
                row.attachment(),
                row.type(),
                endedAtMillis - row.heldMillis(),
                hasEnded ? endedAtMillis : 0,
                hasEnded ? row.reason() : null,
                isReported);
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
                end == null ? null : EndReason.GATEWAY_RELEASED,
                false);
    }
}
