package io.nexus.statemachine.allocator.recovery;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.allocator.index.BlockIndex;
import io.nexus.statemachine.allocator.lease.ReserveHandler;
import io.nexus.statemachine.allocator.recovery.UnitRestorer.Conflict;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.HistoryUpdates.Entry;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.RestoreProgress;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.Outcome.Restored;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.RestoreCommand.BeginRestore;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.LeftOut.Why;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Restoration.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.Doubt;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryNoteRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies BeginRestore and RestoreRows, which restore a pool from a backup. Rows are applied in order and once each: a
 * duplicate command gets an outcome again and changes nothing. An instance lives for one batch.
 */
public final class RestoreHandler {
    private static final int PERCENT_MAX = 100;

    private final RestoreProgress restoreProgress;
    private final BatchTransaction transaction;
    private final ReserveHandler reserveHandler;
    private final Map<Integer, PoolState> pools;
    private final UnitRestorer units;

    public RestoreHandler(
            RestoreProgress restoreProgress,
            BatchTransaction transaction,
            ReserveHandler reserveHandler,
            Map<Integer, PoolState> pools) {
        this.restoreProgress = restoreProgress;
        this.transaction = transaction;
        this.reserveHandler = reserveHandler;
        this.pools = pools;
        this.units = new UnitRestorer(transaction, restoreProgress);
    }

    /**
     * Applies a restore command.
     *
     * @param open opens a pool in this segment
     * @param seal seals a pool that was deleted before the backup
     */
    public Outcome apply(RestoreCommand command, Function<PoolEntry, Outcome> open, Function<PoolState, Outcome> seal) {
        if (command instanceof BeginRestore begin) {
            return begin(begin, open, seal);
        } else if (command instanceof RestoreRows rows) {
            return restore(rows);
        }
        return Rejected.because(
                Reason.INVARIANT_BROKEN, "A segment received a catalogue command, which only the meta group applies.");
    }

    /* --------------- the pool --------------- */

    private Outcome begin(BeginRestore begin, Function<PoolEntry, Outcome> open, Function<PoolState, Outcome> seal) {
        int instance = begin.pool().instance();
        if (!pools.containsKey(instance) && open.apply(begin.pool()) instanceof Rejected rejected) {
            return rejected;
        }
        PoolState pool = Invariant.present(pools.get(instance), "pool instance %d is not open", instance);
        Restoration progress = restoreProgress.of(instance);
        if (progress != null && progress.backup() == begin.backup()) {
            return new Restored(progress, List.of());
        }
        if (Restoration.AWAITED.equals(progress)) {
            pool.setCounters(begin.floor() & ~1, begin.cursor(), Math.min(begin.crossed(), PERCENT_MAX));
            transaction.pools().touch(pool);
            if (begin.ended() && seal.apply(pool) instanceof Rejected notSealed) {
                return notSealed;
            }
        }
        if (pool.blocks().index() != null) { // BNGs may announce bindings that are newer than the backup
            pool.blocks().pauseUntil(transaction.clockMillis() + BlockLayout.REST_MILLIS);
            transaction.pools().touch(pool);
        }
        if (begin.historyFromMillis() > 0) {
            transaction.pools().markHistoryIncomplete(pool, begin.historyFromMillis());
        }
        boolean isUntouched = progress != null && progress.stage() == Stage.FILLING;
        Stage stage = isUntouched && !begin.ended() ? Stage.FILLING : Stage.SERVING;
        Restoration restoration = new Restoration(begin.backup(), stage, isUntouched, 0, 0);
        restoreProgress.put(pool, restoration);
        return new Restored(restoration, List.of());
    }

    /* --------------- its rows --------------- */

