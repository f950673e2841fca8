package io.nexus.statemachine.allocator;

import io.nexus.crdt.Position;
import io.nexus.statemachine.allocator.index.ExpiryIndex;
import io.nexus.statemachine.allocator.index.RecentCommands;
import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.lease.BngReleaseHandler;
import io.nexus.statemachine.allocator.radius.StaticSweeper;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.ExpiryGuard;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.engine.MemorySnapshot;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one segment: it decides which subscriber holds which address in the segment's pools. A
 * <em>batch</em> is the commands of one log entry. The engine applies it in these steps:
 *
 * <ol>
 *   <li>The clock advances to the batch's timestamp. It never goes back, so a leader with a slow clock revives no lease.
 *   <li>The {@link ExpiryGuard} sees the clock's step. It can then tell an outage from time in which reports could arrive.
 *   <li>A {@link BatchDispatcher} passes each command to its handler. All handlers share one {@link BatchTransaction}, so
 *       two commands of a batch never get the same address.
 *   <li>The engine returns the outcomes and the row updates, which the caller commits atomically.
 * </ol>
 *
 * <p>{@link #load} rebuilds the in-memory {@link SegmentState} from the rows. The engine is single-threaded, except that
 * any thread may call {@link #due} and {@link #dedupWindowMillis}.
 */
public final class SegmentEngine implements Engine {
    /** The largest range of one snapshot. It takes at most half a megabyte and less than a millisecond to copy. */
    private static final long SNAPSHOT_UNITS_MAX = 1L << 20;

    private final int segment;
    private final SegmentState state;
    private final int releasedPerBatch;
    private final StaticSweeper staticSweeper = new StaticSweeper();

    private volatile @Nullable Rows rows;
    private volatile long clockMillis;
    private RuleListener listener = RuleListener.NONE;

    /**
     * Creates an engine, which must be loaded before it applies a batch.
     *
     * @param segment the segment number, starting at 1
     */
    public SegmentEngine(int segment) {
        this(segment, BngReleaseHandler.ROWS_PER_BATCH);
    }

    /**
     * Creates an engine for tests.
     *
     * @param releasedPerBatch the most rows that BNG releases change in a batch; must be the same on every replica
     */
    SegmentEngine(int segment, int releasedPerBatch) {
        this.segment = segment;
        this.state = new SegmentState(segment);
        this.releasedPerBatch = releasedPerBatch;
    }

    /** Sets the listener for the session rules, before the first batch. */
    public SegmentEngine withListener(RuleListener rules) {
        listener = rules;
        return this;
    }

    /* --------------- loading --------------- */

    @Override
    public void load(Rows stored, @Nullable Position position) {
        Invariant.check(
                position == null || position.stream() == segment, "the rows do not belong to segment %d", segment);
        state.clear();
        rows = stored;
        clockMillis = position == null ? 0 : position.clockMillis();
        state.load(stored);
    }

    @Override
    public @Nullable MemorySnapshot memorySnapshot(int instance, long unit) {
        PoolState pool = state.pools.get(instance);
        if (pool != null && pool.isInside(unit)) {
            return snapshotOf(pool, unit);
        }
        var next = pool == null ? state.pools.ceilingEntry(instance) : state.pools.higherEntry(instance);
        return next == null ? null : snapshotOf(next.getValue(), 0);
    }

    /** Returns a snapshot of the range of units that starts at {@code first}. */
    private static MemorySnapshot snapshotOf(PoolState pool, long first) {
        UnitBitmap units = pool.bitmap();
        long end = Math.min(units.units(), first + SNAPSHOT_UNITS_MAX);
        return new MemorySnapshot(
                pool.instance(),
                pool.entry().revision(),
                pool.isSealed(),
                first,
                end,
                units.copyRange(first, end),
                UnitBitmap.copyRange(pool.allocatedUnits(), first, end),
                UnitBitmap.copyRange(pool.holds().units(), first, end),
                UnitBitmap.copyRange(pool.reservedUnits(), first, end),
                units.isSearchable(first, end),
                pool.counters());
    }

    /* --------------- accessors for tests --------------- */

    public @Nullable PoolState pool(int instance) {
        return state.pools.get(instance);
    }

    ExpiryIndex expiry() {
        return state.expiry;
    }

    RecentCommands recent() {
        return state.recent;
    }

    /* --------------- applying commands --------------- */

    @Override
    public Applied apply(Batch batch, int incarnation, long seq) {
        Rows stored = Invariant.present(rows, "segment %d is not loaded", segment);
        long previousMillis = clockMillis;
        long nextMillis = Math.max(previousMillis, batch.stampMillis());
        state.guard.advance(previousMillis, nextMillis, batch.commands());
        clockMillis = nextMillis; // after the guard, so that due() sees an outage in one of the two
        try (BatchTransaction transaction =
                new BatchTransaction(stored, state, clockMillis, incarnation, seq, listener)) {
            BatchDispatcher dispatcher = new BatchDispatcher(state, stored, transaction, releasedPerBatch, listener);
            dispatcher.advance(previousMillis);
            List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
            for (Envelope envelope : batch.commands()) {
                outcomes.add(dispatcher.apply(envelope.commandId(), envelope.command()));
                dispatcher.handOverDisputed();
                state.guard.endCommand();
            }
            return new Applied(clockMillis, outcomes, dispatcher.updates());
        }
    }

    /**
     * Keeps the addresses of these leases from other subscribers. Recovery calls this on its private copy of the rows;
     * no log entry does. The caller commits the updates as it does those of {@link #apply}.
     */
    public List<RowUpdate> hold(List<LeaseHold> leases, int incarnation, long seq) {
        Rows stored = Invariant.present(rows, "segment %d is not loaded", segment);
        try (BatchTransaction transaction =
                new BatchTransaction(stored, state, clockMillis, incarnation, seq, listener)) {
            for (LeaseHold lease : leases) {
                PoolState pool = state.pools.get(lease.instance());
                if (pool != null) {
                    lease.apply(transaction, pool);
                }
            }
            List<RowUpdate> updates = transaction.updates();
            state.guard.write(updates);
            return updates;
        }
    }

    @Override
    public List<Command> due(long nowMillis, int limit) {
        ExpiryGuardRow guarded = state.guard.row();
        List<Command> due = new ArrayList<>(state.expiry.due(
                nowMillis,
                limit,
                guarded == null
                        ? 0
                        : guarded.limits().keepsSilentBngs()
                                ? nowMillis
                                : guarded.limits().silenceMillis()));
        if (state.needsBlockPause
                || state.guard.updatesCounts(clockMillis, nowMillis)
                || (guarded != null && guarded.graceEndsMillis() != 0 && guarded.graceEndsMillis() <= nowMillis)) {
            due.add(new Command.Tick()); // any entry begins the pause, updates the counts, and ends the grace period
        }
        long trustedMillis = nowMillis - state.guard.possibleLeadMillis(clockMillis, nowMillis);
        due.addAll(state.sweeper.due(rows, trustedMillis));
        due.addAll(staticSweeper.due(rows, trustedMillis));
        state.poolsWithCutoffs.forEach(instance -> due.add(new Command.FinishRelease(instance)));
        if (!state.restarts.isEmpty()) {
            due.add(new ExpiryCommand.ContinueRestarts(limit));
        }
        return due;
    }

    @Override
    public List<Command> due(long nowMillis, int limit, ExpiryLimits configured) {
        ExpiryLimits limits = state.guard.needed(configured);
        ExpiryGuardRow guarded = state.guard.row();
        boolean isOutdated = state.hasPools
                && (guarded == null || !guarded.withLimits(limits, nowMillis).equals(guarded));
        return isOutdated ? List.of(new ExpiryCommand.SetLimits(limits)) : due(nowMillis, limit);
    }

    @Override
    public boolean hasOutdatedRules() {
        ExpiryGuardRow guarded = state.guard.row();
        return state.hasPools && (guarded == null || guarded.limits().featureLevel() < FeatureLevel.LOWEST_SERVED);
    }

    @Override
    public long dedupWindowMillis(long nowMillis) {
        return state.recent.windowMillis(nowMillis);
    }
}
