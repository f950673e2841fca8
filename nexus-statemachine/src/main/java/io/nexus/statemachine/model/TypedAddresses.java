package io.nexus.statemachine.model;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses addresses, subnets and ranges as people type them, or paste them from another server's configuration.
 *
 * <p>Apply logic must not use this class: every replica has to accept the same texts, whatever its version. A caller
 * therefore puts the parsed value into a command, never the typed text.
 */
public final class TypedAddresses {
    private static final Pattern WHITE_SPACE = Pattern.compile("[\\h\\v]+");
    /** The hyphens and dashes that word processors substitute, and the minus sign. */
    private static final Pattern DASH = Pattern.compile(" ?[-\\u2010-\\u2015\\u2212] ?");

    private static final Pattern MASK_SEPARATOR = Pattern.compile("(?i) netmask | ?/ ?");
    private static final Pattern DHCPD_RANGE =
            Pattern.compile("(?i)range6?(?: dynamic-bootp)? ([0-9a-f.:]+)(?: ([0-9a-f]*[.:][0-9a-f.:]*))? ?;?");
    private static final Pattern DHCPD_SUBNET = Pattern.compile("(?i)(?:subnet6?|range6) ([0-9a-f.:]+/[0-9.]+) ?[;{]?");

    private TypedAddresses() {}

    public static Parsed<Prefix> address(String text) {
        return AddressText.parseAddress(normalize(text));
    }

    public static Parsed<Prefix> subnet(String text) {
        return AddressText.parseSubnet(normalize(text));
    }

    public static Parsed<Prefix> addressOrSubnet(String text) {
        return AddressText.parseAddressOrPrefix(normalize(text));
    }

    /** Parses a range, a subnet or a single address. */
    public static Parsed<AddressRange> range(String text) {
        return AddressRange.parse(normalize(text));
    }

    /**
     * Rewrites a text into the notation of {@link AddressRange#parse}, without validating it. For example, {@code range
     * 10.0.0.10 10.0.0.200;} becomes {@code 10.0.0.10-10.0.0.200}.
     *
     * <p>Two addresses with only a space between them stay invalid, because they could be a range, a list, or a network
     * and its netmask.
     */
    public static String normalize(String text) {
        if (text.chars().allMatch(c -> c > ' ' && c <= '~')) {
            return text;
        }
        String plain = WHITE_SPACE.matcher(text).replaceAll(" ").strip();
        plain = DASH.matcher(plain).replaceAll("-");
        plain = MASK_SEPARATOR.matcher(plain).replaceAll("/");
        Matcher range = DHCPD_RANGE.matcher(plain);
        if (range.matches()) {
            return range.group(1) + "-" + range.group(range.group(2) == null ? 1 : 2);
        }
        Matcher subnet = DHCPD_SUBNET.matcher(plain);
        return subnet.matches() ? subnet.group(1) : plain;
    }
}
