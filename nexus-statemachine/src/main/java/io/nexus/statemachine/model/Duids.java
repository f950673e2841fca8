package io.nexus.statemachine.model;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** DHCPv6 client identifiers (RFC 8415, section 11.1): a two-octet type and up to 128 more octets, in hex. */
public final class Duids {
    public static final int OCTETS_MAX = 130;

    private static final Pattern BARE = Pattern.compile("(?:0[xX])?((?:\\p{XDigit}{2})+)");
    private static final Pattern SEPARATED = Pattern.compile(
            "\\p{XDigit}{2}([: -])\\p{XDigit}{2}(?:\\1\\p{XDigit}{2})*|\\p{XDigit}{1,2}(?::\\p{XDigit}{1,2}){2,}");
    private static final HexFormat CANONICAL = HexFormat.ofDelimiter(":");

    private Duids() {}

    /**
     * Reads hex digits in either case: bare, after {@code 0x}, or with colons, dashes or spaces between the octets. With
     * colons, leading zeros are optional.
     */
    public static Parsed<byte[]> parse(String text) {
        if (text.length() > 3 * OCTETS_MAX) {
            return Parsed.bad("%s has more than %d octets", Quoted.of(text), OCTETS_MAX);
        }
        Matcher bare = BARE.matcher(text);
        boolean isBare = bare.matches();
        if (!isBare && !SEPARATED.matcher(text).matches()) {
            return Parsed.bad(
                    "%s is not a DUID; write two hexadecimal digits per octet, such as 00:03:00:01:aa:bb:cc:dd:ee:ff",
                    Quoted.of(text));
        }
        byte[] octets = isBare ? HexFormat.of().parseHex(bare.group(1)) : HexOctets.parseSeparated(text);
        return octets.length <= OCTETS_MAX
                ? Parsed.ok(octets)
                : Parsed.bad("%s has %d octets, but the limit is %d", Quoted.of(text), octets.length, OCTETS_MAX);
    }

    /** Lower case with colons; the empty text for no octets. */
    public static String format(byte[] octets) {
        return CANONICAL.formatHex(octets);
    }
}
