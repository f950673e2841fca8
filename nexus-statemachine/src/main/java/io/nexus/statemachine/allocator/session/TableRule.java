package io.nexus.statemachine.allocator.session;

/**
 * What a BNG's session table means for one session that it lists. {@code ListedSession} tries the rules in this order. The
 * table's <em>token</em> marks a time before the BNG read its sessions, so whatever happened after it may be newer than the table.
 */
public enum TableRule {
    /**
     * The page only answers a question, and the BNG has no claim. None is added, because an older table that is still
     * under way would end it.
     */
    ANSWER_WITHOUT_CLAIM,
    /** The BNG was granted the address after it got the token, so the claim is newer than the table and stays as it is. */
    GRANTED_AFTER_TOKEN,
    /** The session has been displaced, or an operator has ended it. It keeps its claim until the BNG has ended it too. */
    HAS_TO_END,
    /**
     * The subscriber has the lease, and the BNG already has this session's claim. If that claim is the active one,
     * earlier sessions at other BNGs have to end.
     */
    AGREED,
    /** The BNG has released the address since it got the token, so the listed session has ended and nothing changes. */
    RELEASED_AFTER_TOKEN,
    /** The address has changed since the token, but the session has a claim without a deadline, which stays as it is. */
    CHANGED_WITH_CLAIM,
    /**
     * The address has changed since the token, so the session may have ended. A claim protects it, and the BNG is
     * asked again.
     */
    CHANGED_AFTER_TOKEN,
    /**
     * After lost writes, a RADIUS session of the same user name has the lease, but another MAC address. Two lines thus use the
     * address, which is a conflict. The BNG has to end the listed session.
     */
    OTHER_LINE_AFTER_LOSS,
    /**
     * The subscriber has, or may have, a newer session at another BNG. The listed session gets a contested claim, and
     * no lease.
     */
    EARLIER_SESSION,
    /** The subscriber's lease passes to this BNG, for example because it is a standby that lists the lease's generation. */
    TAKES_LEASE,
    /**
     * The pool cannot give this address to anybody, so the session gets no lease. If the BNG has the claim of an earlier
     * session that had to end, the listed session replaces it, unless somebody else uses the address.
     */
    EXCLUDED_ADDRESS,
    /**
     * After lost writes, the subscriber's own RADIUS session has the lease as if it were a second line. It has
     * the same MAC address or, if one side has none, it logged in before the restore or recovery. The listed session gets a
     * contested claim, and may go on.
     */
    SECOND_LINE_AFTER_LOSS,
    /**
     * Another subscriber has a verified lease of the address, or the address is in a strict quarantine or a wider
     * prefix. The BNG has to end the session.
     */
    CONFLICT,
    /**
     * The subscriber has a verified lease of another address in this pool. Only a contested claim protects the listed
     * address.
     */
    LEASE_ELSEWHERE,
    /**
     * The pool has used up its generations, so that a free address cannot even get a claim. At feature level 4, the rule also
     * applies to an address that is reserved for somebody else, which only a contested claim then protects.
     */
    UNAVAILABLE,
    /**
     * The address is reserved for somebody else. The session gets its lease as under {@code NEW_LEASE}, because it already uses the
     * address. The reservation stays, and its client gets another address until that lease has ended.
     */
    RESERVED_ADDRESS,
    /**
     * The address becomes the subscriber's lease. That ends an offer of the address, and any restored lease in the way
     * that nobody has verified. Another subscriber's claims stay, so a later table with that subscriber's session
     * finds a conflict.
     */
    NEW_LEASE
}
