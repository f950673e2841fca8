package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.UnitRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Orders units by the second at which they may be reallocated, then by index, at about two bytes per unit. The cost of
 * finding the first unit does not depend on the number of units. Single-threaded.
 */
final class ReuseQueue {
    private static final long MILLIS_PER_SECOND = 1_000;

    private NavigableMap<Long, RoaringBitmap> bySecond = new TreeMap<>();
    /** Withheld and skipped units. They are never first, and return to their place when they may be allocated again. */
    private NavigableMap<Long, RoaringBitmap> withheldBySecond = new TreeMap<>();

    private RoaringBitmap withheld = new RoaringBitmap();
    /** The units that a search has found in use. This is a cache, so replicas may differ in it. */
    private final RoaringBitmap skipped = new RoaringBitmap();

    void add(long unit, long millis) {
        boolean added = queueOf(unit)
                .computeIfAbsent(millis / MILLIS_PER_SECOND, second -> new RoaringBitmap())
                .checkedAdd((int) unit);
        Invariant.check(added, "unit %d is already queued", unit);
    }

    void remove(long unit, long millis) {
        long second = millis / MILLIS_PER_SECOND;
        NavigableMap<Long, RoaringBitmap> order = queueOf(unit);
        RoaringBitmap units = order.get(second);
        Invariant.check(units != null && units.checkedRemove((int) unit), "unit %d is not queued", unit);
        if (units != null && units.isEmpty()) {
            order.remove(second);
        }
        skipped.remove((int) unit); // its use may end while it is not queued
    }

    /** Passes every unit that is not withheld to the action, with its second. That includes skipped units. */
    void forEach(BiConsumer<Long, Long> action) {
        for (NavigableMap<Long, RoaringBitmap> order : List.of(bySecond, withheldBySecond)) {
            order.forEach((second, units) -> RoaringBitmap.andNot(units, withheld)
                    .forEach((int unit) -> action.accept(unit & 0xffff_ffffL, second)));
        }
    }

    boolean isWithheld(long unit) {
        return withheld.contains((int) unit);
    }

    private NavigableMap<Long, RoaringBitmap> queueOf(long unit) {
        return withheld.contains((int) unit) || skipped.contains((int) unit) ? withheldBySecond : bySecond;
    }

    /**
     * Returns the first unit that is neither withheld nor in use, or {@link UnitBitmap#NONE}. The queue tests a unit in use
     * only once, so the caller must call {@link #stopSkipping} when that use ends.
     */
    long first(LongPredicate isInUse) {
        while (!bySecond.isEmpty()) {
            Map.Entry<Long, RoaringBitmap> oldest = bySecond.firstEntry();
            long unit = oldest.getValue().first() & 0xffff_ffffL;
            if (!isInUse.test(unit)) {
                return unit;
            }
            skip(unit, oldest.getKey());
        }
        return UnitBitmap.NONE;
    }

    /**
     * Returns the first wanted unit among the first {@code limit} units that {@link #first} could return, or
     * {@link UnitBitmap#NONE}. Units in use are skipped as there. They do not count, because another replica may have skipped
     * them already.
     */
    long firstAmong(int limit, LongPredicate isInUse, LongPredicate isWanted) {
        Map<Long, Long> inUse = new HashMap<>(); // the second of each unit
        long found = UnitBitmap.NONE;
        int examined = 0;
        search:
        for (Map.Entry<Long, RoaringBitmap> second : bySecond.entrySet()) {
            for (IntIterator each = second.getValue().getIntIterator(); each.hasNext(); ) {
                long unit = each.next() & 0xffff_ffffL;
                if (isInUse.test(unit)) {
                    inUse.put(unit, second.getKey());
                } else if (examined++ == limit) {
                    break search;
                } else if (isWanted.test(unit)) {
                    found = unit;
                    break search;
                }
            }
        }
        inUse.forEach(this::skip);
        return found;
    }

    /** Like {@link #first}, for the last unit that was due before the second of this time. */
    long lastBefore(long millis, LongPredicate isInUse) {
        long second = millis / MILLIS_PER_SECOND;
        for (var newest = bySecond.lowerEntry(second); newest != null; newest = bySecond.lowerEntry(second)) {
            long unit = newest.getValue().last() & 0xffff_ffffL;
            if (!isInUse.test(unit)) {
                return unit;
            }
            skip(unit, newest.getKey());
        }
        return UnitBitmap.NONE;
    }

    private void skip(long unit, long second) {
        remove(unit, second * MILLIS_PER_SECOND);
        skipped.add((int) unit);
        add(unit, second * MILLIS_PER_SECOND);
    }

    /** Returns all skipped units to their places if one of them is in the range. */
    void stopSkipping(UnitRange range) {
        if (skipped.rangeCardinality(range.first(), range.last() + 1) > 0) {
            withhold(withheld);
        }
    }

    /**
     * Replaces the set of withheld units. This visits every queued unit.
     *
     * @param units the withheld units; the caller must not modify the bitmap afterwards
     */
    void withhold(RoaringBitmap units) {
        List<NavigableMap<Long, RoaringBitmap>> before = List.of(bySecond, withheldBySecond);
        bySecond = new TreeMap<>();
        withheldBySecond = new TreeMap<>();
        withheld = units;
        skipped.clear();
        for (NavigableMap<Long, RoaringBitmap> order : before) {
            order.forEach((second, queued) -> {
                put(bySecond, second, RoaringBitmap.andNot(queued, units));
                put(withheldBySecond, second, RoaringBitmap.and(queued, units));
            });
        }
    }

    private static void put(NavigableMap<Long, RoaringBitmap> order, Long second, RoaringBitmap units) {
        if (!units.isEmpty()) {
            order.merge(second, units, (one, other) -> RoaringBitmap.or(one, other));
        }
    }
}
