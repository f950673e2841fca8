package io.nexus.statemachine.allocator;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.allocator.HistoryNotes.Past;
import io.nexus.statemachine.allocator.RestoredUnits.Refusal;
import io.nexus.statemachine.codec.MalformedBytes;
import io.nexus.statemachine.command.Command.Reserve;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.Outcome.Restored;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.RestoreCommand.BeginRestore;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.LeftOut.Why;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Restoration.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Applies BeginRestore and RestoreRows, which restore a pool from a backup. Rows are applied in order and once each: a
 * duplicate command gets an outcome again and changes nothing. An instance lives for one batch.
 */
final class RestoredRows {
    private static final int PERCENT_MAX = 100;

    private final RestoredPools restored;
    private final BatchTransaction draft;
    private final Reserving reserving;
    private final Map<Integer, PoolState> pools;
    private final RestoredUnits units;

    RestoredRows(RestoredPools restored, BatchTransaction draft, Reserving reserving, Map<Integer, PoolState> pools) {
        this.restored = restored;
        this.draft = draft;
        this.reserving = reserving;
        this.pools = pools;
        this.units = new RestoredUnits(draft, restored);
    }

    /**
     * Applies a restore command.
     *
     * @param open opens a pool in this segment
     * @param seal seals a pool instance
     */
    Outcome decide(RestoreCommand command, Function<PoolEntry, Outcome> open, IntFunction<Outcome> seal) {
        if (command instanceof BeginRestore begin) {
            return begin(begin, open, seal);
        } else if (command instanceof RestoreRows rows) {
            return enter(rows);
        }
        return Rejected.because(
                Reason.INVARIANT_BROKEN, "A segment received a catalogue command, which only the meta group applies.");
    }

    /* --------------- the pool --------------- */

    private Outcome begin(BeginRestore begin, Function<PoolEntry, Outcome> open, IntFunction<Outcome> seal) {
        int instance = begin.pool().instance();
        if (!pools.containsKey(instance) && open.apply(begin.pool()) instanceof Rejected rejected) {
            return rejected;
        }
        PoolState pool = Invariant.present(pools.get(instance), "pool instance %d is not open", instance);
        Restoration known = restored.of(instance);
        if (known != null && known.backup() == begin.backup()) {
            return new Restored(known, List.of());
        }
        if (Restoration.AWAITED.equals(known)) {
            pool.goOn(begin.floor() & ~1, begin.cursor(), Math.min(begin.crossed(), PERCENT_MAX));
            draft.pools().touch(pool);
            if (begin.ended() && seal.apply(instance) instanceof Rejected notSealed) {
                return notSealed;
            }
        }
        if (begin.historyFromMillis() > 0) {
            draft.pools().forget(pool, begin.historyFromMillis());
        }
        boolean isUntouched = known != null && known.stage() == Stage.FILLING;
        Stage stage = isUntouched && !begin.ended() ? Stage.FILLING : Stage.SERVING;
        Restoration restoration = new Restoration(begin.backup(), stage, isUntouched, 0, 0);
        restored.put(pool, restoration);
        return new Restored(restoration, List.of());
    }

    /* --------------- its rows --------------- */

    private Outcome enter(RestoreRows command) {
        PoolState pool = pools.get(command.instance());
        Restoration known = restored.of(command.instance());
        if (pool == null || known == null || known.backup() != command.backup()) {
            return Rejected.because(
                    Reason.NO_SUCH_POOL,
                    "This backup is not being restored into pool instance %d.",
                    command.instance());
        }
        boolean again = command.next() <= known.entered() && command.first() < command.next();
        if (!again
                && (command.first() != known.entered() || command.rows().size() > command.next() - command.first())) {
            return Rejected.because(
                    Reason.INVALID_FIELD,
                    "The restore is out of order: the command starts at row %d, but %d rows have been restored.",
                    command.first(),
                    known.entered());
        }
        List<LeftOut> leftOut = new ArrayList<>();
        for (int i = 0; i < command.rows().size(); i++) {
            Refusal refusal = enter(pool, command.rows().get(i), known.exact(), !again);
            if (refusal != null) {
                leftOut.add(new LeftOut(i, refusal.why(), refusal.by()));
            }
        }
        if (!again) {
            Stage stage = command.then().compareTo(known.stage()) > 0 ? command.then() : known.stage();
            long left = known.leftOut() + leftOut.size();
            known = new Restoration(known.backup(), stage, known.exact(), command.next(), left);
            restored.put(pool, known);
            draft.pools().touch(pool);
        }
        return new Restored(known, leftOut);
    }

