package io.nexus.api.client;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Generates request ids of 96 random bits, which makes collisions between clients negligible. Thread-safe. */
final class RequestNames {
    private static final int BYTES = 12;

    private final SecureRandom random = new SecureRandom();

    /** Returns {@code given}, or a new id if it is empty. */
    String orNew(String given) {
        if (!given.isEmpty()) {
            return given;
        }
        byte[] id = new byte[BYTES];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }
}
