package io.nexus.statemachine.ratis;

import io.nexus.statemachine.model.Invariant;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * Names of the Raft groups of one cluster. Segment number and incarnation are in the low bits because Ratis names
 * threads and metrics after the last twelve digits only. The groups of a stream's first incarnation are named as before
 * there were others.
 */
public final class GroupIds {
    private static final long SEGMENT_BITS = 0xffffL;
    private static final long VARIANT = 0x8000_0000_0000_0000L;
    private static final int INCARNATION_SHIFT = 16;
    private static final long INCARNATION_BITS = 0x7fff_ffffL;

    /** No group ever gets to a term so large: terms of all incarnations of a segment have one order. */
    private static final int TERM_BITS = 32;

    private GroupIds() {}

    /** The group of a segment's first incarnation. */
    public static RaftGroupId of(UUID clusterId, int segment) {
        return of(clusterId, segment, 1);
    }

    /**
     * The group of a segment.
     *
     * @param segment 0 for the meta group, at most 65535
     * @param incarnation of its stream, from 1
     */
    public static RaftGroupId of(UUID clusterId, int segment, int incarnation) {
        Invariant.check((segment & ~SEGMENT_BITS) == 0, "segment %s out of range", segment);
        Invariant.check(incarnation >= 1, "incarnation %s out of range", incarnation);
        long low = (incarnation - 1L) << INCARNATION_SHIFT | segment;
        return RaftGroupId.valueOf(new UUID(clusterId.getMostSignificantBits(), VARIANT | low));
    }

    public static int segment(RaftGroupId group) {
        return (int) (group.getUuid().getLeastSignificantBits() & SEGMENT_BITS);
    }

    public static int incarnation(RaftGroupId group) {
        return (int) (group.getUuid().getLeastSignificantBits() >>> INCARNATION_SHIFT & INCARNATION_BITS) + 1;
    }

    /** Combines incarnation and Raft term into a term that exceeds all terms of earlier incarnations. */
    public static long term(int incarnation, long raftTerm) {
        return (incarnation - 1L) << TERM_BITS | raftTerm;
    }

    /** True if the group is one of this cluster's. */
    public static boolean belongs(UUID clusterId, RaftGroupId group) {
        return group.getUuid().getMostSignificantBits() == clusterId.getMostSignificantBits()
                && incarnation(group) >= 1
                && of(clusterId, segment(group), incarnation(group)).equals(group);
    }
}
