package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.rows.UnitRow;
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
    private final long clockMillis;
    private final int incarnation;
    private final long seq;

    private final Map<Long, UnitChange> changed = new HashMap<>(); // by instance and unit; never iterated
    private final List<UnitChange> changedInOrder = new ArrayList<>();
    private final Map<Long, List<UnitChange>> changedByOwner = new HashMap<>(); // by subscriber hash; never iterated
    private final PoolUpdates pools;
    private final HistoryNotes history;

    BatchTransaction(Rows rows, ExpiryIndex expiry, long clockMillis, int incarnation, long seq) {
        this.rows = rows;
        this.holders = rows.holders();
        this.expiry = expiry;
        this.clockMillis = clockMillis;
        this.incarnation = incarnation;
        this.seq = seq;
        this.pools = new PoolUpdates(rows);
        this.history = new HistoryNotes(rows, clockMillis);
    }

    /** Returns the state machine's clock, which is constant during a batch. */
    long clockMillis() {
        return clockMillis;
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
    UnitChange find(PoolState pool, Identity owner) {
        UnitChange known = ofOwner(pool, owner);
        return known != null && known.isAllocated() ? known : null;
    }

    /** Returns the identity's allocation in the pool or the unit that it may return to, or null. */
    @Nullable
    UnitChange ofOwner(PoolState pool, Identity owner) {
        long hash = SubscriberHash.of(owner.subscriber());
        for (UnitChange held : changedByOwner.getOrDefault(hash, List.of())) {
            if (held.pool() == pool && isOf(held.now(), owner)) {
                return held;
            }
        }
        return findStored(pool, owner, hash);
    }

    private static boolean isOf(@Nullable UnitRow row, Identity owner) {
        boolean leads = row instanceof AllocationRow
                || (row instanceof FormerRow former && former.kind().isForItsOwner());
        return leads && row != null && row.owner().equals(owner);
    }

    private @Nullable UnitChange findStored(PoolState pool, Identity owner, long hash) {
        List<UnitChange> found = new ArrayList<>(1);
        holders.holdings(hash, (key, value) -> {
            // If the batch changed a unit and it still belongs to the identity, the caller has found it already.
            if (RowKeys.instance(key) == pool.instance() && !changed.containsKey(id(pool, RowKeys.unit(key)))) {
                UnitRow row = UnitRow.decode(value);
                if (row.owner().equals(owner)) {
                    found.add(stored(pool, RowKeys.unit(key), value.clone(), row));
                }
            }
        });
        Invariant.check(found.size() <= 1, "one identity has %d allocations in pool %d", found.size(), pool.instance());
        return found.isEmpty() ? null : found.get(0);
    }

    /** Counts the subscriber's allocations in the pool under all DUIDs. */
    int count(PoolState pool, String subscriber) {
        long hash = SubscriberHash.of(subscriber);
        int[] count = {0};
        for (UnitChange held : changedByOwner.getOrDefault(hash, List.of())) {
            UnitRow now = held.now();
            boolean counts = held.pool() == pool && now instanceof AllocationRow;
            count[0] += counts && now != null && now.owner().subscriber().equals(subscriber) ? 1 : 0;
        }
        holders.holdings(hash, (key, value) -> {
            boolean counts = RowKeys.instance(key) == pool.instance()
                    && !changed.containsKey(id(pool, RowKeys.unit(key)))
                    && UnitRow.isAllocation(value);
            count[0] +=
                    counts && AllocationRow.decode(value).owner().subscriber().equals(subscriber) ? 1 : 0;
        });
        return count[0];
    }

    /** The subscriber's allocations and rights to return in the pool, under any DUID and IAID, in order of their units. */
    List<UnitChange> rowsOf(PoolState pool, String subscriber) {
        long hash = SubscriberHash.of(subscriber);
        List<UnitChange> found = new ArrayList<>(changedByOwner.getOrDefault(hash, List.of()));
        holders.holdings(hash, (key, value) -> {
            if (RowKeys.instance(key) == pool.instance() && !changed.containsKey(id(pool, RowKeys.unit(key)))) {
                found.add(stored(pool, RowKeys.unit(key), value.clone(), UnitRow.decode(value)));
            }
        });
        found.removeIf(held -> {
            UnitRow row = held.now();
            return held.pool() != pool
                    || row == null
                    || !row.owner().subscriber().equals(subscriber)
                    || !isOf(row, row.owner());
        });
        found.sort(Comparator.comparingLong(UnitChange::unit));
        return found;
    }

    /** Returns the units with this gateway id that this batch allocated or renewed and has not released. */
    List<Long> givenThrough(PoolState pool, String gateway) {
        return changedInOrder.stream()
                .filter(held -> held.pool() == pool
                        && held.now() instanceof AllocationRow row
                        && row.attachment().gateway().equals(gateway)
                        && row.seq() == seq)
                .map(UnitChange::unit)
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

    /** The pool instances in which the subscriber may have a row, stored or changed by this batch, in ascending order. */
    SortedSet<Integer> instancesOf(String subscriber) {
        long hash = SubscriberHash.of(subscriber);
        SortedSet<Integer> instances = new TreeSet<>();
        changedByOwner
                .getOrDefault(hash, List.of())
                .forEach(held -> instances.add(held.pool().instance()));
        holders.holdings(hash, (key, value) -> instances.add(RowKeys.instance(key)));
        return instances;
    }

    /** Returns the state of a unit. A free unit and an index outside the pool have no row. */
    UnitChange at(PoolState pool, long unit) {
        UnitChange held = pool.isInside(unit) ? changed.get(id(pool, unit)) : null;
        if (held != null) {
            return held;
        }
        if (!pool.isAllocated(unit) && !pool.isFormer(unit)) {
            return new UnitChange(pool, unit, null, null);
        }
        byte[] value = Invariant.present(
                rows.get(RowKeys.allocation(pool.instance(), unit)),
                "unit %d of pool %d is taken but has no row",
                unit,
                pool.instance());
        return stored(pool, unit, value, UnitRow.decode(value));
    }

    private static UnitChange stored(PoolState pool, long unit, byte[] value, UnitRow row) {
        boolean agrees = row instanceof AllocationRow ? pool.isAllocated(unit) : pool.isFormer(unit);
        Invariant.check(agrees, "the row of unit %d in pool %d contradicts the pool's bitmaps", unit, pool.instance());
        return new UnitChange(pool, unit, value, row);
    }

    /** Returns the pool's earliest leases that are past their deadline and have not been ended yet. */
    List<UnitChange> over(PoolState pool, int limit) {
        long[] units = expiry.over(pool.instance(), pool.given(), clockMillis, limit);
        return Arrays.stream(units).mapToObj(unit -> at(pool, unit)).toList();
    }

    /* --------------- changing --------------- */

    /** Returns the history rows that this batch adds or deletes. */
    HistoryNotes history() {
        return history;
    }

    /** Returns this batch's changes to pool, counter, cutoff and reservation rows. */
    PoolUpdates pools() {
        return pools;
    }

    /**
     * Allocates a unit that has no holder.
     *
     * @param inTurn the pool's policy chose the unit, so the ROTATE cursor moves past it
     */
    UnitChange give(PoolState pool, long unit, AllocationRow row, boolean inTurn) {
        UnitChange held = at(pool, unit);
        Invariant.check(!held.isAllocated(), "unit %d of pool %d is allocated twice", unit, pool.instance());
        FormerRow left = held.former();
        if (left != null) {
            unschedule(held, left);
        }
        pool.take(unit, left, inTurn);
        change(held, row);
        schedule(held, row);
        pools.touch(pool);
        return held;
    }

    /** Replaces the row of an allocation. If the attachment changes, the old one becomes a history entry. */
    void replace(UnitChange held, AllocationRow row) {
        if (!row.attachment().equals(held.row().attachment())) {
            history.note(held, EndReason.MOVED, clockMillis);
        }
        unschedule(held);
        change(held, row);
        schedule(held, row);
    }

    /**
     * Ends an allocation now and adds its history entry.
     *
     * @param left the row that keeps the unit on hold or in quarantine; null frees the unit
     */
    void end(UnitChange held, @Nullable FormerRow left, EndReason reason) {
        end(held, left, reason, clockMillis);
    }

    /**
     * Ends an allocation and adds its history entry.
     *
     * @param endedAtMillis now, or the earlier time of the BNG release that ended it
     */
    void end(UnitChange held, @Nullable FormerRow left, EndReason reason, long endedAtMillis) {
        history.note(held, reason, endedAtMillis);
        unschedule(held);
        held.pool().end(held.unit(), held.row().causalLength(), left);
        become(held, left);
    }

    /** Puts a unit that has no row on hold or in quarantine. */
    void remain(UnitChange held, FormerRow left) {
        held.pool().found(held.unit(), left);
        become(held, left);
    }

    /**
     * Replaces the former row of a unit.
     *
     * @param after the new row; null frees the unit
     */
    void become(UnitChange held, FormerRow before, @Nullable FormerRow after) {
        unschedule(held, before);
        held.pool().change(held.unit(), before, after);
        become(held, after);
    }

    /** Removes a subscriber's right to return to a unit, because the subscriber gets another unit. */
    void abandon(UnitChange had) {
        FormerRow left = had.former();
        if (left != null) {
            become(had, left, Remains.abandoned(left, this));
        }
    }

    private void become(UnitChange held, @Nullable FormerRow left) {
        change(held, left);
        if (left != null) {
            expiry.put(held.pool().instance(), held.unit(), left.freeAtMillis());
        }
        pools.touch(held.pool());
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
        history.note(pool, unit, ended);
    }

    /** Stops tracking the end of a unit's hold. The row stays, and the unit is reallocated when the pool needs it. */
    void leave(UnitChange held, FormerRow left) {
        unschedule(held, left);
    }

    /**
     * Tracks the ends of these units' holds again. A unit that was no longer tracked is past its end and due at once.
     */
    void await(PoolState pool, RoaringBitmap left) {
        expiry.putMissing(pool.instance(), left);
    }

    private void change(UnitChange held, @Nullable UnitRow row) {
        held.pool().sessions().changed(held.unit(), held.now(), row);
        held.pool().bngs().changed(held.unit(), held.now(), row);
        if (changed.putIfAbsent(id(held.pool(), held.unit()), held) == null) {
            changedInOrder.add(held);
        }
        held.become(row);
        if (row != null) {
            long hash = SubscriberHash.of(row.owner().subscriber());
            List<UnitChange> ofOwner = changedByOwner.computeIfAbsent(hash, h -> new ArrayList<>(1));
            if (!ofOwner.contains(held)) {
                ofOwner.add(held);
            }
        }
    }

    private void schedule(UnitChange held, AllocationRow row) {
        if (row.expiresAtMillis() != 0) {
            expiry.put(held.pool().instance(), held.unit(), row.expiresAtMillis());
        }
    }

    private void unschedule(UnitChange held) {
        if (held.row().expiresAtMillis() != 0) {
            expiry.remove(held.pool().instance(), held.unit(), held.row().expiresAtMillis());
        }
    }

    /**
     * Removes a former row from the expiry index. The unit is indexed under its end time, under 0 if its pool is
     * sealed, or not at all if it is no longer tracked.
     */
    private void unschedule(UnitChange held, FormerRow left) {
        expiry.discard(held.pool().instance(), held.unit(), held.pool().isSealed() ? 0 : left.freeAtMillis());
    }

    /* --------------- the change set --------------- */

    /** Returns one update for each row that the batch changed. The caller must change nothing afterwards. */
    List<RowUpdate> updates() {
        List<RowUpdate> updates = new ArrayList<>(changedInOrder.size() + 4);
        pools.addPools(updates);
        for (UnitChange held : changedInOrder) {
            UnitRow now = held.now();
            if (held.before() != null || now != null) {
                byte[] key = RowKeys.allocation(held.pool().instance(), held.unit());
                updates.add(new RowUpdate(key, held.before(), now == null ? null : now.encode()));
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
