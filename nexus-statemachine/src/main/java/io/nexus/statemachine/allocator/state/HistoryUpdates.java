package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.command.Command.ForgetHistory;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the history rows that a batch adds or deletes. A row is added for each allocation that ends or moves and for
 * each reservation that ends. An entry of zero duration gets no row, so no two allocations of a unit, and no two
 * reservations, have the same end time. An instance lives for one batch.
 */
public final class HistoryUpdates {
    /** The most reservation entries of one batch. More end at once only when a pool is deleted or shrunk. */
    static final int RESERVATIONS_MAX = 8_192;

    private static final long MILLIS_PER_SECOND = 1_000;

    private static final Set<EndReason> RELEASE_REASONS =
            EnumSet.of(EndReason.RELEASED, EndReason.GATEWAY_RELEASED, EndReason.DECLINED);

    private final Rows rows;
    private final HistoryNotes notes;
    private final long nowMillis;
    private final List<RowUpdate> updates = new ArrayList<>();
    private final Set<ByteBuffer> deleted = new HashSet<>(); // keys; never iterated
    private final NavigableMap<byte[], byte[]> added =
            new TreeMap<>(Arrays::compareUnsigned); // rows added by the updates indexed so far
    private int indexedUpdates;
    private int reservations;

    /** A history row. The kind of its key says whether it describes an allocation or a reservation. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Entry(long beganMillis, byte[] key, byte[] value) {
        public static Entry of(byte[] key, byte[] value) {
            boolean isAllocation = RowKeys.kind(key) == RowKeys.HISTORY;
            long began = isAllocation
                    ? RowKeys.endedAtMillis(key) - HistoryRow.decode(value).heldMillis()
                    : ReservationRow.decode(value).sinceMillis();
            return new Entry(began, key, value);
        }

        public long endedMillis() {
            return RowKeys.endedAtMillis(key);
        }
    }

    HistoryUpdates(Rows rows, HistoryNotes notes, long nowMillis) {
        this.rows = rows;
        this.notes = notes;
        this.nowMillis = nowMillis;
    }

    /**
     * Adds the history entry of an allocation, if the pool keeps history.
     *
     * @param endedAtMillis now, or the earlier time of the BNG release that ended it
     */
    public void add(UnitState unitState, EndReason reason, long endedAtMillis) {
        AllocationRow row = unitState.row();
        if (unitState.pool().terms().historySeconds() > 0 && row.attachedAtMillis() < endedAtMillis) {
            byte[] key = RowKeys.history(unitState.pool().instance(), unitState.unit(), endedAtMillis);
            updates.add(new RowUpdate(
                    key, null, HistoryRow.of(row, reason, endedAtMillis).encode()));
        }
    }

    /**
     * Adds the history entry of a reservation that ends now. A change set has room for {@value #RESERVATIONS_MAX} of
     * them; the batch drops any more.
     */
    public void add(PoolState pool, long unit, ReservationRow ended) {
        if (pool.terms().historySeconds() > 0
                && ended.sinceMillis() < nowMillis
                && ++reservations <= RESERVATIONS_MAX) {
            updates.add(new RowUpdate(RowKeys.pastReservation(pool.instance(), unit, nowMillis), null, ended.encode()));
        }
    }

    /** Returns the end time of the unit's last allocation entry, including this batch's, or 0 if it has none. */
    public long lastEnd(PoolState pool, long unit) {
        byte[] prefix = RowKeys.historyOf(pool.instance(), unit);
        long[] last = {0};
        rows.scan(prefix, (key, value) -> last[0] = RowKeys.endedAtMillis(key));
        for (RowUpdate update : updates) {
            boolean isOfUnit =
                    update.after() != null && Arrays.equals(prefix, 0, prefix.length, update.key(), 0, prefix.length);
            last[0] = isOfUnit ? Math.max(last[0], RowKeys.endedAtMillis(update.key())) : last[0];
        }
        return last[0];
    }

    /** False if the history reaches back to this time, and no confirmed allocation of the unit has ended since. */
    public boolean mayShowUseSince(UnitState unit, long millis) {
        Entry next = firstAfter(unit.pool(), unit.unit(), Math.max(0, millis));
        for (int read = 0;
                next != null
                        && read < HistoryNotes.READ_MAX
                        && HistoryRow.decode(next.value).reason() == EndReason.UNCONFIRMED;
                read++) {
            next = firstAfter(unit.pool(), unit.unit(), next.endedMillis());
        }
        return next != null || isBeyondRetention(unit.pool(), Math.max(0, millis));
    }

    /* --------------- recovery and restore --------------- */

    /** Returns the unit's first allocation entry that ended after this time, including this batch's, or null. */
    public @Nullable Entry firstAfter(PoolState pool, long unit, long millis) {
        return firstFrom(RowKeys.history(pool.instance(), unit, millis + 1));
    }

