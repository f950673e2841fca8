package io.nexus.statemachine.model;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What named a <em>static address</em>: a reservation that the AAA server's replies can move or end. The order of the
 * constants is part of the durable format.
 */
public enum StaticOrigin {
    /** An Access-Accept. The reservation lapses without use. */
    REPLY,
    /** An imported file of the AAA server. */
    FILE,
    /** Such a file, whose import also made a permanent allocation. That allocation moves and ends with the reservation. */
    FILE_ALLOCATION;

    /** Returns the name in the API, which is empty for an ordinary reservation. */
    public static String text(@Nullable StaticOrigin origin) {
        return origin == null ? "" : origin.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the origin with this name in the API, or null. */
    public static @Nullable StaticOrigin ofText(String text) {
        return Arrays.stream(values())
                .filter(origin -> text(origin).equals(text))
                .findFirst()
                .orElse(null);
    }
}
