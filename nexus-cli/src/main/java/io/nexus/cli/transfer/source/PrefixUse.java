package io.nexus.cli.transfer.source;

/** How the other system gives an IPv6 prefix to a subscriber. The length does not tell, because a /64 can serve both uses. */
public enum PrefixUse {
    UNSTATED,
    /** The prefix of the subscriber's link, as in Framed-IPv6-Prefix (RFC 3162). */
    FRAMED,
    /** A prefix for the subscriber's own networks, as in Delegated-IPv6-Prefix (RFC 4818) or IA_PD (RFC 8415). */
    DELEGATED
}
