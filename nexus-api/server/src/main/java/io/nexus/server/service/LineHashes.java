package io.nexus.server.service;

import io.nexus.crdt.Digest;
import java.nio.charset.StandardCharsets;

/** Hashes the attributes of a subscriber's line. The results are equal on every node and in every release, because rows store them. */
public final class LineHashes {
    private static final byte[] NOTHING = new byte[0];

    private LineHashes() {}

    /** Never returns 0. */
    public static long hash(String... parts) {
        long hash = Digest.of(String.join("\0", parts).getBytes(StandardCharsets.UTF_8), NOTHING)
                .hi();
        return hash == 0 ? 1 : hash;
    }

    /** Returns the form in which an {@link io.nexus.statemachine.model.AccessLine} stores an attribute; 0 for the empty text. */
    public static long component(String text) {
        return text.isEmpty() ? 0 : hash(text);
    }
}
