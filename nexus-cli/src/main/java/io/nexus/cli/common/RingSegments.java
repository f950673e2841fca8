package io.nexus.cli.common;

import io.nexus.api.v1.HashringResponse;
import io.nexus.api.v1.RingSegment;
import java.util.List;

/** Tells the segments of the hash ring from the single-replica segments. */
public final class RingSegments {
    private RingSegments() {}

    /** Returns the numbers of the ring's segments. The limit covers a node before 0.6.0, which lists them first but marks none. */
    public static List<Integer> of(HashringResponse ring) {
        return ring.getSegmentsList().stream()
                .filter(segment -> !segment.getSingleReplica())
                .limit(ring.getSegmentCount())
                .map(RingSegment::getSegment)
                .toList();
    }
}
