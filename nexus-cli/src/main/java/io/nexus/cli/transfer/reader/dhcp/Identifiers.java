package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.server.radius.packet.AttributeText;
import io.nexus.statemachine.model.Macs;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Converts hardware addresses, client identifiers and relay agent ids to one spelling each. */
final class Identifiers {
    private static final HexFormat WITH_COLONS = HexFormat.ofDelimiter(":");
    private static final int MAC_OCTETS = 6;

    private Identifiers() {}

    /** Reads hex octets: bare, after {@code 0x}, or with colons and optional leading zeros. Returns null for other text. */
    static byte @Nullable [] octets(String text) {
        if (text.indexOf(':') < 0 && text.length() != 1) {
            int start = text.startsWith("0x") ? 2 : 0;
            boolean isHex = text.length() % 2 == 0 && text.chars().skip(start).allMatch(HexFormat::isHexDigit);
            return isHex ? HexFormat.of().parseHex(text, start, text.length()) : null;
        }
        String[] parts = text.split(":", -1);
        byte[] octets = new byte[parts.length];
        for (int i = 0; i < parts.length; i++) {
            String part = parts[i];
            if (part.isEmpty()
                    || part.length() > 2
                    || !HexFormat.isHexDigit(part.charAt(0))
                    || !HexFormat.isHexDigit(part.charAt(part.length() - 1))) {
                return null;
            }
            octets[i] = (byte) HexFormat.fromHexDigits(part);
        }
        return octets;
    }

    static String withColons(byte[] octets) {
        return WITH_COLONS.formatHex(octets);
    }

    /** Writes hex octets in lower case with colons, and returns other text unchanged. */
    static String withColons(String text) {
        byte[] octets = text.isEmpty() ? null : octets(text);
        return octets == null ? text : withColons(octets);
    }

    /** Returns the MAC address in colon form, or empty if the text is not six octets or is all zero. */
    static String mac(String text) {
        if (text.isEmpty()) {
            return "";
        }
        byte[] octets = octets(text);
        if (octets == null) {
            octets = Macs.parse(text).value();
        }
        return octets == null || octets.length != MAC_OCTETS || isZero(octets) ? "" : withColons(octets);
    }

    /** Returns whether the text names no client. Servers write nothing or zeros in that case. */
    static boolean isAbsent(String text) {
        for (int i = text.startsWith("0x") ? 2 : 0; i < text.length(); i++) {
            if (text.charAt(i) != '0' && text.charAt(i) != ':') {
                return false;
            }
        }
        return true;
    }

    /** Spells an opaque id as the RADIUS path does: as text if it is printable UTF-8, otherwise in hex after {@code 0x}. */
    static String agentId(byte[] octets) {
        return octets.length == 0
                ? ""
                : AttributeText.identifier("0x" + HexFormat.of().formatHex(octets));
    }

    /** Decodes a name as the RADIUS path does: as UTF-8, or else as ISO 8859-1. */
    static String text(byte[] octets) {
        return AttributeText.decode(new String(octets, StandardCharsets.ISO_8859_1));
    }

    private static boolean isZero(byte[] octets) {
        int bits = 0;
        for (byte octet : octets) {
            bits |= octet;
        }
        return bits == 0;
    }
}
