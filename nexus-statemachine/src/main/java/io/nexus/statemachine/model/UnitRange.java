package io.nexus.statemachine.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An inclusive range of a pool's units, within 0 to 2^32-1. */
public record UnitRange(long first, long last) {
    public UnitRange {
        if (first < 0 || last < first || last >= AddressPlan.UNITS_MAX) {
            throw new IllegalArgumentException("Invalid unit range " + first + "-" + last);
        }
    }

    public boolean contains(long unit) {
        return unit >= first && unit <= last;
    }

    /** Maps any number deterministically to a unit in this range. */
    public long at(long number) {
        return first + Long.remainderUnsigned(number, count());
    }

    public long count() {
        return last - first + 1;
    }

    /** Returns the first of the ranges that contains the unit, or null. */
    public static @Nullable UnitRange containing(List<UnitRange> ranges, long unit) {
        for (UnitRange range : ranges) {
            if (range.contains(unit)) {
                return range;
            }
        }
        return null;
    }
}
