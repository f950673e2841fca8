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
 * What a batch is about to do: the stored rows with the changes of its earlier commands laid over them, so that each
 * command sees what those before it did. Bitmaps, counters and the expiry index change with the draft, so they always
 * agree with it. Lives for one batch.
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

    /** The state's clock in this batch. */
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

    /** What the owner holds in the pool; null: nothing. */
    @Nullable
    UnitChange find(PoolState pool, Identity owner) {
        UnitChange known = ofOwner(pool, owner);
        return known != null && known.isAllocated() ? known : null;
    }

    /** What the owner holds in the pool, or may come back to; null: nothing. */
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
            // A unit that the batch changed was found above if it is still the owner's.
            if (RowKeys.instance(key) == pool.instance() && !changed.containsKey(id(pool, RowKeys.unit(key)))) {
                UnitRow row = UnitRow.decode(value);
                if (row.owner().equals(owner)) {
                    found.add(stored(pool, RowKeys.unit(key), value.clone(), row));
                }
            }
        });
        Invariant.check(found.size() <= 1, "%d allocations of one owner in pool %d", found.size(), pool.instance());
        return found.isEmpty() ? null : found.get(0);
    }

    /** How many allocations the subscriber has in the pool, under whatever DUID. */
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

    /** What this batch gave through the gateway, or renewed, and nobody has given back since. */
    List<Long> givenThrough(PoolState pool, String gateway) {
        return changedInOrder.stream()
                .filter(held -> held.pool() == pool
                        && held.now() instanceof AllocationRow row
                        && row.attachment().gateway().equals(gateway)
                        && row.seq() == seq)
                .map(UnitChange::unit)
                .toList();
    }

    /** The units of the pool to which the subscriber leads, as they are stored. */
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

    /** The unit with its row, if it has one; also a number that is no unit of the pool. */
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
                "unit %d of pool %d is taken by no row",
                unit,
                pool.instance());
        return stored(pool, unit, value, UnitRow.decode(value));
    }

    private static UnitChange stored(PoolState pool, long unit, byte[] value, UnitRow row) {
        boolean agrees = row instanceof AllocationRow ? pool.isAllocated(unit) : pool.isFormer(unit);
        Invariant.check(agrees, "unit %d of pool %d has a row that its pool does not know", unit, pool.instance());
        return new UnitChange(pool, unit, value, row);
    }

    /** The first leases of the pool whose time is over and that nobody has ended yet. */
    List<UnitChange> over(PoolState pool, int limit) {
        long[] units = expiry.over(pool.instance(), pool.given(), clockMillis, limit);
        return Arrays.stream(units).mapToObj(unit -> at(pool, unit)).toList();
    }

    /* --------------- changing --------------- */

    /** Who had what, as far as this batch adds to it or forgets it. */
    HistoryNotes history() {
        return history;
    }

    /** What is changed of pools beyond their units. */
    PoolUpdates pools() {
        return pools;
    }

    /**
     * Gives a unit that nobody has.
     *
     * @param inTurn it was the next by the pool's policy
     */
    UnitChange give(PoolState pool, long unit, AllocationRow row, boolean inTurn) {
        UnitChange held = at(pool, unit);
        Invariant.check(!held.isAllocated(), "unit %d of pool %d has two rows", unit, pool.instance());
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

    /** Extends an allocation, and notes where its owner had it until now if that is elsewhere. */
    void replace(UnitChange held, AllocationRow row) {
        if (!row.attachment().equals(held.row().attachment())) {
            history.note(held, EndReason.MOVED, clockMillis);
        }
        unschedule(held);
        change(held, row);
        schedule(held, row);
    }

    /**
     * Ends an allocation, and notes who had it until now.
     *
     * @param left null: its unit is free
     */
    void end(UnitChange held, @Nullable FormerRow left, EndReason reason) {
        end(held, left, reason, clockMillis);
    }

    /** @param endedAtMillis now, or earlier if it was decided then */
    void end(UnitChange held, @Nullable FormerRow left, EndReason reason, long endedAtMillis) {
        history.note(held, reason, endedAtMillis);
        unschedule(held);
        held.pool().end(held.unit(), held.row().causalLength(), left);
        become(held, left);
    }

    /** Something is left of an allocation, decided elsewhere or before, of a unit that has no row. */
    void remain(UnitChange held, FormerRow left) {
        held.pool().found(held.unit(), left);
        become(held, left);
    }

    /**
     * What is left of an allocation becomes something else.
     *
     * @param after null: its unit is free
     */
    void become(UnitChange held, FormerRow before, @Nullable FormerRow after) {
        unschedule(held, before);
        held.pool().change(held.unit(), before, after);
        become(held, after);
    }

    /** The owner takes something else than it had: it has no right to that any more. */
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

    /** Ends a reservation, and notes for whom it was until now. */
    void unreserve(PoolState pool, long unit) {
        ReservationRow ended = Invariant.present(
                pools.reservation(pool, unit), "unit %d of pool %d is reserved by no row", unit, pool.instance());
        pool.unreserve(unit);
        pools.put(pool, unit, null);
        history.note(pool, unit, ended);
    }

    /** The end of the hold is not waited for any more: the unit is given to somebody else when it is needed. */
    void leave(UnitChange held, FormerRow left) {
        unschedule(held, left);
    }

    /** The ends of what is left of the units are waited for again; of those that were not any more, they have passed. */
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

    /** In the index under its time; under 0 if its pool was sealed since; not at all if it is not waited for any more. */
    private void unschedule(UnitChange held, FormerRow left) {
        expiry.discard(held.pool().instance(), held.unit(), held.pool().isSealed() ? 0 : left.freeAtMillis());
    }

    /* --------------- the step --------------- */

    /** Everything that the batch changed, one update for each row. Nothing may be changed afterwards. */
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

    /** Nothing is read any more. */
    @Override
    public void close() {
        holders.close();
    }

    private static Long id(PoolState pool, long unit) {
        return (long) pool.instance() << 32 | unit;
    }
}
