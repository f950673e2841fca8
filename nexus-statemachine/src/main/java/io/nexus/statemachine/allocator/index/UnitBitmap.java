package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.UnitRange;
import org.roaringbitmap.RoaringBitmap;

/**
 * Tracks the taken units of a pool and finds the next free one. Here "reserved" means withheld by the pool's address
 * plan, and "allocated" means taken for any other reason.
 *
 * <p>A summary of the full chunks makes a search cost the same in an empty and in a nearly full pool: it examines at
 * most two chunks of 65,536 units. Single-threaded.
 */
public final class UnitBitmap {
    /** Stands for no unit, for example as the result of {@link #nextFree} in a full pool. */
    public static final long NONE = -1;

    private static final int CHUNK_BITS = 16;
    private static final long CHUNK_UNITS = 1L << CHUNK_BITS;
    private static final long UNITS_MAX = 1L << 32;

    private final long units;
    private final RoaringBitmap taken = new RoaringBitmap();
    private final RoaringBitmap fullChunks = new RoaringBitmap();
    private final int[] freeInChunk;
    private long reserved;
    private long allocated;

    /** Returns a bitmap in which the units that the pool never chooses are taken. */
    public static UnitBitmap of(AddressPlan plan) {
        UnitBitmap units = new UnitBitmap(plan.unitCount());
        for (UnitRange range : plan.offLimits()) {
            units.reserve(range.first(), range.last());
        }
        return units;
    }

    /** Creates a bitmap of 1 to 2^32 units, all of them free. */
    public UnitBitmap(long units) {
        Invariant.check(units >= 1 && units <= UNITS_MAX, "a pool cannot have %d units", units);
        this.units = units;
        this.freeInChunk = new int[(int) ((units + CHUNK_UNITS - 1) >>> CHUNK_BITS)];
        for (int chunk = 0; chunk < freeInChunk.length; chunk++) {
            freeInChunk[chunk] = (int) Math.min(CHUNK_UNITS, units - ((long) chunk << CHUNK_BITS));
        }
    }

    public long units() {
        return units;
    }

    /** Returns the number of units that are not withheld. */
    long allocatable() {
        return units - reserved;
    }

    long allocated() {
        return allocated;
    }

    public long free() {
        return units - reserved - allocated;
    }

    public boolean isTaken(long unit) {
        return taken.contains((int) checkIndex(unit));
    }

    /** Copies the taken units from {@code first} to {@code end}, exclusive. */
    public RoaringBitmap copyRange(long first, long end) {
        return copyRange(taken, first, end);
    }

    /** Returns true if the chunk summary agrees with the units from {@code first} to {@code end}, exclusive. */
    public boolean isSearchable(long first, long end) {
        boolean fits = true;
        for (long from = first & -CHUNK_UNITS; from < end; from += CHUNK_UNITS) {
            long size = Math.min(CHUNK_UNITS, units - from);
            int chunk = (int) (from >>> CHUNK_BITS);
            long free = size - taken.rangeCardinality(from, from + size);
            fits &= freeInChunk[chunk] == free && fullChunks.contains(chunk) == (free == 0);
        }
        return fits;
    }

    /** Withholds a range of free units permanently. Both ends are inclusive. */
    public void reserve(long first, long last) {
        Invariant.check(checkIndex(first) <= checkIndex(last), "the range from %d to %d is empty", first, last);
        Invariant.check(
                taken.rangeCardinality(first, last + 1) == 0, "the range from %d to %d is partly taken", first, last);
        taken.add(first, last + 1);
        reserved += last - first + 1;
        for (long from = first; from <= last; ) {
            long end = Math.min(last + 1, ((from >>> CHUNK_BITS) + 1) << CHUNK_BITS);
            fill(from, (int) (end - from));
            from = end;
        }
    }

    /** Allocates a free unit. */
    public void set(long unit) {
        Invariant.check(taken.checkedAdd((int) checkIndex(unit)), "unit %d is already taken", unit);
        allocated++;
        fill(unit, 1);
    }

    /** Frees an allocated unit. The caller must ensure that the unit is not withheld. */
    public void clear(long unit) {
        Invariant.check(taken.checkedRemove((int) checkIndex(unit)), "unit %d is already free", unit);
        Invariant.check(allocated > 0, "unit %d is freed, but no unit is allocated", unit);
        allocated--;
        int chunk = (int) (unit >>> CHUNK_BITS);
        if (freeInChunk[chunk]++ == 0) {
            fullChunks.remove(chunk);
        }
    }

    /** Returns the first free unit at or after {@code from}, wrapping around, or {@link #NONE} if all are taken. */
    public long nextFree(long from) {
        if (free() == 0) {
            return NONE;
        }
        long found = atOrAfter(checkIndex(from));
        long next = found != NONE ? found : atOrAfter(0);
        Invariant.check(next != NONE && next < units, "%d units are free, but the search found none", free());
        return next;
    }

    /** Counts the free units in a range that lies inside one chunk. */
    int freeIn(long first, int count) {
        return count - (int) taken.rangeCardinality(first, first + count);
    }

    /** Returns the first free unit from {@code from} to {@code end}, exclusive, or {@link #NONE}. They lie inside one chunk. */
    long firstFree(long from, long end) {
        return from < end && freeIn(from, (int) (end - from)) > 0 ? atOrAfter(from) : NONE;
    }

    /** Returns the last free unit below {@code end}, or {@link #NONE}. */
    long lastFree(long end) {
        for (long high = end; high > 0; high = (high - 1) & -CHUNK_UNITS) {
            long low = (high - 1) & -CHUNK_UNITS;
            if (freeInChunk[(int) (low >>> CHUNK_BITS)] > 0 && freeIn(low, (int) (high - low)) > 0) {
                for (long step = CHUNK_UNITS / 2; step > 0; step /= 2) {
                    low += low + step < high && freeIn(low + step, (int) (high - low - step)) > 0 ? step : 0;
                }
                return low;
            }
        }
        return NONE;
    }

    private long atOrAfter(long from) {
        if (!taken.contains((int) from)) {
            return from;
        }
        int chunk = (int) (from >>> CHUNK_BITS);
        if (freeInChunk[chunk] > 0) {
            long end = Math.min(units, (chunk + 1L) << CHUNK_BITS);
            // This check comes first, because nextAbsentValue would walk through all the full chunks that follow.
            if (taken.rangeCardinality(from, end) < end - from) {
                return taken.nextAbsentValue((int) from);
            }
        }
        long open = fullChunks.nextAbsentValue(chunk + 1);
        return open < freeInChunk.length ? taken.nextAbsentValue((int) (open << CHUNK_BITS)) : NONE;
    }

    private void fill(long unit, int count) {
        int chunk = (int) (unit >>> CHUNK_BITS);
        freeInChunk[chunk] -= count;
        Invariant.check(freeInChunk[chunk] >= 0, "chunk %d has a negative free count", chunk);
        if (freeInChunk[chunk] == 0) {
            fullChunks.add(chunk);
        }
    }

    private long checkIndex(long unit) {
        Invariant.check(unit >= 0 && unit < units, "unit %d is outside a pool of %d units", unit, units);
        return unit;
    }

    /** The finalizer of SplitMix64 (Steele, Lea, Flood: Fast splittable pseudorandom number generators, 2014). */
    public static long mix(long seed) {
        long z = (seed ^ (seed >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    /** Copies the units from {@code first} to {@code end}, exclusive. */
    public static RoaringBitmap copyRange(RoaringBitmap units, long first, long end) {
        return units.selectRange(first, end).clone(); // the selection shares memory with the original
    }
}
