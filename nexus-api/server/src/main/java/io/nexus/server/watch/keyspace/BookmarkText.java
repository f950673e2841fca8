package io.nexus.server.watch.keyspace;

import io.nexus.crdt.Digest;
import io.nexus.crdt.records.Bookmark;
import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.VersionVector;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.MalformedBytesException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Encodes a {@link Bookmark} compactly for resume tokens. Stateless.
 *
 * <p>A version vector has an entry for every incarnation that ever wrote. The text lists only the latest incarnation of
 * each node and those that the reader has seen in part, each identified by a hash. The other incarnations no longer
 * write, so the decoder takes their entries from its own vector. A digest of the whole vector verifies the result.
 */
final class BookmarkText {
    private static final int ENTRY_BYTES = 6;

    private BookmarkText() {}

    /** Encodes the bookmark as Base64url without padding. */
    static String encode(Bookmark bookmark) {
        VersionVector seen = bookmark.seen();
        VersionVector all = bookmark.perhaps();
        Map<UUID, Origin> last = lastOfEachNode(all.seqs().keySet());
        List<Origin> listed = all.seqs().keySet().stream()
                .filter(origin -> origin.equals(last.get(origin.node())) || all.seq(origin) > seen.seq(origin))
                .toList();
        ByteWriter out = new ByteWriter(16 + 12 * listed.size()).vint(listed.size());
        for (Origin origin : listed) {
            long seq = seen.seq(origin);
            out.u32(id(origin)).vint(seq).vint(all.seq(origin) - seq);
        }
        out.u64(digest(seen));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
    }

    /**
     * Decodes a bookmark.
     *
     * @param localVector the version vector of the replica that will resume from the bookmark
     * @return empty if that replica has different older writes or does not know one of the writers
     * @throws MalformedBytesException if the text is not a bookmark
     */
    static Optional<Bookmark> decode(String text, VersionVector localVector) {
        ByteReader in = new ByteReader(bytes(text));
        Map<Long, Origin> known = new HashMap<>();
        localVector.seqs().keySet().forEach(origin -> known.put(id(origin), origin));
        SortedMap<Origin, Long> seen = new TreeMap<>();
        SortedMap<Origin, Long> possiblySeen = new TreeMap<>();
        List<Origin> listed = new ArrayList<>();
        boolean complete = true;
        for (int remaining = in.count(ENTRY_BYTES); remaining > 0; remaining--) {
            Origin origin = known.get(in.u32());
            long seq = in.vint();
            long beyond = in.vint();
            if (origin == null) {
                complete = false;
            } else {
                listed.add(origin);
                put(seen, origin, seq);
                put(possiblySeen, origin, seq + beyond);
            }
        }
        long digest = in.u64();
        in.end();
        Map<UUID, Origin> last = lastOfEachNode(listed);
        localVector.seqs().forEach((origin, seq) -> {
            Origin newest = last.get(origin.node());
            if (newest != null && origin.compareTo(newest) < 0 && !listed.contains(origin)) {
                seen.put(origin, seq);
                possiblySeen.put(origin, seq);
            }
        });
        Bookmark bookmark = new Bookmark(new VersionVector(seen), new VersionVector(possiblySeen));
        return complete && digest(bookmark.seen()) == digest ? Optional.of(bookmark) : Optional.empty();
    }

    private static byte[] bytes(String text) {
        try {
            return Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new MalformedBytesException("The bookmark is not valid Base64.");
        }
    }

    private static void put(SortedMap<Origin, Long> seqs, Origin origin, long seq) {
        if (seq > 0) {
            seqs.put(origin, seq);
        }
    }

    private static Map<UUID, Origin> lastOfEachNode(Iterable<Origin> origins) {
        Map<UUID, Origin> last = new HashMap<>();
        origins.forEach(origin -> last.merge(origin.node(), origin, (a, b) -> a.compareTo(b) > 0 ? a : b));
        return last;
    }

    private static long id(Origin origin) {
        return Digest.of(RevisionCodec.encode(origin), new byte[0]).lo() & 0xffff_ffffL;
    }

    private static long digest(VersionVector vector) {
        return Digest.of(RevisionCodec.encode(vector), new byte[0]).lo();
    }
}
