package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.rows.ReuseWaitRow;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Indexes the {@link ReuseWaitRow}s of one pool by unit, age and subscriber. Single-threaded. */
public final class ReuseWaitIndex {
    private final RoaringBitmap units = new RoaringBitmap();
    private final Map<Long, ReuseWaitRow> rows = new HashMap<>(); // never iterated
    private final Map<String, NavigableSet<Long>> bySubscriber = new HashMap<>(); // never iterated

    /** Lacks the units that a search has found allocated, so replicas may differ in those. */
    private final NavigableSet<Entry> byAge =
            new TreeSet<>(Comparator.comparingLong(Entry::sinceMillis).thenComparingLong(Entry::unit));

    private record Entry(long sinceMillis, long unit) {}

    /** Returns the live bitmap, which the caller must not modify. */
    public RoaringBitmap units() {
        return units;
    }

    public boolean contains(long unit) {
        return units.contains((int) unit);
    }

    public @Nullable ReuseWaitRow get(long unit) {
        return rows.isEmpty() ? null : rows.get(unit);
    }

    /** Returns the units that only this subscriber may get, in ascending order. */
    public Collection<Long> unitsOf(String subscriber) {
        return bySubscriber.getOrDefault(subscriber, Collections.emptyNavigableSet());
    }

    /**
     * Returns the unallocated unit that has waited longest, or {@link UnitBitmap#NONE}. The index tests an allocated unit only once,
     * so the caller must {@link #put} its row again when the lease ends.
     */
    public long oldest(LongPredicate isAllocated) {
        while (!byAge.isEmpty() && isAllocated.test(byAge.first().unit)) {
            byAge.pollFirst();
        }
        return byAge.isEmpty() ? UnitBitmap.NONE : byAge.first().unit;
    }

    /** Replaces the unit's row, or with null removes it. */
    public void put(long unit, @Nullable ReuseWaitRow row) {
        ReuseWaitRow before = rows.remove(unit);
        if (before != null) {
            units.remove((int) unit);
            byAge.remove(new Entry(before.sinceMillis(), unit));
            bySubscriber.computeIfPresent(before.subscriber(), (subscriber, own) -> {
                own.remove(unit);
                return own.isEmpty() ? null : own;
            });
        }
        if (row != null) {
            rows.put(unit, row);
            units.add((int) unit);
            byAge.add(new Entry(row.sinceMillis(), unit));
            bySubscriber
                    .computeIfAbsent(row.subscriber(), subscriber -> new TreeSet<>())
                    .add(unit);
        }
    }
}
