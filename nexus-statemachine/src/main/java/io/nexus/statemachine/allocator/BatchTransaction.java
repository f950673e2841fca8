package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.IndexRule;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The uncommitted changes of one batch, laid over the stored rows, so that each command sees the effects of the
 * commands before it. Every change also updates the pool's bitmaps and counters and the expiry index, so these always
 * agree with the transaction. An instance lives for one batch.
 */
final class BatchTransaction implements AutoCloseable {
    private final Rows rows;
    private final Rows.Holders holders;
    private final ExpiryIndex expiry;
    private final ExpiryGuard guard;
    private final CrowdedNames crowds;
    private final long clockMillis;
    private final int incarnation;
    private final long seq;

    private final Map<Long, UnitState> changed = new HashMap<>(); // by instance and unit; never iterated
    private final List<UnitState> changedInOrder = new ArrayList<>();
    private final Map<Long, List<UnitState>> changedBySubscriber =
            new HashMap<>(); // by subscriber hash; never iterated
    private final PoolUpdates pools;
    private final HistoryUpdates history;
    private final List<DisputedUnit> disputed = new ArrayList<>();

    /** A unit whose lease has ended while live sessions of other lines report its address. */
    record DisputedUnit(PoolState pool, long unit, AllocationRow ended, List<AccountingSession> sessions) {}

    BatchTransaction(
            Rows rows,
            ExpiryIndex expiry,
            ExpiryGuard guard,
            CrowdedNames crowds,
            long clockMillis,
            int incarnation,
            long seq) {
        this.rows = rows;
        this.holders = rows.holders();
        this.expiry = expiry;
        this.guard = guard;
        this.crowds = crowds;
        this.clockMillis = clockMillis;
        this.incarnation = incarnation;
        this.seq = seq;
        this.pools = new PoolUpdates(rows);
        this.history = new HistoryUpdates(rows, clockMillis);
    }

    /** Returns the state machine's clock, which is constant during a batch. */
    long clockMillis() {
        return clockMillis;
    }

    ExpiryGuard guard() {
        return guard;
    }

    int incarnation() {
        return incarnation;
    }

    long seq() {
        return seq;
    }

    /* --------------- reading --------------- */

    /** Returns the identity's allocation in the pool, or null. */
    @Nullable
    UnitState find(PoolState pool, Identity holder) {
        UnitState unitState = findIncludingHold(pool, holder);
        return unitState != null && unitState.isAllocated() ? unitState : null;
    }

    /** Returns the identity's allocation in the pool or the unit that it may return to, or null. */
    @Nullable
    UnitState findIncludingHold(PoolState pool, Identity holder) {
        if (crowds.of(pool, holder.subscriber()) != null) {
            return rowsWith(pool, holder.subscriber(), new LineKeys().identity(holder)).stream()
                    .filter(unitState -> belongsTo(unitState.currentRow(), holder))
                    .findFirst()
                    .orElse(null);
        }
        long hash = SubscriberHash.of(holder.subscriber());
        for (UnitState unitState : changedBySubscriber.getOrDefault(hash, List.of())) {
            if (unitState.pool() == pool && belongsTo(unitState.currentRow(), holder)) {
                return unitState;
            }
        }
        return findStored(pool, holder, hash);
    }

    /** True if the row is an allocation of the identity, or gives it a right to return. */
    static boolean belongsTo(@Nullable UnitRow row, Identity holder) {
        boolean isIndexed = row instanceof AllocationRow
                || (row instanceof FormerRow former && former.kind().isForItsOwner());
        return isIndexed && row != null && row.holder().equals(holder);
    }

    private @Nullable UnitState findStored(PoolState pool, Identity holder, long hash) {
        List<UnitState> found = new ArrayList<>(1);
        scan(holder.subscriber(), hash, (key, value) -> {
            // If the batch changed a unit and it still belongs to the identity, the caller has found it already.
            if (RowKeys.instance(key) == pool.instance() && !changed.containsKey(id(pool, RowKeys.unit(key)))) {
                UnitRow row = UnitRow.decode(value);
                if (row.holder().equals(holder)) {
                    found.add(stored(pool, RowKeys.unit(key), value.clone(), row));
                }
            }
        });
        Invariant.check(found.size() <= 1, "one identity has %d allocations in pool %d", found.size(), pool.instance());
        return found.isEmpty() ? null : found.get(0);
    }

