package io.nexus.statemachine.allocator.index;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * A set of units of several pools. A <em>unit</em> is the index of an address or prefix in its pool. Not thread-safe.
 *
 * <p>A bitmap takes two bytes per unit, but about 200 bytes itself. The set is therefore one sorted array of eight bytes per
 * unit, until its pools have enough units for a bitmap each.
 */
final class PoolUnitSet {
    private static final int BITMAP_UNITS_MIN = 16;

    /** Bounds the entries that an insertion moves. */
    private static final int ARRAY_LENGTH_MAX = 8_192;

    /** Each entry has the pool instance in its upper half. Empty once the set has bitmaps. */
    private long[] entries = new long[2];

    private int count;
    private @Nullable NavigableMap<Integer, RoaringBitmap> bitmaps;

    /** Returns false if the set has the unit already. */
    boolean add(int instance, long unit) {
        if (bitmaps != null || (count == entries.length && !grow())) {
            return toBitmaps()
                    .computeIfAbsent(instance, pool -> new RoaringBitmap())
                    .checkedAdd((int) unit);
        }
        int at = -search(instance, unit) - 1;
        if (at >= 0) {
            System.arraycopy(entries, at, entries, at + 1, count - at);
            entries[at] = entry(instance, unit);
            count++;
        }
        return at >= 0;
    }

    /** Returns false if the set lacks the unit. */
    boolean remove(int instance, long unit) {
        if (bitmaps != null) {
            RoaringBitmap units = bitmaps.get(instance);
            if (units == null || !units.checkedRemove((int) unit)) {
                return false;
            }
            if (units.isEmpty()) {
                bitmaps.remove(instance);
            }
            return true;
        }
        int at = search(instance, unit);
        if (at >= 0) {
            removeEntries(at, 1);
        }
        return at >= 0;
    }

    /** Removes a pool's units, and returns their number. */
    long removePool(int instance) {
        long removed = unitsOf(instance).getLongCardinality();
        if (bitmaps != null) {
            bitmaps.remove(instance);
        } else {
            removeEntries(firstOf(instance), (int) removed);
        }
        return removed;
    }

    boolean contains(int instance, long unit) {
        return bitmaps == null ? search(instance, unit) >= 0 : unitsOf(instance).contains((int) unit);
    }

    boolean isEmpty() {
        return bitmaps == null ? count == 0 : bitmaps.isEmpty();
    }

    boolean hasBitmaps() {
        return bitmaps != null;
    }

    /** Returns a pool's units, which the caller must not modify. */
    RoaringBitmap unitsOf(int instance) {
        RoaringBitmap units = bitmaps == null ? null : bitmaps.get(instance);
        if (units == null) {
            units = new RoaringBitmap();
            for (int at = firstOf(instance); at < count && instanceAt(at) == instance; at++) {
                units.add((int) entries[at]);
            }
        }
        return units;
    }

    /** Returns the units by pool instance, which the caller must not modify. */
    NavigableMap<Integer, RoaringBitmap> byPool() {
        NavigableMap<Integer, RoaringBitmap> units = bitmaps == null ? new TreeMap<>() : bitmaps;
        for (int at = 0; at < count; at++) {
            units.computeIfAbsent(instanceAt(at), pool -> new RoaringBitmap()).add((int) entries[at]);
        }
        return units;
    }

    /** Adds at least one unit of a pool. */
    void addAll(int instance, RoaringBitmap units) {
        toBitmaps().computeIfAbsent(instance, pool -> new RoaringBitmap()).or(units);
    }

    private NavigableMap<Integer, RoaringBitmap> toBitmaps() {
        if (bitmaps == null) {
            bitmaps = byPool();
            entries = new long[0];
            count = 0;
        }
        return bitmaps;
    }

    /** Doubles the array, or returns false if bitmaps suit the units better. */
    private boolean grow() {
        int pools = 1;
        for (int at = 1; at < count; at++) {
            pools += instanceAt(at) == instanceAt(at - 1) ? 0 : 1;
        }
        if (count >= Math.min(ARRAY_LENGTH_MAX, pools * BITMAP_UNITS_MIN)) {
            return false;
        }
        entries = Arrays.copyOf(entries, 2 * count);
        return true;
    }

    /** Also shrinks the array, because a few units may stay for days. */
    private void removeEntries(int from, int length) {
        count -= length;
        System.arraycopy(entries, from + length, entries, from, count - from);
        if (count < entries.length / 4) {
            entries = Arrays.copyOf(entries, entries.length / 2);
        }
    }

    private int firstOf(int instance) {
        int at = search(instance, 0);
        return at >= 0 ? at : -at - 1;
    }

    private int search(int instance, long unit) {
        return Arrays.binarySearch(entries, 0, count, entry(instance, unit));
    }

    private int instanceAt(int at) {
        return (int) (entries[at] >> Integer.SIZE);
    }

    private static long entry(int instance, long unit) {
        return ((long) instance << Integer.SIZE) | Integer.toUnsignedLong((int) unit);
    }
}
