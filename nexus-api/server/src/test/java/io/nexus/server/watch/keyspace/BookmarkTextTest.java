package io.nexus.server.watch.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.records.Bookmark;
import io.nexus.crdt.records.Dot;
import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.VersionVector;
import io.nexus.statemachine.codec.MalformedBytesException;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BookmarkTextTest {
    private static final int LIVES = 50;

    /** Nine nodes that began anew fifty times each. */
    private static VersionVector longLived() {
        VersionVector vector = VersionVector.EMPTY;
        for (int node = 1; node <= 9; node++) {
            for (int life = 1; life <= LIVES; life++) {
                vector = vector.with(dot(node, life, 1_000_000L * node + life));
            }
        }
        return vector;
    }

    private static Dot dot(int node, int life, long seq) {
        return new Dot(new Origin(new UUID(7, node), life), seq);
    }

    @Test
    void bookmark_isShort_andReadWhereTheOldWritesAreTheSame() {
        VersionVector seen = longLived();
        Bookmark bookmark =
                new Bookmark(seen, seen.with(dot(3, LIVES, 4_000_000)).with(dot(3, 2, 3_000_007)));
        String text = BookmarkText.encode(bookmark);
        assertThat(text).hasSizeLessThan(200);
        assertThat(BookmarkText.decode(text, bookmark.perhaps().with(dot(4, LIVES + 1, 1))))
                .contains(bookmark);
    }

    @Test
    void otherOldWrites_orAnUnknownWriter_cannotBeRead() {
        VersionVector seen = longLived();
        String text = BookmarkText.encode(new Bookmark(seen, seen));
        assertThat(BookmarkText.decode(text, seen.with(dot(5, 3, 9_000_000)))).isEmpty();
        assertThat(BookmarkText.decode(text, VersionVector.EMPTY)).isEmpty();
        String more = BookmarkText.encode(new Bookmark(seen, seen.with(dot(10, 1, 1))));
        assertThat(BookmarkText.decode(more, seen)).isEmpty();
    }

    @Test
    void emptyBookmark_isOneToo() {
        Bookmark none = new Bookmark(VersionVector.EMPTY, VersionVector.EMPTY);
        assertThat(BookmarkText.decode(BookmarkText.encode(none), longLived())).contains(none);
    }

    @Test
    void otherText_isNone() {
        for (String text : new String[] {"", "AA", "x", "________"}) {
            assertThatThrownBy(() -> BookmarkText.decode(text, longLived()))
                    .isInstanceOf(MalformedBytesException.class);
        }
    }
}
