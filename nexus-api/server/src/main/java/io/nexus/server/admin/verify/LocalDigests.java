package io.nexus.server.admin.verify;

import io.nexus.api.v1.CopyDigest;
import io.nexus.api.v1.CopyPosition;
import io.nexus.api.v1.CopyState;
import io.nexus.api.v1.DigestsRequest;
import io.nexus.api.v1.DigestsResponse;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the digests of this node's replicas, at their current position or a recent one. Thread-safe and non-blocking.
 *
 * @param groupCount the number of segments, including the meta group
 * @param positions the current position of each replica; null if this node has no rows of the segment
 * @param history the digests at recent positions
 */
record LocalDigests(
        String selfId, IntSupplier groupCount, IntFunction<@Nullable Position> positions, DigestHistory history) {
    @FunctionalInterface
    interface DigestHistory {
        /** Returns null if the replica has not reached the position, or no longer remembers its digest. */
        @Nullable
        Digest at(int segment, int incarnation, long seq);
    }

    DigestsResponse respond(DigestsRequest request) {
        DigestsResponse.Builder response = DigestsResponse.newBuilder();
        if (request.getPositionsCount() == 0) {
            IntStream.range(0, groupCount.getAsInt()).forEach(segment -> response.addCopies(currentState(segment)));
        } else {
            request.getPositionsList().stream()
                    .filter(position -> position.getSegment() >= 0 && position.getSegment() < groupCount.getAsInt())
                    .forEach(position -> response.addCopies(stateAt(position)));
        }
        return response.build();
    }

    private CopyState currentState(int segment) {
        Position current = positions.apply(segment);
        CopyDigest.Builder replica = CopyDigest.newBuilder().setNodeId(selfId);
        if (current != null) {
            replica.setIncarnation(current.incarnation())
                    .setSeq(current.seq())
                    .setDigest(current.digest().hex());
        }
        return CopyState.newBuilder().setSegment(segment).setCopy(replica).build();
    }

    private CopyState stateAt(CopyPosition position) {
        Digest digest = history.at(position.getSegment(), position.getIncarnation(), position.getSeq());
        return CopyState.newBuilder()
                .setSegment(position.getSegment())
                .setCopy(CopyDigest.newBuilder()
                        .setNodeId(selfId)
                        .setIncarnation(position.getIncarnation())
                        .setSeq(position.getSeq())
                        .setDigest(digest == null ? "" : digest.hex()))
                .build();
    }
}
