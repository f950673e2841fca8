package io.nexus.server.service.read;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.crdt.Position;
import io.nexus.server.service.read.LinearizableReader.LeaderResult;
import io.nexus.statemachine.model.Allocation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading one segment, from the local replica or from the leader.
 *
 * @param confirmed whether the read includes everything that the leader had when this request asked it
 * @param stalenessKnown whether {@code asOfNanos} is valid
 * @param asOfNanos the read includes every write acknowledged before this local {@link System#nanoTime}
 */
record SegmentRead(
        int segment,
        int incarnation,
        long seq,
        ReplicaRole role,
        boolean confirmed,
        boolean stalenessKnown,
        long asOfNanos,
        List<Allocation> allocations) {

    /** Describes a local replica whose rows have not been read yet. */
    static SegmentRead ofReplica(
            int segment, @Nullable Position position, ReplicaRole role, boolean stalenessKnown, long asOfNanos) {
        int incarnation = position == null ? 0 : position.incarnation();
        long seq = position == null ? 0 : position.seq();
        return new SegmentRead(segment, incarnation, seq, role, false, stalenessKnown, asOfNanos, List.of());
    }

    /** @param sentNanos when the request was sent; the leader confirmed its leadership after that */
    static SegmentRead ofLeader(LeaderResult result, long sentNanos) {
        return new SegmentRead(
                result.segment(),
                result.incarnation(),
                result.seq(),
                ReplicaRole.OWNER,
                true,
                true,
                sentNanos,
                result.allocations());
    }

    /** Combines the reads of several segments. The result does not report the position of the catalogue. */
    static LookupResult merge(Collection<SegmentRead> reads, long nowNanos) {
        List<List<Allocation>> found = new ArrayList<>(reads.size());
        List<ReadPosition> positions = new ArrayList<>(reads.size());
        for (SegmentRead read : reads) {
            found.add(read.allocations);
            if (read.segment != META_SEGMENT) {
                positions.add(read.position(nowNanos));
            }
        }
        return LookupResult.of(found, positions);
    }

    static List<ReadPosition> positions(List<SegmentRead> reads, long nowNanos) {
        List<ReadPosition> positions = new ArrayList<>(reads.size());
        for (SegmentRead read : reads) {
            positions.add(read.position(nowNanos));
        }
        return positions;
    }

    /** Updates the position of a local replica and keeps its role and staleness. */
    SegmentRead advancedTo(@Nullable Position position) {
        boolean hasMoved = position != null && (position.seq() != seq || position.incarnation() != incarnation);
        return hasMoved ? ofReplica(segment, position, role, stalenessKnown, asOfNanos) : this;
    }

    /** Records that a read barrier found the replica to have every write acknowledged before {@code nanos}. */
    SegmentRead caughtUpAt(long nanos) {
        long later = stalenessKnown && asOfNanos - nanos > 0 ? asOfNanos : nanos;
        return new SegmentRead(segment, incarnation, seq, role, true, true, later, allocations);
    }

    SegmentRead withAllocations(List<Allocation> found) {
        return new SegmentRead(segment, incarnation, seq, role, confirmed, stalenessKnown, asOfNanos, found);
    }

    /** Returns whether the read may be staler than the bound. A confirmed read meets every bound. */
    boolean mayExceed(long maxStalenessMillis, long nowNanos) {
        return !confirmed && (!stalenessKnown || stalenessMillis(nowNanos) > maxStalenessMillis);
    }

    ReadPosition position(long nowNanos) {
        return new ReadPosition(segment, incarnation, seq, stalenessMillis(nowNanos), role);
    }

    /** Returns the staleness rounded up, or -1 if it is unknown. */
    private long stalenessMillis(long nowNanos) {
        long nanos = Math.max(0, nowNanos - asOfNanos);
        return stalenessKnown ? TimeUnit.NANOSECONDS.toMillis(nanos + TimeUnit.MILLISECONDS.toNanos(1) - 1) : -1;
    }
}
