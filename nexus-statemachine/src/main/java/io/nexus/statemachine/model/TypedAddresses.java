package io.nexus.statemachine.model;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
    private static final Pattern LIST_SEPARATOR = Pattern.compile("[,; ]+");
    private static final Pattern ADDRESS_WITH_LENGTH = Pattern.compile("([^/]+)/([1-9][0-9]{0,2})");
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
        String plain = normalize(text);
        Parsed<AddressRange> range = AddressRange.parse(plain);
        if (range.isOk()) {
            return range;
        }
        List<AddressRange> values = several(plain);
        if (isPairOfAddresses(values)) {
            return Parsed.bad(
                    "%s has two addresses; for a range, write a dash between them, and for a netmask, a slash",
                    Quoted.of(text));
        }
        if (!values.isEmpty()) {
            return Parsed.bad("%s has %d values; give each one as a separate entry", Quoted.of(text), values.size());
        }
        Prefix host = hostOfSubnet(plain);
        return host == null
                ? range
                : Parsed.bad(
                        "%s For that one address, write %s", Objects.requireNonNull(range.problem()), host.address());
    }

    /** Returns whether the text lists several ranges or subnets, as other servers allow for one pool. */
    public static boolean hasSeveralRanges(String text) {
        List<AddressRange> values = several(normalize(text));
        return !values.isEmpty() && !isPairOfAddresses(values);
    }

    /** Returns the address of a text such as {@code 10.0.0.9/24}, which is how an IPAM writes a host. Otherwise returns null. */
    public static @Nullable Prefix hostOfSubnet(String text) {
        Matcher matcher = ADDRESS_WITH_LENGTH.matcher(text);
        if (!matcher.matches() || AddressText.parsePrefix(text).isOk()) {
            return null;
        }
        Prefix host = AddressText.parseAddress(matcher.group(1)).value();
        return host != null
                        && Integer.parseInt(matcher.group(2)) < host.family().bits()
                ? host
                : null;
    }

    /** Returns the values of a list of two or more valid ones, and nothing for any other text. */
    private static List<AddressRange> several(String plain) {
        List<Parsed<AddressRange>> parts =
                LIST_SEPARATOR.splitAsStream(plain).map(AddressRange::parse).toList();
        return parts.size() > 1 && parts.stream().allMatch(Parsed::isOk)
                ? parts.stream().map(Parsed::get).toList()
                : List.of();
    }

    private static boolean isPairOfAddresses(List<AddressRange> values) {
        return values.size() == 2
                && values.stream().allMatch(value -> value.first().equals(value.last()));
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
