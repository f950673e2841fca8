package io.nexus.statemachine.engine;

import io.nexus.statemachine.rows.CountersRow;
import org.roaringbitmap.RoaringBitmap;

/**
 * A snapshot of the allocator's in-memory state for a range of units of one pool, taken between two batches. The audit
 * compares this snapshot with the stored rows. A unit is the index of an address or
 * prefix in its pool.
 *
 * @param instance the pool instance
 * @param revision the pool revision
 * @param sealed whether the pool is sealed for deletion
 * @param first the first unit of the range, 0 to 2^32-1
 * @param end the end of the range, exclusive
 * @param taken the units that the search for a free unit skips
 * @param given the allocated units
 * @param left the units that are on hold or quarantined
 * @param reserved the reserved units
 * @param searchable false if the per-chunk summary that speeds up the search contradicts {@code taken}
 * @param counters the counters of the whole pool
 */
public record MemorySnapshot(
        int instance,
        int revision,
        boolean sealed,
        long first,
        long end,
        RoaringBitmap taken,
        RoaringBitmap given,
        RoaringBitmap left,
        RoaringBitmap reserved,
        boolean searchable,
        CountersRow counters) {}
