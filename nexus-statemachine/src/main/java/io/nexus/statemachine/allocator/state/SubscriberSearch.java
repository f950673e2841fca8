package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.IndexRule;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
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

/**
 * Finds a subscriber's rows during one batch. A search merges the stored subscriber index with the units that the batch has
 * changed, and the changed row wins. Otherwise two requests of one subscriber in a batch would get two addresses.
 *
 * <p>A subscriber is <em>crowded</em> if it has more than {@link IndexRule#CROWDED_ROWS} rows, like a user name that all
 * routers share. The first search indexes it in {@link CrowdedNames}, so that a later login need not read all its rows.
 */
public final class SubscriberSearch {
    private final BatchTransaction transaction;
    private final Rows.Holders holders;
    private final CrowdedNames crowds;
    private final Map<Long, List<UnitState>> changedBySubscriber =
            new HashMap<>(); // by subscriber hash; never iterated

    SubscriberSearch(BatchTransaction transaction, Rows.Holders holders, CrowdedNames crowds) {
        this.transaction = transaction;
        this.holders = holders;
        this.crowds = crowds;
    }

    /** Notes that the batch has given the unit this row. */
    void changed(UnitState unitState, @Nullable UnitRow row) {
        if (row != null) {
            long hash = SubscriberHash.of(row.holder().subscriber());
            List<UnitState> ofSubscriber = changedBySubscriber.computeIfAbsent(hash, h -> new ArrayList<>(1));
            if (!ofSubscriber.contains(unitState)) {
                ofSubscriber.add(unitState);
            }
        }
    }

    /** Returns the identity's allocation in the pool, or null. */
    public @Nullable UnitState find(PoolState pool, Identity holder) {
        UnitState unitState = findIncludingHold(pool, holder);
        return unitState != null && unitState.isAllocated() ? unitState : null;
    }

    /** Returns the identity's allocation in the pool or the unit that it may return to, or null. */
    public @Nullable UnitState findIncludingHold(PoolState pool, Identity holder) {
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

    /** True if the subscriber index lists the row. A suspect row is listed, but leaves its identity free. */
    static boolean isIndexed(UnitRow row) {
        return row.suspicion() != null || belongsTo(row, row.holder());
    }

    /** True if the row is an allocation of the identity, or gives it a right to return. */
    public static boolean belongsTo(@Nullable UnitRow row, Identity holder) {
        boolean isIndexed = row instanceof AllocationRow
                || (row instanceof FormerRow former && former.kind().isForItsOwner());
        return isIndexed && row != null && row.holder().equals(holder);
    }

    private @Nullable UnitState findStored(PoolState pool, Identity holder, long hash) {
        List<UnitState> found = new ArrayList<>(1);
        scan(holder.subscriber(), hash, (key, value) -> {
            // If the batch changed a unit and it still belongs to the identity, the caller has found it already.
            if (RowKeys.instance(key) == pool.instance() && !transaction.hasChanged(pool, RowKeys.unit(key))) {
                UnitRow row = UnitRow.decode(value);
                if (belongsTo(row, holder)) {
                    found.add(transaction.stored(pool, RowKeys.unit(key), value.clone(), row));
                }
            }
        });
        Invariant.check(found.size() <= 1, "one identity has %d allocations in pool %d", found.size(), pool.instance());
        return found.isEmpty() ? null : found.get(0);
    }

    /** Counts the subscriber's allocations in the pool under all DUIDs. */
    public int count(PoolState pool, String subscriber) {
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
                    && !transaction.hasChanged(pool, RowKeys.unit(key))
                    && UnitRow.isAllocation(value);
            count[0] +=
                    counts && AllocationRow.decode(value).holder().subscriber().equals(subscriber) ? 1 : 0;
        });
        return count[0];
    }

    /**
     * The subscriber's allocations, rights to return and suspect units in the pool, under any DUID and IAID, in order of their units.
     */
    public List<UnitState> rowsOf(PoolState pool, String subscriber) {
        CrowdedNames.Lines lines = crowds.of(pool, subscriber);
        return lines == null
                ? readRows(pool, subscriber, (hash, visitor) -> scan(subscriber, hash, visitor))
                : units(pool, lines.units());
    }

    /**
     * True if the subscriber has so many rows in the pool that commands of feature level 2 search them by key. Call it only
     * after {@link #rowsLike}, which indexes such a subscriber.
     */
    public boolean isCrowded(PoolState pool, String subscriber) {
        CrowdedNames.Lines lines = crowds.of(pool, subscriber);
        return lines != null && lines.rows() > IndexRule.CROWDED_ROWS;
    }

    /**
     * Like {@link #rowsOf}, but of a crowded subscriber it returns only the rows that one of the keys singles out. A key
     * that several rows share, such as a factory MAC address, identifies no line.
     */
    public List<UnitState> rowsLike(PoolState pool, String subscriber, Supplier<LineKeys> keys) {
        List<UnitState> all = crowds.of(pool, subscriber) == null ? rowsOf(pool, subscriber) : null;
        CrowdedNames.Lines lines = crowds.of(pool, subscriber); // the read has indexed a crowded subscriber
        if (lines == null || lines.rows() <= IndexRule.CROWDED_ROWS) {
            return all == null ? rowsOf(pool, subscriber) : all;
        }
        return units(
                pool,
                LongStream.of(keys.get().withSuspects())
                        .map(lines::unitOf)
                        .filter(unit -> unit >= 0)
                        .distinct()
                        .sorted());
    }

    /** Returns at least those of the subscriber's rows in the pool that have the only key. */
    public List<UnitState> rowsWith(PoolState pool, String subscriber, LineKeys key) {
        CrowdedNames.Lines lines = crowds.of(pool, subscriber);
        long[] keys = key.toArray();
        long unit = lines == null || keys.length != 1 ? CrowdedNames.Lines.SEVERAL : lines.unitOf(keys[0]);
        if (unit == CrowdedNames.Lines.SEVERAL) {
            return rowsOf(pool, subscriber);
        }
        return unit == CrowdedNames.Lines.NONE ? List.of() : List.of(transaction.unit(pool, unit));
    }

    private List<UnitState> units(PoolState pool, LongStream units) {
        return units.mapToObj(unit -> transaction.unit(pool, unit)).collect(Collectors.toCollection(ArrayList::new));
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
            if (RowKeys.instance(key) == pool.instance() && !transaction.hasChanged(pool, RowKeys.unit(key))) {
                found.add(transaction.stored(pool, RowKeys.unit(key), value.clone(), UnitRow.decode(value)));
            }
        });
        found.removeIf(unitState -> {
            UnitRow row = unitState.currentRow();
            return unitState.pool() != pool
                    || row == null
                    || !row.holder().subscriber().equals(subscriber)
                    || !isIndexed(row);
        });
        found.sort(Comparator.comparingLong(UnitState::unit));
        return found;
    }

    /** Returns the pool's units that the stored subscriber index lists for the subscriber. */
    public List<Long> unitsOf(PoolState pool, String subscriber) {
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
    public SortedSet<Integer> instancesOf(String subscriber) {
        long hash = SubscriberHash.of(subscriber);
        SortedSet<Integer> instances = new TreeSet<>();
        changedBySubscriber
                .getOrDefault(hash, List.of())
                .forEach(unitState -> instances.add(unitState.pool().instance()));
        holders.holdings(hash, (key, value) -> instances.add(RowKeys.instance(key)));
        return instances;
    }

    void close() {
        holders.close();
    }
}