    private Outcome restore(RestoreRows command) {
        PoolState pool = pools.get(command.instance());
        Restoration progress = restoreProgress.of(command.instance());
        if (pool == null || progress == null || progress.backup() != command.backup()) {
            return Rejected.because(
                    Reason.NO_SUCH_POOL,
                    "This backup is not being restored into pool instance %d.",
                    command.instance());
        }
        boolean isDuplicate = command.next() <= progress.entered() && command.first() < command.next();
        if (!isDuplicate
                && (command.first() != progress.entered()
                        || command.rows().size() > command.next() - command.first())) {
            return Rejected.because(
                    Reason.INVALID_FIELD,
                    "The restore is out of order: the command starts at row %d, but %d rows have been restored.",
                    command.first(),
                    progress.entered());
        }
        List<LeftOut> leftOut = new ArrayList<>();
        for (int i = 0; i < command.rows().size(); i++) {
            Conflict conflict = restore(pool, command.rows().get(i), progress.exact(), !isDuplicate);
            if (conflict != null) {
                leftOut.add(new LeftOut(i, conflict.why(), conflict.by()));
            }
        }
        if (!isDuplicate) {
            Stage stage = command.then().compareTo(progress.stage()) > 0 ? command.then() : progress.stage();
            long leftOutCount = progress.leftOut() + leftOut.size();
            progress = new Restoration(progress.backup(), stage, progress.exact(), command.next(), leftOutCount);
            restoreProgress.put(pool, progress);
            transaction.pools().touch(pool);
        }
        return new Restored(progress, leftOut);
    }

    private @Nullable Conflict restore(PoolState pool, RowChange row, boolean exact, boolean write) {
        byte[] value = row.value();
        if (value == null) {
            return new Conflict(Why.UNUSABLE, "");
        }
        try {
            if (Arrays.equals(row.key(), RowKeys.poolNote(pool.instance()))) {
                List<Doubt> doubts = HistoryNoteRow.doubtsIn(value);
                transaction.notes().restoreDoubts(pool, write ? doubts : List.of());
                return null;
            }
            if (RowKeys.kind(row.key()) == RowKeys.OPT_IN) {
                OptInRow optIn = OptInRow.decode(value);
                if (write) {
                    transaction.tables().restore(pool, optIn);
                }
                return null;
            }
            long unit = RowKeys.unit(row.key());
            if (RowKeys.instance(row.key()) != pool.instance() || !pool.isInside(unit)) {
                return new Conflict(Why.UNUSABLE, "");
            }
            return switch (RowKeys.kind(row.key())) {
                case RowKeys.HISTORY, RowKeys.PAST_RESERVATION ->
                    restoreHistory(pool, unit, Entry.of(row.key(), value), exact, write);
                case RowKeys.HISTORY_NOTE -> restoreNote(pool, unit, HistoryNoteRow.decode(value), write);
                case RowKeys.RESERVATION -> restoreReservation(pool, unit, ReservationRow.decode(value), write);
                case RowKeys.BLOCK -> restoreBlock(pool, unit, BlockRow.decode(value), write);
                default -> restoreUnit(pool, unit, UnitRow.decode(value), exact, write);
            };
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return new Conflict(Why.UNUSABLE, "");
        }
    }

    private @Nullable Conflict restoreUnit(PoolState pool, long unit, UnitRow stored, boolean exact, boolean write) {
        UnitRow row =
                transaction.rules().distrustsClocks() ? FutureRows.redate(stored, transaction.clockMillis()) : stored;
        if (row instanceof AllocationRow allocation) {
            return write
                    ? units.restoreAllocation(pool, unit, allocation, exact)
                    : units.conflict(pool, unit, allocation, exact);
        }
        Conflict conflict = units.restoreFormer(pool, unit, (FormerRow) row, write);
        if (write && row.suspicion() != null && transaction.unit(pool, unit).suspicion() == null) {
            transaction.notes().suspicionEnded(pool, unit, (FormerRow) row);
        }
        return conflict;
    }

    /** Notes may overlap, so the existing history contradicts none. */
    private @Nullable Conflict restoreNote(PoolState pool, long unit, HistoryNoteRow note, boolean write) {
        if (note.endMillis() > Expiry.MILLIS_MAX) {
            return new Conflict(Why.UNUSABLE, "");
        }
        if (write) {
            transaction.notes().add(pool, unit, note);
        }
        return null;
    }