    /** Counts the subscriber's allocations in the pool under all DUIDs. */
    int count(PoolState pool, String subscriber) {
        CrowdedNames.Lines lines = crowds.of(pool, subscriber);
        if (lines != null) {
            return lines.allocations();
        }
        long hash = SubscriberHash.of(subscriber);
        int[] count = {0};
        for (UnitState unitState : changedBySubscriber.getOrDefault(hash, List.of())) {
            UnitRow now = unitState.currentRow();
            boolean counts = unitState.pool() == pool && now instanceof AllocationRow;
            count[0] += counts && now != null && now.holder().subscriber().equals(subscriber) ? 1 : 0;
        }
        holders.holdings(hash, (key, value) -> {
            boolean counts = RowKeys.instance(key) == pool.instance()
                    && !changed.containsKey(id(pool, RowKeys.unit(key)))
                    && UnitRow.isAllocation(value);
            count[0] +=
                    counts && AllocationRow.decode(value).holder().subscriber().equals(subscriber) ? 1 : 0;
        });
        return count[0];
    }

    /**
     * The subscriber's allocations and rights to return in the pool, under any DUID and IAID, in order of their units.
     */
    List<UnitState> rowsOf(PoolState pool, String subscriber) {
        CrowdedNames.Lines lines = crowds.of(pool, subscriber);
        return lines == null
                ? readRows(pool, subscriber, (hash, visitor) -> scan(subscriber, hash, visitor))
                : units(pool, lines.units());
    }

    /**
     * True if the subscriber has so many rows in the pool that commands of feature level 2 search them by key. Call it only
     * after {@link #rowsLike}, which indexes such a subscriber.
     */
    boolean isCrowded(PoolState pool, String subscriber) {
        CrowdedNames.Lines lines = crowds.of(pool, subscriber);
        return lines != null && lines.rows() > IndexRule.CROWDED_ROWS;
    }

    /**
     * Like {@link #rowsOf}, but of a crowded subscriber it returns only the rows that one of the keys singles out. A key
     * that several rows share, such as a factory MAC address, identifies no line.
     */
    List<UnitState> rowsLike(PoolState pool, String subscriber, Supplier<LineKeys> keys) {
        List<UnitState> all = crowds.of(pool, subscriber) == null ? rowsOf(pool, subscriber) : null;
        CrowdedNames.Lines lines = crowds.of(pool, subscriber); // the read has indexed a crowded subscriber
        if (lines == null || lines.rows() <= IndexRule.CROWDED_ROWS) {
            return all == null ? rowsOf(pool, subscriber) : all;
        }
        return units(
                pool,
                LongStream.of(keys.get().toArray())
                        .map(lines::unitOf)
                        .filter(unit -> unit >= 0)
                        .distinct()
                        .sorted());
    }

    /** Returns at least those of the subscriber's rows in the pool that have the only key. */
    List<UnitState> rowsWith(PoolState pool, String subscriber, LineKeys key) {
        CrowdedNames.Lines lines = crowds.of(pool, subscriber);
        long[] keys = key.toArray();
        long unit = lines == null || keys.length != 1 ? CrowdedNames.Lines.SEVERAL : lines.unitOf(keys[0]);
        if (unit == CrowdedNames.Lines.SEVERAL) {
            return rowsOf(pool, subscriber);
        }
        return unit == CrowdedNames.Lines.NONE ? List.of() : List.of(unit(pool, unit));
    }

    private List<UnitState> units(PoolState pool, LongStream units) {
        return units.mapToObj(unit -> unit(pool, unit)).collect(Collectors.toCollection(ArrayList::new));
    }

    /** Visits the subscriber's stored rows in all pools, and then indexes them if they and the changed ones are many. */
    private void scan(String subscriber, long hash, Rows.RowVisitor visitor) {
        int[] count = {changedBySubscriber.getOrDefault(hash, List.of()).size()};
        holders.holdings(hash, (key, value) -> {
            count[0]++;
            visitor.row(key, value);
        });
        if (count[0] > IndexRule.CROWDED_ROWS) {
            crowds.add(subscriber, instancesOf(subscriber), pool -> readRows(pool, subscriber, holders));
        }
    }

    private List<UnitState> readRows(PoolState pool, String subscriber, Rows.Holders index) {
        long hash = SubscriberHash.of(subscriber);
        List<UnitState> found = new ArrayList<>(changedBySubscriber.getOrDefault(hash, List.of()));
        index.holdings(hash, (key, value) -> {
            if (RowKeys.instance(key) == pool.instance() && !changed.containsKey(id(pool, RowKeys.unit(key)))) {
                found.add(stored(pool, RowKeys.unit(key), value.clone(), UnitRow.decode(value)));
            }
        });
        found.removeIf(unitState -> {
            UnitRow row = unitState.currentRow();
            return unitState.pool() != pool
                    || row == null
                    || !row.holder().subscriber().equals(subscriber)
                    || !belongsTo(row, row.holder());
        });
        found.sort(Comparator.comparingLong(UnitState::unit));
        return found;
    }

