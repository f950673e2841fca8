package io.nexus.api.admin.audit;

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
 * What this node can say of the digests of its copies. Thread-safe, does not block.
 *
 * @param streams number of streams: the segments and the meta group
 * @param positions of the copies now; null while there is none
 * @param past digests of the recent past
 */
record LocalDigests(String selfId, IntSupplier streams, IntFunction<@Nullable Position> positions, Past past) {
    @FunctionalInterface
    interface Past {
        /** Null if it is not known any more, or not yet. */
        @Nullable
        Digest at(int segment, int incarnation, long seq);
    }

    DigestsResponse answer(DigestsRequest request) {
        DigestsResponse.Builder response = DigestsResponse.newBuilder();
        if (request.getPositionsCount() == 0) {
            IntStream.range(0, streams.getAsInt()).forEach(segment -> response.addCopies(now(segment)));
        } else {
            request.getPositionsList().stream()
                    .filter(position -> position.getSegment() >= 0 && position.getSegment() < streams.getAsInt())
                    .forEach(position -> response.addCopies(then(position)));
        }
        return response.build();
    }

    private CopyState now(int segment) {
        Position here = positions.apply(segment);
        CopyDigest.Builder copy = CopyDigest.newBuilder().setNodeId(selfId);
        if (here != null) {
            copy.setIncarnation(here.incarnation())
                    .setSeq(here.seq())
                    .setDigest(here.digest().hex());
        }
        return CopyState.newBuilder().setSegment(segment).setCopy(copy).build();
    }

    private CopyState then(CopyPosition position) {
        Digest digest = past.at(position.getSegment(), position.getIncarnation(), position.getSeq());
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
