package io.nexus.statemachine.allocator.session;

/** What a pool does with a login. {@link LoginRules} tries the rules in this order. */
public enum LoginRule {
    /** The login keeps the lease of its line. */
    REDIAL,
    /** Refused: another line of the user name is online, and the policy allows one. */
    ONE_LINE_POLICY,
    /** The node must try another identity, because this one's lease does not fit, or the line has a lease under another. */
    WRONG_IDENTITY,
    /** The login takes a lease that no session uses. */
    UNUSED_LEASE,
    /** Refused: the login had to read too many lines of the user name. */
    TOO_MANY_LINES,
    /** The line's address is disputed, or is not the requested one, so the line asks for another. */
    CHANGED_ADDRESS,
    /** The user name has a lease that this login cannot have, so it asks for a further one. */
    FURTHER_LEASE,
    /** The user name asks for its first lease in the pool. */
    FIRST_LEASE
}