    /** Returns the unit's last allocation entry if it ended after this time, otherwise null. */
    public @Nullable Entry lastAfter(PoolState pool, long unit, long millis) {
        Entry last = null;
        for (Entry next = firstAfter(pool, unit, millis); next != null; ) {
            last = next;
            next = firstAfter(pool, unit, next.endedMillis());
        }
        return last;
    }

    /**
     * Returns true if the history shows that the holder of an imported allocation released the unit later. A local
     * expiry does not count, because the lease may have been renewed at the source.
     */
    public boolean isReleasedSince(PoolState pool, long unit, AllocationRow imported) {
        return isReleasedSince(pool, unit, imported.holder(), imported.attachedAtMillis(), entry -> true);
    }

    public boolean isReleasedSince(
            PoolState pool, long unit, Identity holder, long millis, Predicate<HistoryRow> counts) {
        Entry next = firstAfter(pool, unit, millis);
        while (next != null && !isRelease(HistoryRow.decode(next.value), holder, counts)) {
            next = firstAfter(pool, unit, next.endedMillis());
        }
        return next != null;
    }

    private static boolean isRelease(HistoryRow entry, Identity holder, Predicate<HistoryRow> counts) {
        return RELEASE_REASONS.contains(entry.reason()) && entry.holder().equals(holder) && counts.test(entry);
    }

    /** Returns true if the history shows a reservation of the unit that ended after this time. */
    public boolean isUnreservedSince(PoolState pool, long unit, long millis) {
        return firstFrom(RowKeys.pastReservation(pool.instance(), unit, millis + 1)) != null;
    }

    /** Returns the first entry at or after the key that has the same kind and unit, or null. */
    private @Nullable Entry firstFrom(byte[] key) {
        for (; indexedUpdates < updates.size(); indexedUpdates++) {
            RowUpdate update = updates.get(indexedUpdates);
            if (update.after() != null) {
                added.put(update.key(), update.after());
            }
        }
        List<Entry> stored = new ArrayList<>(1);
        rows.scan(RowKeys.ofUnit(key), key, (found, value) -> {
            stored.add(Entry.of(found.clone(), value.clone()));
            return false;
        });
        Entry before = stored.isEmpty() ? null : stored.get(0);
        Map.Entry<byte[], byte[]> next = added.ceilingEntry(key);
        boolean isOfUnit = next != null && RowKeys.isOfOneUnit(next.getKey(), key);
        Entry ofBatch = isOfUnit ? Entry.of(next.getKey(), next.getValue()) : null;
        boolean isEarlier = ofBatch != null && (before == null || Arrays.compareUnsigned(ofBatch.key, before.key) < 0);
        return isEarlier ? ofBatch : before;
    }

    /**
     * Adds an imported entry unless the same entry exists.
     *
     * @param write false only checks the entry
     * @return false if the entry overlaps a different entry of the unit
     */
    public boolean addImported(Entry entry, boolean write) {
        Entry next = firstFrom(RowKeys.endingAt(entry.key, entry.beganMillis + 1));
        if (next != null && next.beganMillis < entry.endedMillis()) {
            return Arrays.equals(next.key, entry.key) && Arrays.equals(next.value, entry.value);
        }
        if (write) {
            updates.add(new RowUpdate(entry.key, null, entry.value));
        }
        return true;
    }

    /* --------------- retention --------------- */

    public Outcome delete(ForgetHistory command, @Nullable PoolState pool) {
        boolean changed = false;
        for (int i = 0; pool != null && i < command.units().length; i++) {
            long unit = command.units()[i];
            long ended = command.ended()[i];
            if (pool.isInside(unit) && isBeyondRetention(pool, ended)) {
                changed |= delete(RowKeys.history(pool.instance(), unit, ended))
                        || delete(RowKeys.pastReservation(pool.instance(), unit, ended));
                changed |= notes.delete(pool, unit, ended);
            }
        }
        return changed ? Accepted.CHANGED : Accepted.UNCHANGED;
    }

    /** Returns true if an entry with this end time is older than the pool's retention period. */
    public boolean isBeyondRetention(PoolState pool, long endedAtMillis) {
        return endedAtMillis >= 0
                && endedAtMillis < nowMillis
                && nowMillis - endedAtMillis >= pool.terms().historySeconds() * MILLIS_PER_SECOND;
    }

    private boolean delete(byte[] key) {
        byte[] value = rows.get(key);
        if (value == null || !deleted.add(ByteBuffer.wrap(key))) {
            return false;
        }
        updates.add(new RowUpdate(key, value, null));
        return true;
    }

    Collection<RowUpdate> updates() {
        return updates;
    }
}