    /** Returns the units with this gateway id that this batch allocated or renewed and has not released. */
    List<Long> allocatedThrough(PoolState pool, String gateway) {
        return changedInOrder.stream()
                .filter(unitState -> unitState.pool() == pool
                        && unitState.currentRow() instanceof AllocationRow row
                        && row.attachment().gateway().equals(gateway)
                        && row.seq() == seq)
                .map(UnitState::unit)
                .toList();
    }

    /** Returns the pool's units that the stored subscriber index lists for the subscriber. */
    List<Long> unitsOf(PoolState pool, String subscriber) {
        List<Long> units = new ArrayList<>();
        holders.holdings(SubscriberHash.of(subscriber), (key, value) -> {
            if (RowKeys.instance(key) == pool.instance()) {
                units.add(RowKeys.unit(key));
            }
        });
        return units;
    }

    /**
     * The pool instances in which the subscriber may have a row, stored or changed by this batch, in ascending order.
     */
    SortedSet<Integer> instancesOf(String subscriber) {
        long hash = SubscriberHash.of(subscriber);
        SortedSet<Integer> instances = new TreeSet<>();
        changedBySubscriber
                .getOrDefault(hash, List.of())
                .forEach(unitState -> instances.add(unitState.pool().instance()));
        holders.holdings(hash, (key, value) -> instances.add(RowKeys.instance(key)));
        return instances;
    }

    /** Returns the state of a unit. A free unit and an index outside the pool have no row. */
    UnitState unit(PoolState pool, long unit) {
        UnitState unitState = pool.isInside(unit) ? changed.get(id(pool, unit)) : null;
        if (unitState != null) {
            return unitState;
        }
        if (!pool.isAllocated(unit) && !pool.isFormer(unit)) {
            return new UnitState(pool, unit, null, null);
        }
        byte[] value = Invariant.present(
                rows.get(RowKeys.allocation(pool.instance(), unit)),
                "unit %d of pool %d is taken but has no row",
                unit,
                pool.instance());
        return stored(pool, unit, value, UnitRow.decode(value));
    }

    private static UnitState stored(PoolState pool, long unit, byte[] value, UnitRow row) {
        boolean agrees = row instanceof AllocationRow ? pool.isAllocated(unit) : pool.isFormer(unit);
        Invariant.check(agrees, "the row of unit %d in pool %d contradicts the pool's bitmaps", unit, pool.instance());
        return new UnitState(pool, unit, value, row);
    }

    /** Returns the pool's earliest leases that are past their deadline and have not been ended yet. */
    List<UnitState> expiredLeases(PoolState pool, int limit) {
        long[] units = expiry.expiredLeases(pool.instance(), pool.allocatedUnits(), clockMillis, limit);
        return Arrays.stream(units).mapToObj(unit -> unit(pool, unit)).toList();
    }

    /* --------------- changing --------------- */

    /** Returns the history rows that this batch adds or deletes. */
    HistoryUpdates history() {
        return history;
    }

    /** Returns this batch's changes to pool, counter, cutoff and reservation rows. */
    PoolUpdates pools() {
        return pools;
    }

    /**
     * Allocates a unit that has no holder.
     *
     * @param advancesCursor the pool's policy chose the unit, so the ROTATE cursor moves past it
     */
    UnitState allocate(PoolState pool, long unit, AllocationRow row, boolean advancesCursor) {
        UnitState unitState = unit(pool, unit);
        Invariant.check(!unitState.isAllocated(), "unit %d of pool %d is allocated twice", unit, pool.instance());
        FormerRow former = unitState.former();
        if (former != null) {
            unschedule(unitState, former);
        }
        pool.allocate(unit, former, advancesCursor);
        change(unitState, row);
        schedule(unitState, row);
        pools.touch(pool);
        return unitState;
    }

