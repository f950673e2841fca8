package io.nexus.statemachine.model;

import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The RADIUS attribute that carries a pool's addresses or prefixes. */
public enum RadiusAttribute {
    /** An IPv4 address (RFC 2865). */
    FRAMED_IP_ADDRESS("Framed-IP-Address"),
    /** A single IPv6 address (RFC 6911). */
    FRAMED_IPV6_ADDRESS("Framed-IPv6-Address"),
    /** The prefix of the link between the BNG and the subscriber (RFC 3162). */
    FRAMED_IPV6_PREFIX("Framed-IPv6-Prefix"),
    /** A prefix delegated to the subscriber's router (RFC 4818). */
    DELEGATED_IPV6_PREFIX("Delegated-IPv6-Prefix");

    private static final int LINK_PREFIX_LENGTH = 64;

    private final String text;

    RadiusAttribute(String text) {
        this.text = text;
    }

    /** The spelling in RADIUS dictionaries. */
    public String text() {
        return text;
    }

    /** The attribute that the pool names, or else the default for the length that it hands out. */
    public static RadiusAttribute of(PoolSpec pool) {
        RadiusAttribute named = pool.radiusAttribute();
        return named != null ? named : defaultFor(pool.cidr().family(), pool.unitLength());
    }

    /** The attribute of a pool that names none: a /64 is a link prefix, and every other IPv6 prefix is delegated. */
    public static RadiusAttribute defaultFor(Family family, int length) {
        if (family == Family.IPV4) {
            return FRAMED_IP_ADDRESS;
        }
        if (length == family.bits()) {
            return FRAMED_IPV6_ADDRESS;
        }
        return length == LINK_PREFIX_LENGTH ? FRAMED_IPV6_PREFIX : DELEGATED_IPV6_PREFIX;
    }

    /** Parses the dictionary spelling, ignoring case as RADIUS servers do. */
    public static Parsed<RadiusAttribute> parse(String text) {
        for (RadiusAttribute attribute : values()) {
            if (attribute.text.equalsIgnoreCase(text)) {
                return Parsed.ok(attribute);
            }
        }
        String known = Arrays.stream(values()).map(RadiusAttribute::text).collect(Collectors.joining(", "));
        return Parsed.bad("%s is not one of %s", Quoted.of(text), known);
    }

    /** Returns the reason why this attribute cannot carry units of the given family and length, or null if it can. */
    @Nullable
    String mismatch(Family family, int length) {
        if ((this == FRAMED_IP_ADDRESS) != (family == Family.IPV4)) {
            return text + " cannot be used with an " + (family == Family.IPV4 ? "IPv4" : "IPv6") + " pool";
        }
        if (this == FRAMED_IPV6_ADDRESS && length != family.bits()) {
            return text + " carries a single address, but the pool allocates /" + length + " prefixes";
        }
        if (this == DELEGATED_IPV6_PREFIX && length == family.bits()) {
            return text + " carries a prefix, but the pool allocates single addresses";
        }
        return null;
    }
}