    private @Nullable Refusal enter(PoolState pool, RowChange row, boolean exact, boolean changes) {
        try {
            byte[] value = Objects.requireNonNull(row.value(), "a backup row has no value");
            long unit = RowKeys.unit(row.key());
            if (RowKeys.instance(row.key()) != pool.instance() || !pool.isInside(unit)) {
                return new Refusal(Why.UNUSABLE, "");
            }
            return switch (RowKeys.kind(row.key())) {
                case RowKeys.HISTORY, RowKeys.PAST_RESERVATION ->
                    history(pool, unit, Past.of(row.key(), value), changes);
                case RowKeys.RESERVATION -> reservation(pool, unit, ReservationRow.decode(value), changes);
                default -> unit(pool, unit, UnitRow.decode(value), exact, changes);
            };
        } catch (MalformedBytes | IllegalArgumentException e) {
            return new Refusal(Why.UNUSABLE, "");
        }
    }

    private @Nullable Refusal unit(PoolState pool, long unit, UnitRow row, boolean exact, boolean changes) {
        if (row instanceof AllocationRow allocation) {
            return changes
                    ? units.allocation(pool, unit, allocation, exact)
                    : units.refusal(pool, unit, allocation, exact);
        }
        return units.former(pool, unit, (FormerRow) row, changes);
    }

    private @Nullable Refusal reservation(PoolState pool, long unit, ReservationRow row, boolean changes) {
        Claimant there = pool.reservations().at(unit);
        if (row.claimant().equals(there) || pool.isSealed() || pool.plan().isGivenUp(unit)) {
            return null; // a sealed pool or a removed unit needs no reservation
        }
        long now = draft.clockMillis();
        long since = draft.history().isUnreservedSince(pool, unit, row.sinceMillis()) ? now : row.sinceMillis();
        Reserve again = new Reserve(pool.instance(), pool.plan().prefix(unit), row.claimant());
        boolean isRefused = !changes || reserving.reserveAnyway(again, pool, Math.min(since, now)) instanceof Rejected;
        return isRefused ? new Refusal(Why.RESERVED, there == null ? "" : there.toString()) : null;
    }

    private @Nullable Refusal history(PoolState pool, long unit, Past past, boolean changes) {
        long ended = past.endedMillis();
        if (draft.history().isPast(pool, ended)) {
            return null; // it is older than the pool's retention period
        }
        boolean isTenure = RowKeys.kind(past.key()) == RowKeys.HISTORY;
        boolean fits = past.beganMillis() >= 0
                && past.beganMillis() < ended
                && ended <= (isTenure ? hadSince(pool, unit) : reservedSince(pool, unit));
        return fits && draft.history().enter(past, changes) ? null : new Refusal(Why.KNOWN_OTHERWISE, "");
    }

    /** Returns the time since which the unit has had its current holder or none; now, if the unit has no row. */
    private long hadSince(PoolState pool, long unit) {
        UnitChange here = draft.at(pool, unit);
        FormerRow left = here.former();
        long since = here.isAllocated()
                ? here.row().attachedAtMillis()
                : left == null ? Long.MAX_VALUE : left.endedAtMillis();
        return Math.min(since, draft.clockMillis());
    }

    private long reservedSince(PoolState pool, long unit) {
        ReservationRow here = draft.pools().reservation(pool, unit);
        return here == null ? draft.clockMillis() : here.sinceMillis();
    }
}
