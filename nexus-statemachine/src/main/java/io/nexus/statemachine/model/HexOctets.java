package io.nexus.statemachine.model;

import java.util.Arrays;
import java.util.HexFormat;

/** Decodes the separated hexadecimal notation that MAC addresses and DUIDs share. */
final class HexOctets {
    private HexOctets() {}

    /** The caller has checked that the text is groups of one or two hex digits with one separator between them. */
    static byte[] parseSeparated(String text) {
        byte[] octets = new byte[text.length() / 2 + 1];
        int index = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (HexFormat.isHexDigit(c)) {
                octets[index] = (byte) (octets[index] << 4 | HexFormat.fromHexDigit(c));
            } else {
                index++;
            }
        }
        return Arrays.copyOf(octets, index + 1);
    }
}
