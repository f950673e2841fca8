package io.nexus.api.client;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Generates request ids of 96 random bits, which makes collisions between clients negligible. Thread-safe. */
final class RequestIdGenerator {
    private static final int ID_BYTES = 12;

    private final SecureRandom random = new SecureRandom();

    /** Returns {@code given}, or a new id if it is empty. */
    String generateIfEmpty(String given) {
        if (!given.isEmpty()) {
            return given;
        }
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }
}
