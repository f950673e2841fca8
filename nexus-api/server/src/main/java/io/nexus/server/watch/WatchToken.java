package io.nexus.server.watch;

import io.nexus.crdt.Cursor;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.MalformedBytesException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A resume token: the position up to which a watcher has seen everything, in each segment and each watched subtree. It
 * is valid on every node of the cluster.
 *
 * @param clusterHash a hash of the cluster id
 * @param filterHash a hash of the watch's filter
 * @param segmentPositions the positions, indexed by segment
 * @param subtreePositions the positions by subtree name
 */
record WatchToken(
        int clusterHash, int filterHash, List<SegmentPosition> segmentPositions, Map<String, String> subtreePositions) {
    static final int MAX_LENGTH = 2_048;
    private static final int VERSION = 1;
    private static final int MAX_NAME_LENGTH = 64;
    private static final int MAX_POSITION_LENGTH = 512;

    WatchToken {
        segmentPositions = List.copyOf(segmentPositions);
        subtreePositions = new TreeMap<>(subtreePositions);
    }

    /**
     * A position in a segment's stream.
     *
     * @param branch a hash of the incarnation's nonce
     */
    record SegmentPosition(int incarnation, int branch, long seq) {
        /** The position before the first change set of a stream that had not started. */
        static final SegmentPosition NONE = new SegmentPosition(0, 0, 0);

        static SegmentPosition of(Cursor cursor, long seq) {
            return new SegmentPosition(cursor.incarnation(), branch(cursor), seq);
        }

        static int branch(Cursor cursor) {
            return (int) (cursor.nonce() ^ cursor.nonce() >>> 32);
        }

        boolean sameBranch(Cursor cursor) {
            return incarnation == cursor.incarnation() && branch == branch(cursor);
        }
    }

    /** Encodes the token as Base64url without padding. */
    String encode() {
        ByteWriter out = new ByteWriter(16 + 10 * segmentPositions.size());
        out.u8(VERSION)
                .u32(clusterHash & 0xffff_ffffL)
                .u32(filterHash & 0xffff_ffffL)
                .vint(segmentPositions.size());
        for (SegmentPosition position : segmentPositions) {
            out.vint(position.incarnation).u32(position.branch & 0xffff_ffffL).vint(position.seq);
        }
        out.vint(subtreePositions.size());
        subtreePositions.forEach((name, position) -> out.string(name).string(position));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
    }

    /** Decodes a token, or returns nothing if the text is not a valid one. */
    static Optional<WatchToken> decode(String text) {
        if (text.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        try {
            ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(text));
            if (in.u8() != VERSION) {
                return Optional.empty();
            }
            int clusterHash = (int) in.u32();
            int filterHash = (int) in.u32();
            List<SegmentPosition> segmentPositions = new ArrayList<>();
            for (int remaining = in.count(6); remaining > 0; remaining--) {
                segmentPositions.add(new SegmentPosition(in.vint(Integer.MAX_VALUE), (int) in.u32(), in.vint()));
            }
            Map<String, String> subtreePositions = new TreeMap<>();
            for (int remaining = in.count(2); remaining > 0; remaining--) {
                subtreePositions.put(in.string(MAX_NAME_LENGTH), in.string(MAX_POSITION_LENGTH));
            }
            in.end();
            return Optional.of(new WatchToken(clusterHash, filterHash, segmentPositions, subtreePositions));
        } catch (IllegalArgumentException | MalformedBytesException e) {
            return Optional.empty();
        }
    }
}
