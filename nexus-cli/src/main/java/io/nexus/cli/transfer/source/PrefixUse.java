package io.nexus.cli.transfer.source;

import io.nexus.statemachine.model.RadiusAttribute;
import org.jspecify.annotations.Nullable;

/** How the other system gives an IPv6 prefix to a subscriber. The length does not tell, because a /64 can serve both uses. */
public enum PrefixUse {
    UNSTATED,
    /** The prefix of the subscriber's link, as in Framed-IPv6-Prefix (RFC 3162). */
    FRAMED,
    /** A prefix for the subscriber's own networks, as in Delegated-IPv6-Prefix (RFC 4818) or IA_PD (RFC 8415). */
    DELEGATED;

    /** Returns the RADIUS attribute that carries such a prefix, or null if the use is unstated. */
    public @Nullable RadiusAttribute attribute() {
        return switch (this) {
            case UNSTATED -> null;
            case FRAMED -> RadiusAttribute.FRAMED_IPV6_PREFIX;
            case DELEGATED -> RadiusAttribute.DELEGATED_IPV6_PREFIX;
        };
    }

    /**
     * Returns the use that an attribute or column states for its value. A link prefix can be a /128, but a delegation cannot.
     *
     * @param key the name in lower case without punctuation
     */
    public static PrefixUse of(String key, String value) {
        if (value.indexOf(':') < 0) {
            return UNSTATED;
        }
        return switch (key) {
            case "framedipv6prefix", "remoteipv6prefix" -> FRAMED;
            case "delegatedipv6prefix", "delegatedprefix", "ipv6pd", "ip6dp" ->
                value.endsWith("/128") ? UNSTATED : DELEGATED;
            default -> UNSTATED;
        };
    }
}
