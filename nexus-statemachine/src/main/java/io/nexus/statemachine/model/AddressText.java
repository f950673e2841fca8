package io.nexus.statemachine.model;

/**
 * Parses and formats IP addresses and prefixes. The parser is strict: it rejects any text that two programs could read
 * differently, and its message says how to write the value. The formatter produces the canonical form (RFC 5952 for
 * IPv6).
 *
 * <p>The meta group stores the messages of {@link #parsePrefix} when it rejects a credential, so they never change; the
 * command log fixtures hold them.
 */
public final class AddressText {
    /** Longer than any valid address. Longer input is rejected before it reaches the parsers. */
    private static final int LENGTH_MAX = 64;

    private AddressText() {}

    /** Parses an address without a prefix length, such as {@code 100.64.0.1} or {@code 2001:db8::1}. */
    public static Parsed<Prefix> parseAddress(String text) {
        if (text.indexOf('/') >= 0) {
            return Parsed.bad("%s has a prefix length; give the address without it", Quoted.of(text));
        }
        return address(text);
    }

    /** Parses a prefix in CIDR notation, such as {@code 100.64.0.0/16}. Host bits must be zero. */
    public static Parsed<Prefix> parsePrefix(String text) {
        int slash = text.indexOf('/');
        Parsed<Prefix> address = address(slash < 0 ? text : text.substring(0, slash));
        if (!address.isOk()) {
            return address;
        }
        Prefix base = address.get();
        if (slash < 0) {
            return Parsed.bad(
                    "%s has no prefix length; write it as a CIDR, such as %s", Quoted.of(text), example(base));
        }
        int length = parseLength(text, slash + 1, base.family().bits());
        if (length < 0) {
            return Parsed.bad(
                    "prefix length %s in %s must be a number from 0 to %d",
                    Quoted.of(text.substring(slash + 1)),
                    Quoted.of(text),
                    base.family().bits());
        }
        Prefix masked = Prefix.masked(base.family(), base.hi(), base.lo(), length);
        return masked.hi() == base.hi() && masked.lo() == base.lo()
                ? Parsed.ok(masked)
                : Parsed.bad("%s has host bits set; did you mean %s?", Quoted.of(text), masked);
    }

    /**
     * Parses a prefix as {@link #parsePrefix} does, or an IPv4 network with a netmask, such as {@code
     * 100.64.0.0/255.255.0.0}. It serves requests only: a replicated command holds the resulting prefix, so replicas of
     * every version read it alike.
     */
    public static Parsed<Prefix> parseSubnet(String text) {
        int slash = text.indexOf('/');
        if (slash < 0 || text.indexOf('.', slash) < 0 || text.indexOf(':') >= 0) {
            return parsePrefix(text);
        }
        String maskText = text.substring(slash + 1);
        Parsed<Prefix> mask = parseAddress(maskText);
        if (!mask.isOk()) {
            return Parsed.bad("%s is not a netmask such as 255.255.255.0", Quoted.of(maskText));
        }
        int bits = (int) mask.get().lo();
        int length = Integer.bitCount(bits);
        return Integer.numberOfLeadingZeros(~bits) == length
                ? parsePrefix(text.substring(0, slash + 1) + length)
                : Parsed.bad("netmask %s is not contiguous; its one bits must all come first", Quoted.of(maskText));
    }

    /** Parses a subnet, or an address as a full-length prefix. */
    public static Parsed<Prefix> parseAddressOrPrefix(String text) {
        return text.indexOf('/') < 0 ? address(text) : parseSubnet(text);
    }

    /** Formats the base address in canonical form, without the prefix length. */
    static String format(Prefix prefix) {
        return prefix.family() == Family.IPV4
                ? Ipv4Text.format(prefix.lo())
                : Ipv6Text.format(prefix.hi(), prefix.lo());
    }

    private static Parsed<Prefix> address(String text) {
        if (text.isEmpty()) {
            return Parsed.bad("an IP address is required");
        }
        int zone = text.indexOf('%');
        if (zone >= 0) {
            return Parsed.bad(
                    "%s has the zone id %s, which is valid on one host only; remove it",
                    Quoted.of(text), Quoted.of(text.substring(zone)));
        }
        int colon = text.indexOf(':');
        int dot = text.indexOf('.');
        if (text.length() > LENGTH_MAX || (colon < 0 && dot < 0)) {
            return Parsed.bad("%s is not an IP address", Quoted.of(text));
        }
        if (text.charAt(0) == '[' || (dot >= 0 && dot < colon)) {
            return Parsed.bad("%s is not an IP address; remove any brackets and port", Quoted.of(text));
        }
        return colon < 0 ? Ipv4Text.parse(text) : Ipv6Text.parse(text);
    }

    /** Returns a valid prefix that starts at the address, to suggest in an error message. */
    private static Prefix example(Prefix base) {
        int typicalLength = base.family() == Family.IPV4 ? 24 : 56;
        Prefix masked = Prefix.masked(base.family(), base.hi(), base.lo(), typicalLength);
        return masked.hi() == base.hi() && masked.lo() == base.lo() ? masked : base;
    }

    /** Parses the rest of the text as a prefix length. Returns -1 unless it is a plain decimal number from 0 to max. */
    private static int parseLength(String text, int from, int max) {
        int digits = text.length() - from;
        if (digits < 1 || digits > 3 || (digits > 1 && text.charAt(from) == '0')) {
            return -1;
        }
        int value = 0;
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < '0' || c > '9') {
                return -1;
            }
            value = value * 10 + (c - '0');
        }
        return value <= max ? value : -1;
    }
}
