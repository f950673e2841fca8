package io.nexus.server.watch.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.crdt.records.Bookmark;
import io.nexus.crdt.records.Dot;
import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.VersionVector;
import io.nexus.fuzz.Inputs;
import io.nexus.statemachine.codec.MalformedBytesException;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** The record position inside a resume token: an accepted bookmark survives a round trip. */
final class BookmarkFuzzer {
    private static final UUID NODE = new UUID(1, 1);
    private static final VersionVector LOCAL =
            VersionVector.of(new Dot(new Origin(NODE, 1), 9)).with(new Dot(new Origin(NODE, 2), 5));

    static Stream<byte[]> seeds() {
        VersionVector seen = LOCAL.meet(VersionVector.of(new Dot(new Origin(NODE, 1), 9)));
        return Stream.of(new Bookmark(LOCAL, LOCAL), new Bookmark(seen, LOCAL))
                .map(bookmark -> Base64.getUrlDecoder().decode(BookmarkText.encode(bookmark)));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        Optional<Bookmark> decoded;
        try {
            decoded = BookmarkText.decode(Inputs.base64(input), LOCAL);
        } catch (MalformedBytesException refused) {
            return;
        }
        decoded.ifPresent(bookmark -> assertThat(BookmarkText.decode(BookmarkText.encode(bookmark), LOCAL))
                .contains(bookmark));
    }
}
