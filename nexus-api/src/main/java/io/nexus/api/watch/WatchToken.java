package io.nexus.api.watch;

import io.nexus.crdt.Cursor;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.MalformedBytes;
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
 * @param cluster a hash of the cluster id
 * @param filter a hash of the watch's filter
 * @param places the positions, indexed by segment
 * @param sources the positions by subtree name
 */
record WatchToken(int cluster, int filter, List<Place> places, Map<String, String> sources) {
    static final int CHARACTERS_MAX = 2_048;
    private static final int VERSION = 1;
    private static final int NAME_MAX = 64;
    private static final int POSITION_MAX = 512;

    WatchToken {
        places = List.copyOf(places);
        sources = new TreeMap<>(sources);
    }

    /**
     * A position in a segment's stream.
     *
     * @param branch a hash of the incarnation's nonce
     */
    record Place(int incarnation, int branch, long seq) {
        /** The position before the first change set of a stream that had not started. */
        static final Place NONE = new Place(0, 0, 0);

        static Place of(Cursor cursor, long seq) {
            return new Place(cursor.incarnation(), branch(cursor), seq);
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
        ByteWriter out = new ByteWriter(16 + 10 * places.size());
        out.u8(VERSION).u32(cluster & 0xffff_ffffL).u32(filter & 0xffff_ffffL).vint(places.size());
        for (Place place : places) {
            out.vint(place.incarnation).u32(place.branch & 0xffff_ffffL).vint(place.seq);
        }
        out.vint(sources.size());
        sources.forEach((name, position) -> out.string(name).string(position));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
    }

    /** Decodes a token, or returns nothing if the text is not a valid one. */
    static Optional<WatchToken> decode(String text) {
        if (text.length() > CHARACTERS_MAX) {
            return Optional.empty();
        }
        try {
            ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(text));
            if (in.u8() != VERSION) {
                return Optional.empty();
            }
            int cluster = (int) in.u32();
            int filter = (int) in.u32();
            List<Place> places = new ArrayList<>();
            for (int left = in.count(6); left > 0; left--) {
                places.add(new Place(in.vint(Integer.MAX_VALUE), (int) in.u32(), in.vint()));
            }
            Map<String, String> sources = new TreeMap<>();
            for (int left = in.count(2); left > 0; left--) {
                sources.put(in.string(NAME_MAX), in.string(POSITION_MAX));
            }
            in.end();
            return Optional.of(new WatchToken(cluster, filter, places, sources));
        } catch (IllegalArgumentException | MalformedBytes e) {
            return Optional.empty();
        }
    }
}
