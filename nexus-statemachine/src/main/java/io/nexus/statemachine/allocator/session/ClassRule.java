package io.nexus.statemachine.allocator.session;

/**
 * Whether a packet shows the use of an address that only its Class attribute names. The question arises after lost writes, which may
 * have had the session's lease. {@code ForgottenSessions} tries the rules in this order.
 */
public enum ClassRule {
    /** The Stop is that of a session which the address's lease lists as another line's. */
    STOP_OF_FOREIGN_SESSION(true),
    /** Any other Stop shows no use. */
    OTHER_STOP(false),
    /**
     * The pool knows the session, or the packet is no Interim-Update of a session from before the repair, or it was
     * sent before the repair.
     */
    NOT_FORGOTTEN(false),
    /** The address has no lease, and lost writes cannot have replaced its row. */
    VERIFIED_AS_FREE(false),
    /**
     * The session is a link, which may use its bundle's lease instead. It counts only against a restored lease that
     * precedes its login.
     */
    MAY_USE_BUNDLE(false),
    /** Lost writes had the session's lease of this address. */
    FORGOTTEN_LEASE(true);

    private final boolean showsUse;

    ClassRule(boolean showsUse) {
        this.showsUse = showsUse;
    }

    public boolean showsUse() {
        return showsUse;
    }
}
