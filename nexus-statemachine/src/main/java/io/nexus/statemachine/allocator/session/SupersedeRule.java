package io.nexus.statemachine.allocator.session;

/**
 * Whether a packet replaces another line's lease of its address, because lost writes have given the address to the packet's session.
 * {@code ForgottenSessions} tries the rules in this order. With any but the last, the lease stays.
 */
public enum SupersedeRule {
    /** The pool has lost no writes, or a renewal or packet has shown the lease since. */
    VERIFIED_LEASE,
    /** The lease is permanent, reserved by an operator, or of a kind that no login creates. */
    FIXED_LEASE,
    /** A third line already sends accounting for the address. */
    THIRD_LINE,
    /** The packet has no Class, and may be that of a service of the holder's running session. */
    MAY_BE_SERVICE,
    /** The packet is a Stop, or is too old to show that the session uses the address. */
    SHOWS_NO_USE,
    /** The lease ends, and the packet's session gets the address. */
    SUPERSEDED
}