    /** Restores a binding, unless the block has been bound or released in this cluster. A routing hint is never a conflict. */
    private @Nullable Conflict restoreBlock(PoolState pool, long unit, BlockRow row, boolean write) {
        BlockIndex index = pool.blocks().index();
        if (write
                && row.isBound()
                && index != null
                && index.row(unit) == null
                && index.layout().stays(unit)) {
            pool.blocks()
                    .pauseUntil(transaction.clockMillis() + BlockLayout.REST_MILLIS); // a restore may resume days later
            pool.blocks().bind(unit, row.gateway());
        }
        return null;
    }

    private @Nullable Conflict restoreReservation(PoolState pool, long unit, ReservationRow row, boolean write) {
        Claimant existing = pool.reservations().claimantOf(unit);
        if (row.claimant().equals(existing) || pool.isSealed() || pool.plan().isGivenUp(unit)) {
            return null; // a sealed pool or a removed unit needs no reservation
        }
        long now = transaction.clockMillis();
        long since = existing != null || transaction.history().isUnreservedSince(pool, unit, row.sinceMillis())
                ? now
                : row.sinceMillis();
        ReservationRow restored = new ReservationRow(
                row.claimant(),
                Math.min(since, now),
                row.origin(),
                Math.min(row.usedMillis(), now),
                row.managedByFile());
        boolean isRefused =
                !write || reserveHandler.restore(pool.plan().prefix(unit), pool, restored) instanceof Rejected;
        return isRefused ? new Conflict(Why.RESERVED, existing == null ? "" : existing.toString()) : null;
    }

    private @Nullable Conflict restoreHistory(PoolState pool, long unit, Entry entry, boolean exact, boolean write) {
        long ended = entry.endedMillis();
        if (transaction.history().isBeyondRetention(pool, ended)) {
            return null; // it is older than the pool's retention period
        }
        boolean isAllocation = RowKeys.kind(entry.key()) == RowKeys.HISTORY;
        boolean fits = entry.beganMillis() >= 0
                && entry.beganMillis() < ended
                && ended <= (isAllocation ? currentStateSince(pool, unit) : reservedSince(pool, unit));
        if (fits && transaction.history().addImported(entry, write)) {
            return null;
        }
        // A pool that was empty knows no other holder, so only a wrong clock makes its entries overlap.
        boolean isMisdated = exact
                && isAllocation
                && entry.beganMillis() >= 0
                && transaction.rules().distrustsClocks();
        return isMisdated ? restoreMisdated(pool, unit, entry, write) : new Conflict(Why.KNOWN_OTHERWISE, "");
    }

    /** Keeps an entry that ends after the restore as a note with a warning. One from the far future leaves only the warning. */
    private @Nullable Conflict restoreMisdated(PoolState pool, long unit, Entry entry, boolean write) {
        long now = transaction.clockMillis();
        boolean isPlausible = entry.endedMillis() - now <= ClockRow.PLAUSIBLE_MILLIS_MAX;
        long ended = isPlausible ? entry.endedMillis() : now;
        if (write && entry.beganMillis() < ended) {
            Doubt doubt = new Doubt(Doubt.Kind.MISDATED, entry.beganMillis(), ended);
            HistoryNoteRow.Session session =
                    isPlausible ? new HistoryNoteRow.Session("", HistoryRow.decode(entry.value()), ended) : null;
            transaction.notes().add(pool, unit, new HistoryNoteRow(List.of(doubt), session));
        }
        return isPlausible ? null : new Conflict(Why.KNOWN_OTHERWISE, "");
    }

    /** Returns the time since which the unit has had its current holder or none; now, if the unit has no row. */
    private long currentStateSince(PoolState pool, long unit) {
        UnitState unitState = transaction.unit(pool, unit);
        FormerRow former = unitState.former();
        long since = unitState.isAllocated()
                ? unitState.row().attachedAtMillis()
                : former == null ? Long.MAX_VALUE : former.endedAtMillis();
        return Math.min(since, transaction.clockMillis());
    }

    private long reservedSince(PoolState pool, long unit) {
        ReservationRow current = transaction.pools().reservation(pool, unit);
        return current == null ? transaction.clockMillis() : current.sinceMillis();
    }
}
