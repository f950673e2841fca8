package io.nexus.statemachine.allocator.session;

/**
 * What a BNG's renewal with {@code in_use} gets. {@code ClaimReclaims} tries the first four rules in this order if the subscriber has
 * the lease, and otherwise the next six. If lost writes may have had the lease, no evidence is needed: {@code ReclaimHandler}
 * then decides by one of the same rules, or by one of the last two.
 */
public enum ReclaimRule {
    /** Lost writes have moved the subscriber to this BNG, which becomes the owner of the restored lease. */
    MOVE_WAS_LOST,
    /** Refused: the renewal states no generation, and the BNG's own claim shows that a newer session has the lease. */
    DISPLACED_SESSION,
    /**
     * Refused: neither a claim nor the lease has the renewal's generation. After lost writes, the lease's generation
     * counts only at the lease's BNG.
     */
    UNKNOWN_SESSION,
    /** The session has the lease, or a standby has taken the session over, so this is an ordinary renewal. */
    RENEWAL,
    /** Refused: neither a claim nor the history shows that this session had the address and lost it without proof. */
    NO_EVIDENCE,
    /**
     * Refused: another subscriber has the address, or a live claim on it. The caller's claim keeps a third one out
     * while its session ends.
     */
    CONFLICT,
    /** Refused: the subscriber has a newer session, or an operator has released or disconnected this one. */
    SESSION_HAS_TO_END,
    /**
     * Refused: the subscriber has another address in the pool, this one is in a strict quarantine or a wider prefix,
     * or the pool has used up its generations.
     */
    UNAVAILABLE,
    /**
     * The address is reserved for somebody else. The session gets its lease as under one of the next two rules, because it
     * already uses the address. The reservation stays, and its client gets another address until that lease has ended.
     */
    RESERVED_ADDRESS,
    /** The session gets its lease back, with a new generation. */
    RESUMED,
    /**
     * Lost writes may have had the session's lease, so it gets one without further evidence. That ends a restored
     * lease in the way that nobody has verified.
     */
    LOST_LEASE,
    /**
     * Refused: after lost writes, a RADIUS session of the same user name has the lease, but another MAC address. Two lines thus
     * use the address, which is a conflict. This rule precedes all others.
     */
    OTHER_LINE_AFTER_LOSS
}
