package io.nexus.cluster.membership.ring;

import java.math.BigInteger;

/**
 * Divides the ring's 2^64 unsigned positions into equal arcs, one per segment. Segment 1 starts at position 0, and each
 * further segment starts where the previous one ends.
 */
public record SegmentArcs(int segmentCount) {
    private static final BigInteger CIRCLE = BigInteger.ONE.shiftLeft(Long.SIZE);

    public SegmentArcs {
        if (segmentCount < 1) {
            throw new IllegalArgumentException("segment count " + segmentCount + " is not positive");
        }
    }

    /** Returns the first position of the segment's arc. */
    public long start(int segment) {
        if (segment < 1 || segment > segmentCount) {
            throw new IllegalArgumentException("segment " + segment + " is not between 1 and " + segmentCount);
        }
        return boundary(segment - 1);
    }

    /** Returns the first position after the segment's arc; 0 for the last segment, where the ring wraps around. */
    public long end(int segment) {
        return segment == segmentCount ? 0 : start(segment + 1);
    }

    /**
     * Returns the first position p for which ⌊p·S/2^64⌋ equals {@code arc}. Pools are mapped to segments by that
     * formula, hence the rounding up.
     */
    private long boundary(int arc) {
        BigInteger count = BigInteger.valueOf(segmentCount);
        return CIRCLE.multiply(BigInteger.valueOf(arc))
                .add(count.subtract(BigInteger.ONE))
                .divide(count)
                .longValue();
    }
}
