package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.transfer.sql.TableHandler;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Parsed;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Converts attributes as rlm_sql stored them into the values that Nexus derives from a login with those attributes. */
final class StoredAttributes {
    /** The punctuation in rlm_sql's default {@code safe_characters}. */
    private static final String SAFE_PUNCTUATION = "@.-_: /";

    private static final Pattern ESCAPE = Pattern.compile("=[0-9A-F]{2}");
    /** SQL-User-Name, which the PostgreSQL queries store, has a backslash before each backslash and double quote. */
    private static final Pattern QUOTED = Pattern.compile("=5C(=5C|=22)");
    /** A DHCP hardware address, or a client identifier that consists of hardware type 1 and such an address. */
    private static final Pattern HEX_MAC = Pattern.compile("0x(?:01)?\\p{XDigit}{12}");

    private static final int MAC_DIGITS = 12;
    private static final int MAC_CHARS = 17;

    private StoredAttributes() {}

    static boolean isNull(String cell) {
        return cell.equals(TableHandler.NULL) || cell.equals("\\N");
    }

    /** Returns a cell's value, which is empty for NULL. Tab-separated client output doubles each backslash. */
    static String cell(String cell, boolean hasBackslashEscapes) {
        return isNull(cell) ? "" : hasBackslashEscapes ? cell.replace("\\\\", "\\") : cell;
    }

    static String subscriber(String stored) {
        return Ids.withLowerCaseRealm(Ids.subscriber(text(stored)));
    }

    /** Returns the MAC address in a Calling-Station-Id or a DHCP identifier, or empty if there is none. */
    static String mac(String stored) {
        if (stored.length() < MAC_DIGITS) {
            return "";
        }
        // Most rows have six separated octets, which need none of the login's slower rules.
        Parsed<byte[]> parsed = stored.length() == MAC_CHARS ? Macs.parse(stored) : null;
        byte[] octets = parsed != null && parsed.isOk() ? parsed.get() : null;
        if (octets != null && octets[0] != -1 && !Arrays.equals(octets, new byte[octets.length])) {
            return Macs.format(octets);
        }
        String caller = HEX_MAC.matcher(stored).matches()
                ? HexFormat.ofDelimiter(":")
                        .formatHex(HexFormat.of().parseHex(stored, stored.length() - MAC_DIGITS, stored.length()))
                : text(stored);
        return packet("Calling-Station-Id", caller).mac();
    }

    /**
     * Undoes the {@code =XX} escapes. Text that rlm_sql cannot have written stays, and so does text with control
     * characters, which no identifier may contain.
     */
    static String text(String stored) {
        if (stored.equals("'NULL")) { // The spelling of this name in `nexus export`.
            return "NULL";
        }
        if (stored.indexOf('=') < 0) {
            return stored;
        }
        String plain = QUOTED.matcher(stored).replaceAll("$1");
        String escaped = new String(plain.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        StringBuilder octets = new StringBuilder();
        int i = 0;
        while (i < escaped.length()) {
            boolean isEscape =
                    ESCAPE.matcher(escaped).region(i, escaped.length()).lookingAt();
            int octet = isEscape ? HexFormat.fromHexDigits(escaped, i + 1, i + 3) : escaped.charAt(i);
            if (octet <= Byte.MAX_VALUE && isSafe(octet) == isEscape) {
                return stored;
            }
            octets.append((char) octet);
            i += isEscape ? 3 : 1;
        }
        String text = packet("User-Name", octets.toString()).subscriber();
        return text.chars().anyMatch(Character::isISOControl) ? stored : text;
    }

    private static boolean isSafe(int octet) {
        return Character.isLetterOrDigit(octet) || SAFE_PUNCTUATION.indexOf(octet) >= 0;
    }

    private static RadiusPacket packet(String attribute, String value) {
        return new RadiusPacket(Map.of(attribute, List.of(value)), "", "", 0);
    }
}
