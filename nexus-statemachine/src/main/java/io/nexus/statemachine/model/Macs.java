package io.nexus.statemachine.model;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Hardware addresses: six octets, written as {@code aa:bb:cc:dd:ee:ff}. */
public final class Macs {
    private static final Pattern WITH_COLONS = Pattern.compile("\\p{XDigit}{1,2}(?::\\p{XDigit}{1,2}){5}");
    private static final Pattern GROUPED = Pattern.compile("\\p{XDigit}{2}(?:-\\p{XDigit}{2}){5}"
            + "|\\p{XDigit}{4}([.-])\\p{XDigit}{4}\\1\\p{XDigit}{4}"
            + "|\\p{XDigit}{6}-?\\p{XDigit}{6}");
    private static final int TEXT_LENGTH_MIN = 11;
    private static final int TEXT_LENGTH_MAX = 17;
    private static final HexFormat CANONICAL = HexFormat.ofDelimiter(":");

    private Macs() {}

    /**
     * Reads {@code aa:bb:cc:dd:ee:ff} (leading zeros are optional), {@code aa-bb-cc-dd-ee-ff}, {@code aabb.ccdd.eeff},
     * {@code aabb-ccdd-eeff}, {@code aabbcc-ddeeff} and {@code aabbccddeeff}, in either case.
     */
    public static Parsed<byte[]> parse(String text) {
        byte[] octets = octets(text);
        return octets == null
                ? Parsed.bad("%s is not a MAC address; write it as aa:bb:cc:dd:ee:ff", Quoted.of(text))
                : Parsed.ok(octets);
    }

    /** Like {@link #parse}, but returns null for other text. Most other text is rejected without allocating. */
    static byte @Nullable [] octets(String text) {
        if (hasColonForm(text)) {
            return HexOctets.parseSeparated(text);
        }
        if (text.length() < TEXT_LENGTH_MIN || text.length() > TEXT_LENGTH_MAX) {
            return null;
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!HexFormat.isHexDigit(c) && c != ':' && c != '-' && c != '.') {
                return null;
            }
        }
        if (text.indexOf(':') >= 0) {
            return WITH_COLONS.matcher(text).matches() ? HexOctets.parseSeparated(text) : null;
        }
        return GROUPED.matcher(text).matches()
                ? HexFormat.of().parseHex(text.replace("-", "").replace(".", ""))
                : null;
    }

    /** Returns whether the text has the usual form, {@code aa:bb:cc:dd:ee:ff} in either case. */
    public static boolean hasColonForm(String text) {
        if (text.length() != TEXT_LENGTH_MAX) {
            return false;
        }
        for (int i = 0; i < TEXT_LENGTH_MAX; i++) {
            if (i % 3 == 2 ? text.charAt(i) != ':' : !HexFormat.isHexDigit(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /** Every notation that {@link #parse} reads, in lower and in upper case. The list may contain duplicates. */
    static List<String> notations(byte[] octets) {
        String digits = HexFormat.of().formatHex(octets);
        StringJoiner unpadded = new StringJoiner(":");
        for (byte octet : octets) {
            unpadded.add(Integer.toHexString(Byte.toUnsignedInt(octet)));
        }
        List<String> notations = new ArrayList<>();
        for (String notation : List.of(
                format(octets),
                grouped(digits, 2, "-"),
                grouped(digits, 4, "."),
                grouped(digits, 4, "-"),
                grouped(digits, 6, "-"),
                digits,
                unpadded.toString())) {
            notations.add(notation);
            notations.add(notation.toUpperCase(Locale.ROOT));
        }
        return notations;
    }

    private static String grouped(String digits, int groupLength, String separator) {
        StringJoiner groups = new StringJoiner(separator);
        for (int i = 0; i < digits.length(); i += groupLength) {
            groups.add(digits.substring(i, i + groupLength));
        }
        return groups.toString();
    }

    /** Lower case with colons; the empty text for no octets. */
    public static String format(byte[] octets) {
        return CANONICAL.formatHex(octets);
    }
}
