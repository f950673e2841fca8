package io.nexus.statemachine.ratis;

import io.nexus.statemachine.model.Invariant;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * Builds and parses the ids of a cluster's Raft groups. Segment number and incarnation are in the low bits, because
 * Ratis names threads and metrics after the last twelve digits only. The incarnation is stored minus one, so the id of
 * a first incarnation depends only on cluster and segment.
 */
public final class GroupIds {
    private static final long SEGMENT_BITS = 0xffffL;
    private static final long VARIANT = 0x8000_0000_0000_0000L;
    private static final int INCARNATION_SHIFT = 16;
    private static final long INCARNATION_BITS = 0x7fff_ffffL;

    /**
     * The bits that the Raft term occupies in a combined term. No Raft term reaches 2^32, so combined terms are ordered
     * across all incarnations of a segment.
     */
    private static final int TERM_BITS = 32;

    private GroupIds() {}

    /** Returns the group id of a segment's first incarnation. */
    public static RaftGroupId of(UUID clusterId, int segment) {
        return of(clusterId, segment, 1);
    }

    /**
     * Returns the group id of one incarnation of a segment.
     *
     * @param segment the segment number, from 0 (the meta group) to 65535
     * @param incarnation the stream's incarnation, starting at 1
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

    /** Returns true if the group belongs to the given cluster. */
    public static boolean belongs(UUID clusterId, RaftGroupId group) {
        return group.getUuid().getMostSignificantBits() == clusterId.getMostSignificantBits()
                && incarnation(group) >= 1
                && of(clusterId, segment(group), incarnation(group)).equals(group);
    }
}
