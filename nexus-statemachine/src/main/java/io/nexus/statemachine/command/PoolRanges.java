package io.nexus.statemachine.command;

import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/**
 * A set of pool instances. A segment ignores the instances that it does not have, so a range may span the pools of other
 * segments, and one range usually stands for all pools.
 */
public record PoolRanges(List<Range> ranges) {

    public PoolRanges {
        ranges = List.copyOf(ranges);
    }

    /** The instances from {@code first} to {@code last}, both included. */
    public record Range(int first, int last) {

        public Range {
            if (first < 0 || last < first) {
                throw new IllegalArgumentException("A range of pool instances is negative or empty");
            }
        }
    }

    /** Gives each instance a range of its own, which is the only form that a command below feature level 6 can have. */
    public static PoolRanges listing(List<Integer> instances) {
        return new PoolRanges(
                instances.stream().map(each -> new Range(each, each)).toList());
    }

    boolean isListing() {
        return ranges.stream().allMatch(range -> range.first == range.last);
    }

    /** Returns a new bitmap. */
    public RoaringBitmap instances() {
        RoaringBitmap instances = new RoaringBitmap();
        ranges.forEach(range -> instances.add(range.first, range.last + 1L));
        return instances;
    }
}
