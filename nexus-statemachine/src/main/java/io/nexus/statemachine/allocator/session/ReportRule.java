package io.nexus.statemachine.allocator.session;

/** Why the session of a packet is, or is not, on the line of a lease. {@link ReportMatcher#match} chooses the rule. */
public enum ReportRule {
    /** After lost writes, a session at a BNG on the API has the lease, and its MAC address differs from the packet's. */
    OTHER_LINE_AFTER_LOSS(false),
    /** An imported lease fits the packet's user name, device or BNG. */
    IMPORTED_SAME_LINE(true),
    /** An imported lease does not fit. */
    IMPORTED_OTHER_LINE(false),
    /** The Class attribute has the number of one of the lease's logins. */
    SAME_CLASS(true),
    /** The packet has neither the address nor the holder's user name. */
    OTHER_NAME(false),
    /** The lease lists this Acct-Session-Id at this BNG, and the line does not contradict that. */
    SAME_SESSION_ID(true),
    /** The packet names another address of this kind. */
    OTHER_ADDRESS(false),
    /** The lease lists the session's parent, child or bundle. */
    RELATED_SESSION(true),
    /** The circuit ids differ. */
    OTHER_CIRCUIT(false),
    /** Another stable attribute differs, such as the MAC address. */
    OTHER_LINE(false),
    /** The packet has matched this line's lease in another pool. */
    LINE_OF_OTHER_LEASE(true),
    /** At the same BNG, an attribute of the line agrees, and the packet is not another user's. */
    SAME_LINE(true),
    /** At the same BNG, one side shows no line, and this is the name's only lease. */
    ONLY_LEASE(true),
    /** At the same BNG, the packet has the address, and the holder's name or a rewritten form of it. */
    SAME_NAME(true),
    /** At the same BNG, the packet has the address, and its session began after a login that showed nothing. */
    ANONYMOUS_LOGIN(true),
    /** Another BNG sends accounting for the address and the name, with the same device or session id, or while the lease lists no session. */
    STANDBY_TAKEOVER(true),
    /** Nothing ties the session to the line. */
    NO_PROOF(false);

    private final boolean matches;

    ReportRule(boolean matches) {
        this.matches = matches;
    }

    public boolean matches() {
        return matches;
    }
}
