package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.allocator.index.ExpiryIndex;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LeaseBuilder;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The uncommitted changes of one batch, laid over the stored rows, so that each command sees the effects of the commands
 * before it. An instance lives for one batch.
 *
 * <p>A <em>unit</em> is the index of an address or prefix in its pool. It has at most one row, which gives its state:
 *
 * <pre>
 * State                        Row            Method     Next state
 * free                         none           allocate   allocated
 *                                             addFormer  held or quarantined
 * allocated or offered         AllocationRow  replace    allocated, with another row
 *                                             end        held or quarantined; or free
 * held, quarantined, declined  FormerRow      allocate   allocated
 *                                             setFormer  the same, with another row; or free
 * </pre>
 *
 * <p>Each of these methods also updates the pool's bitmaps and counters and the expiry index. If a handler had to do that,
 * a bitmap could show a unit as free that has a holder, or an old deadline could end a renewed lease. {@link #allocate}
 * and {@link #stored} check the unit's state, and stop the segment rather than give an address a second holder.
 */
public final class BatchTransaction implements AutoCloseable {
    private final Rows rows;
    private final SubscriberSearch subscribers;
    private final ExpiryIndex expiry;
    private final ExpiryGuard guard;
    private final CrowdedNames crowds;
    private final long clockMillis;
    private final int incarnation;
    private final long seq;

    private final Map<Long, UnitState> changed = new HashMap<>(); // by instance and unit; never iterated
    private final List<UnitState> changedInOrder = new ArrayList<>();
    private final PoolUpdates pools;
    private final HistoryUpdates history;
    private final HistoryNotes notes;
    private final SuspectAddresses suspects;
    private final RowOverlay tableRows;
    private final SessionTables tables;
    private final ReuseWaits waits;
    private final RuleListener listener;
    private final List<DisputedUnit> disputed = new ArrayList<>();
    private ApiCall call = ApiCall.NONE;
    /** A command asks for its unit several times, and the stored rows do not change during a batch. */
    private @Nullable StoredRow lastRead;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record StoredRow(long id, byte[] value, UnitRow row) {}

    /** A unit whose lease has ended while live sessions of other lines report its address. */
    public record DisputedUnit(PoolState pool, long unit, AllocationRow ended, List<AccountingSession> sessions) {}

    public BatchTransaction(
            Rows rows, SegmentState state, long clockMillis, int incarnation, long seq, RuleListener listener) {
        this.suspects = new SuspectAddresses(this, listener);
        this.tableRows = new RowOverlay(rows);
        this.tables = new SessionTables(this, tableRows, state.idleOptIns);
        this.waits = new ReuseWaits(this, tableRows);
        this.listener = listener;
        this.rows = rows;
        this.subscribers = new SubscriberSearch(this, rows.holders(), state.crowds);
        this.expiry = state.expiry;
        this.guard = state.guard;
        this.crowds = state.crowds;
        this.clockMillis = clockMillis;
        this.incarnation = incarnation;
        this.seq = seq;
        this.pools = new PoolUpdates(rows);
        this.notes = new HistoryNotes(rows, clockMillis);
        this.history = new HistoryUpdates(rows, notes, clockMillis);
    }

    /** Returns the state machine's clock, which is constant during a batch. */
    public long clockMillis() {
        return clockMillis;
    }

    public ExpiryGuard guard() {
        return guard;
    }

    public SegmentRules rules() {
        return guard.rules();
    }

    public SuspectAddresses suspects() {
        return suspects;
    }

    public SessionTables tables() {
        return tables;
    }

    public ReuseWaits waits() {
        return waits;
    }

    public int incarnation() {
        return incarnation;
    }

    public long seq() {
        return seq;
    }

    public RuleListener listener() {
        return listener;
    }

    /** Begins the row of a lease that starts now, with the pool's next generation. */
    public LeaseBuilder newLease(PoolState pool, long id, Identity holder) {
        return new LeaseBuilder(id, holder, pool.nextCausalLength(), clockMillis).position(incarnation, seq);
    }

    /** Begins a copy of the row that this batch changes. */
    public LeaseBuilder edit(AllocationRow row) {
        return new LeaseBuilder(row).position(incarnation, seq);
    }

    /* --------------- reading --------------- */

    /** Returns the search for a subscriber's rows, which includes this batch's changes. */
    public SubscriberSearch subscribers() {
        return subscribers;
    }

    boolean hasChanged(PoolState pool, long unit) {
        return changed.containsKey(id(pool, unit));
    }

    /** Returns the units with this gateway id that this batch allocated or renewed and has not released. */
    public List<Long> allocatedThrough(PoolState pool, String gateway) {
        return changedInOrder.stream()
                .filter(unitState -> unitState.pool() == pool
                        && unitState.currentRow() instanceof AllocationRow row
                        && row.attachment().gateway().equals(gateway)
                        && row.seq() == seq)
                .map(UnitState::unit)
                .toList();
    }

    /** Returns the state of a unit. A free unit and an index outside the pool have no row. */
    public UnitState unit(PoolState pool, long unit) {
        UnitState unitState = pool.isInside(unit) ? changed.get(id(pool, unit)) : null;
        if (unitState != null) {
            return unitState;
        }
        if (!pool.isAllocated(unit) && !pool.isFormer(unit)) {
            return new UnitState(pool, rules(), unit, null, null);
        }
        if (lastRead == null || lastRead.id != id(pool, unit)) {
            byte[] value = Invariant.present(
                    rows.get(RowKeys.allocation(pool.instance(), unit)),
                    "unit %d of pool %d is taken but has no row",
                    unit,
                    pool.instance());
            lastRead = new StoredRow(id(pool, unit), value, UnitRow.decode(value));
        }
        return stored(pool, unit, lastRead.value, lastRead.row);
    }

    UnitState stored(PoolState pool, long unit, byte[] value, UnitRow row) {
        boolean agrees = row instanceof AllocationRow ? pool.isAllocated(unit) : pool.isFormer(unit);
        Invariant.check(agrees, "the row of unit %d in pool %d contradicts the pool's bitmaps", unit, pool.instance());
        return new UnitState(pool, rules(), unit, value, row);
    }

    /** Returns the pool's earliest leases that are past their deadline and have not been ended yet. */
    public List<UnitState> expiredLeases(PoolState pool, int limit) {
        long[] units = expiry.expiredLeases(pool.instance(), pool.allocatedUnits(), clockMillis, limit);
        return Arrays.stream(units).mapToObj(unit -> unit(pool, unit)).toList();
    }

    /* --------------- changing --------------- */

    /** Returns the history rows that this batch adds or deletes. */
    public HistoryUpdates history() {
        return history;
    }

    public HistoryNotes notes() {
        return notes;
    }

    /** Returns this batch's changes to pool, counter, cutoff and reservation rows. */
    public PoolUpdates pools() {
        return pools;
    }

    /**
     * Allocates a unit that has no holder.
     *
     * @param advancesCursor the pool's policy chose the unit, so the ROTATE cursor moves past it
     */
    public UnitState allocate(PoolState pool, long unit, AllocationRow row, boolean advancesCursor) {
        UnitState unitState = unit(pool, unit);
        Invariant.check(!unitState.isAllocated(), "unit %d of pool %d is allocated twice", unit, pool.instance());
        FormerRow former = unitState.former();
        if (former != null) {
            unschedule(unitState, former);
        }
        pool.allocate(unit, former, advancesCursor);
        change(unitState, claims().inheriting(pool, row, former));
        schedule(unitState, row);
        pools.touch(pool);
        return unitState;
    }

    /** Replaces the row of an allocation. If the attachment changes, the old one becomes a history entry. */
    public void replace(UnitState unitState, AllocationRow next) {
        AllocationRow row = rules().vouchesAfterLostWrites()
                ? unitState.pool().provisioned().keepingChoice(unitState.unit(), unitState.row(), next)
                : next;
        if (!row.attachment().equals(unitState.row().attachment())) {
            history.add(unitState, EndReason.MOVED, clockMillis);
        }
        unschedule(unitState);
        change(unitState, row);
        schedule(unitState, row);
    }

    /**
     * Ends an allocation now and adds its history entry.
     *
     * @param former the row that keeps the unit on hold or in quarantine; null frees the unit
     */
    public void end(UnitState unitState, @Nullable FormerRow former, EndReason reason) {
        end(unitState, former, reason, clockMillis);
    }

    /**
     * Ends an allocation and adds its history entry.
     *
     * @param endedAtMillis now, or the earlier time of the BNG release that ended it
     */
    public void end(UnitState unitState, @Nullable FormerRow former, EndReason reason, long endedAtMillis) {
        List<AccountingSession> foreign = guard.foreignSessions(unitState.pool(), unitState.row());
        if (!foreign.isEmpty()) {
            AllocationRow row = unitState.row();
            AllocationRow ended = reason == EndReason.GATEWAY_RELEASED
                    ? row.withClaims(claims().afterGatewayRelease(
                                    row.claims(), row.attachment().gateway()))
                    : row;
            disputed.add(new DisputedUnit(unitState.pool(), unitState.unit(), ended, foreign));
        }
        FormerRow left = withholdings()
                .begin(unitState.pool(), claims().protect(unitState, former, reason, endedAtMillis), reason);
        Suspicion suspicion = left == null ? null : left.suspicion();
        if (suspicion != null && suspicion.isOfClaims()) {
            suspects.announce(RuleListener.SuspectEvent.INFERRED, suspicion, unitState);
        }
        history.add(unitState, reason, endedAtMillis);
        waits.onEnd(unitState);
        unschedule(unitState);
        unitState.pool().end(unitState.unit(), unitState.row().generation(), left);
        setFormer(unitState, left);
    }

    /** Returns the disputed units that have lost their lease since the last call. */
    public List<DisputedUnit> takeDisputed() {
        List<DisputedUnit> taken = List.copyOf(disputed);
        disputed.clear();
        return taken;
    }

    /** Puts a unit that has no row on hold or in quarantine. */
    public void addFormer(UnitState unitState, FormerRow former) {
        unitState.pool().load(unitState.unit(), former);
        setFormer(unitState, former);
    }

    /**
     * Replaces the former row of a unit.
     *
     * @param after the new row; null frees the unit
     */
    public void setFormer(UnitState unitState, FormerRow before, @Nullable FormerRow after) {
        unschedule(unitState, before);
        unitState.pool().replaceFormer(unitState.unit(), before, after);
        setFormer(unitState, after);
    }

    /** Removes a subscriber's right to return to a unit, because the subscriber gets another unit. */
    public void dropRightToReturn(UnitState previous) {
        FormerRow former = previous.former();
        if (former != null) {
            setFormer(previous, former, ReleasePolicy.withoutRightToReturn(former, this));
        }
    }

    private void setFormer(UnitState unitState, @Nullable FormerRow former) {
        change(unitState, former);
        if (former != null) {
            expiry.put(unitState.pool().instance(), unitState.unit(), former.dueAtMillis());
        }
        pools.touch(unitState.pool());
    }

    /** Reserves a unit, and ends the reservation that it had. */
    public void reserve(PoolState pool, long unit, ReservationRow row) {
        if (pool.reservations().claimantOf(unit) != null) {
            unreserve(pool, unit);
        }
        pool.reserve(unit, row);
        pools.put(pool, unit, row);
    }

    public ApiCall call() {
        return call;
    }

    public void setCall(ApiCall current) {
        call = current;
    }

    public LeaseClaims claims() {
        return new LeaseClaims(this);
    }

    public Withholdings withholdings() {
        return new Withholdings(this);
    }

    public StaticReservations statics() {
        return new StaticReservations(this);
    }

    /** Ends a reservation and adds its history entry. */
    public void unreserve(PoolState pool, long unit) {
        ReservationRow ended = Invariant.present(
                pools.reservation(pool, unit),
                "unit %d of pool %d is reserved but has no reservation row",
                unit,
                pool.instance());
        pool.unreserve(unit);
        pools.put(pool, unit, null);
        history.add(pool, unit, ended);
    }

    /** Stops tracking the end of a unit's hold. The row stays, and the unit is reallocated when the pool needs it. */
    public void stopTrackingHold(UnitState unitState, FormerRow former) {
        unschedule(unitState, former);
    }

    /**
     * Tracks the ends of these units' holds again. A unit that was no longer tracked is past its end and due at once.
     */
    public void trackHolds(PoolState pool, RoaringBitmap formerUnits) {
        expiry.putMissing(pool.instance(), formerUnits);
    }

    private void change(UnitState unitState, @Nullable UnitRow row) {
        if (unitState.currentRow() instanceof FormerRow former
                && former.suspicion() != null
                && (row == null || row.suspicion() == null)) {
            notes.suspicionEnded(unitState.pool(), unitState.unit(), former);
        }
        if (unitState.former() != null
                && !(row instanceof AllocationRow)
                && unitState.pool().bngs().marked().contains((int) unitState.unit())
                && !BngIndex.isMarked(row)) {
            waits.onMarkRemoved(unitState);
        }
        guard.touchWithheld(unitState.pool(), unitState.former());
        unitState.pool().gatewayIds().changed(unitState.unit(), unitState.currentRow(), row);
        unitState.pool().provisioned().changed(unitState.unit(), row);
        unitState.pool().widePrefixes().changed(unitState.unit(), unitState.currentRow(), row);
        if (unitState.pool().bngs().changed(unitState.unit(), unitState.currentRow(), row)) {
            guard.touchBngs(unitState.pool(), unitState.currentRow());
            guard.touchBngs(unitState.pool(), row);
        }
        if (unitState.pool().bngs().claims().changed(unitState.unit(), unitState.currentRow(), row)) {
            guard.touchClaimants(unitState.pool(), unitState.currentRow());
            guard.touchClaimants(unitState.pool(), row);
        }
        if (unitState.pool().blocks().leaseChanged(unitState.unit())) {
            pools.touch(unitState.pool());
        }
        crowds.changed(unitState.pool(), unitState.unit(), unitState.currentRow(), row);
        if (changed.putIfAbsent(id(unitState.pool(), unitState.unit()), unitState) == null) {
            changedInOrder.add(unitState);
        }
        unitState.setRow(row);
        subscribers.changed(unitState, row);
    }

    private void schedule(UnitState unitState, AllocationRow row) {
        if (row.expiresAtMillis() != 0) {
            expiry.put(unitState.pool().instance(), unitState.unit(), row.expiresAtMillis());
        }
    }

    private void unschedule(UnitState unitState) {
        if (unitState.row().expiresAtMillis() != 0) {
            expiry.remove(
                    unitState.pool().instance(),
                    unitState.unit(),
                    unitState.row().expiresAtMillis());
        }
    }

    /**
     * Removes a former row from the expiry index. The unit is indexed under its end time, under 0 if its pool is
     * sealed, or not at all if it is no longer tracked.
     */
    private void unschedule(UnitState unitState, FormerRow former) {
        expiry.discard(
                unitState.pool().instance(), unitState.unit(), unitState.pool().isSealed() ? 0 : former.dueAtMillis());
    }

    /* --------------- the change set --------------- */

    /** Returns one update for each row that the batch changed. The caller must change nothing afterwards. */
    public List<RowUpdate> updates() {
        List<RowUpdate> updates = new ArrayList<>(changedInOrder.size() + 4);
        pools.addPools(updates);
        for (UnitState unitState : changedInOrder) {
            UnitRow now = unitState.currentRow();
            byte[] value = now == null ? null : now.encode();
            // A suspect address can end a batch as it began, because its row keeps the log position of the lease's end.
            boolean isUnchanged =
                    Arrays.equals(unitState.storedRow(), value) && (value == null || rules().tracksClaims());
            if (!isUnchanged) {
                byte[] key = RowKeys.allocation(unitState.pool().instance(), unitState.unit());
                updates.add(new RowUpdate(key, unitState.storedRow(), value));
            }
        }
        pools.addReservations(updates);
        updates.addAll(history.updates());
        updates.addAll(notes.updates());
        updates.addAll(tableRows.updates().values());
        return updates;
    }

    /** Closes the subscriber index reader. The caller must read nothing afterwards. */
    @Override
    public void close() {
        subscribers.close();
    }

    private static Long id(PoolState pool, long unit) {
        return (long) pool.instance() << 32 | unit;
    }

    /** Returns the sessions of a lease, for a change. */
    public SessionList sessions(UnitState lease) {
        return new SessionList(lease.row().usage(), guard().liveness(lease.pool()));
    }
}