    /** Replaces the row of an allocation. If the attachment changes, the old one becomes a history entry. */
    void replace(UnitState unitState, AllocationRow row) {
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
    void end(UnitState unitState, @Nullable FormerRow former, EndReason reason) {
        end(unitState, former, reason, clockMillis);
    }

    /**
     * Ends an allocation and adds its history entry.
     *
     * @param endedAtMillis now, or the earlier time of the BNG release that ended it
     */
    void end(UnitState unitState, @Nullable FormerRow former, EndReason reason, long endedAtMillis) {
        List<AccountingSession> foreign = guard.foreignSessions(unitState.pool(), unitState.row());
        if (!foreign.isEmpty()) {
            disputed.add(new DisputedUnit(unitState.pool(), unitState.unit(), unitState.row(), foreign));
        }
        history.add(unitState, reason, endedAtMillis);
        unschedule(unitState);
        unitState.pool().end(unitState.unit(), unitState.row().generation(), former);
        setFormer(unitState, former);
    }

    /** Returns the disputed units that have lost their lease since the last call. */
    List<DisputedUnit> takeDisputed() {
        List<DisputedUnit> taken = List.copyOf(disputed);
        disputed.clear();
        return taken;
    }

    /** Puts a unit that has no row on hold or in quarantine. */
    void addFormer(UnitState unitState, FormerRow former) {
        unitState.pool().load(unitState.unit(), former);
        setFormer(unitState, former);
    }

    /**
     * Replaces the former row of a unit.
     *
     * @param after the new row; null frees the unit
     */
    void setFormer(UnitState unitState, FormerRow before, @Nullable FormerRow after) {
        unschedule(unitState, before);
        unitState.pool().replaceFormer(unitState.unit(), before, after);
        setFormer(unitState, after);
    }

    /** Removes a subscriber's right to return to a unit, because the subscriber gets another unit. */
    void dropRightToReturn(UnitState previous) {
        FormerRow former = previous.former();
        if (former != null) {
            setFormer(previous, former, Remains.withoutRightToReturn(former, this));
        }
    }

    private void setFormer(UnitState unitState, @Nullable FormerRow former) {
        change(unitState, former);
        if (former != null) {
            expiry.put(unitState.pool().instance(), unitState.unit(), former.freeAtMillis());
        }
        pools.touch(unitState.pool());
    }

    /** Ends a reservation and adds its history entry. */
    void unreserve(PoolState pool, long unit) {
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
    void stopTrackingHold(UnitState unitState, FormerRow former) {
        unschedule(unitState, former);
    }

    /**
     * Tracks the ends of these units' holds again. A unit that was no longer tracked is past its end and due at once.
     */
    void trackHolds(PoolState pool, RoaringBitmap formerUnits) {
        expiry.putMissing(pool.instance(), formerUnits);
    }

    private void change(UnitState unitState, @Nullable UnitRow row) {
        unitState.pool().gatewayIds().changed(unitState.unit(), unitState.currentRow(), row);
        if (unitState.pool().bngs().changed(unitState.unit(), unitState.currentRow(), row)) {
            guard.touchBngs(unitState.pool(), unitState.currentRow());
            guard.touchBngs(unitState.pool(), row);
        }
        crowds.changed(unitState.pool(), unitState.unit(), unitState.currentRow(), row);
        if (changed.putIfAbsent(id(unitState.pool(), unitState.unit()), unitState) == null) {
            changedInOrder.add(unitState);
        }
        unitState.setRow(row);
        if (row != null) {
            long hash = SubscriberHash.of(row.holder().subscriber());
            List<UnitState> ofSubscriber = changedBySubscriber.computeIfAbsent(hash, h -> new ArrayList<>(1));
            if (!ofSubscriber.contains(unitState)) {
                ofSubscriber.add(unitState);
            }
        }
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
                unitState.pool().instance(), unitState.unit(), unitState.pool().isSealed() ? 0 : former.freeAtMillis());
    }

    /* --------------- the change set --------------- */

    /** Returns one update for each row that the batch changed. The caller must change nothing afterwards. */
    List<RowUpdate> updates() {
        List<RowUpdate> updates = new ArrayList<>(changedInOrder.size() + 4);
        pools.addPools(updates);
        for (UnitState unitState : changedInOrder) {
            UnitRow now = unitState.currentRow();
            if (unitState.storedRow() != null || now != null) {
                byte[] key = RowKeys.allocation(unitState.pool().instance(), unitState.unit());
                updates.add(new RowUpdate(key, unitState.storedRow(), now == null ? null : now.encode()));
            }
        }
        pools.addReservations(updates);
        updates.addAll(history.updates());
        return updates;
    }

    /** Closes the subscriber index reader. The caller must read nothing afterwards. */
    @Override
    public void close() {
        holders.close();
    }

    private static Long id(PoolState pool, long unit) {
        return (long) pool.instance() << 32 | unit;
    }
}
