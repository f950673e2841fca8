package io.nexus.statemachine.rows;

import io.nexus.crdt.Digest;
import java.nio.charset.StandardCharsets;

/**
 * Computes the 64-bit hash of a subscriber id, which is the key of the subscriber index. The hash is part of the
 * durable format, so its test vectors must never change. Two ids may share a hash, so index readers must compare the
 * ids.
 */
public final class SubscriberHash {
    private static final byte[] NO_BYTES = new byte[0];

    private SubscriberHash() {}

    public static long of(String subscriber) {
        return of(subscriber.getBytes(StandardCharsets.UTF_8));
    }

    /** Hashes a subscriber id given as UTF-8 bytes. */
    public static long of(byte[] utf8) {
        return Digest.of(utf8, NO_BYTES).hi();
    }
}
