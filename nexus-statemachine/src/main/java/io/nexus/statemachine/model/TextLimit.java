package io.nexus.statemachine.model;

import java.nio.charset.StandardCharsets;

/** Checks the size of text that is stored in a row. */
final class TextLimit {
    private static final int UTF8_BYTES_PER_CHAR_MAX = 3;

    private TextLimit() {}

    /** Throws IllegalArgumentException if the text is too long. */
    static void require(String what, String text, int bytesMax) {
        if (text.length() > bytesMax / UTF8_BYTES_PER_CHAR_MAX
                && text.getBytes(StandardCharsets.UTF_8).length > bytesMax) {
            throw new IllegalArgumentException(what + " has more than " + bytesMax + " bytes");
        }
    }
}
