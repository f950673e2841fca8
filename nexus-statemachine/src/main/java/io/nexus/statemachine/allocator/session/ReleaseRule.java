package io.nexus.statemachine.allocator.session;

/**
 * What the release of a BNG on the API means for one claim, or for a lease on which that BNG has none. {@code BngRelease} tries the
 * rules in this order, and {@code ReleasesWithoutId} the last five. A grant is a <em>repeat</em> if an earlier session at that BNG may have had the same generation.
 */
public enum ReleaseRule {
    /** The BNG has no claim, and somebody other than a BNG, such as billing, has created the lease. */
    PROVISIONED(Effect.NONE),
    /** The claim is another BNG's or another subscriber's, or the lease without a claim is at another BNG. */
    OTHER_BNG(Effect.NONE),
    /** The release states a generation that is not this session's. */
    OTHER_GENERATION(Effect.NONE),
    /** The lease has no claim of the BNG, for example because the BNG has allocated without its id. */
    UNCLAIMED_LEASE(Effect.PROOF),
    /**
     * The claim was granted after the release's token, or without a token after the release's first attempt. For a BNG
     * that renews, this applies only to a repeat, or if the release states no generation.
     */
    SENT_BEFORE_GRANT(Effect.NONE),
    /**
     * The BNG renews, the pool has lost writes, and the token is older than the grant or is not one of the present log.
     */
    TOKEN_PRECEDES_GRANT(Effect.NONE),
    /**
     * The BNG renews, and the release may be the late one of a session from before a restore or recovery. Either it was
     * first sent no later than ten minutes after that repair, or it follows one of the first new grants within ten minutes.
     */
    MAY_END_LOST_SESSION(Effect.DOUBT_UNTIL_DEADLINE),
    /**
     * The BNG renews, and the release names a pool group but no address. Its token is not that of the lease's latest grant or
     * renewal, so it may mean a lease with the same generation in another pool.
     */
    TOKEN_OF_OTHER_LEASE(Effect.DOUBT_UNTIL_DEADLINE),
    /**
     * The BNG synchronizes, and its claim comes from a table, an import or a restore, so no token can be compared with
     * it.
     */
    NO_LOG_POSITION(Effect.DOUBT),
    /** The BNG synchronizes, and has first sent the release before a restore or recovery, or within ten minutes after it. */
    TOKEN_MAY_BE_LOST(Effect.DOUBT),
    /**
     * The BNG synchronizes, and the grant was a repeat. The BNG may release an unused grant while its earlier session
     * goes on.
     */
    REPEATED_GRANT(Effect.DOUBT),
    /** The BNG synchronizes, and also has an offer of the address, which the release may mean. */
    OPEN_OFFER(Effect.DOUBT),
    /**
     * The BNG synchronizes, the release names no address, and its token is later than the grant. It may mean a lease in another
     * pool of a group, where the same generation can occur.
     */
    TOKEN_OF_OTHER_GRANT(Effect.DOUBT),
    /** The BNG synchronizes, and the release has neither a token nor a generation that belongs to this pool. */
    NAMES_NO_GRANT(Effect.DOUBT),
    /**
     * The BNG renews, and has first sent the release before a restore or recovery ended, so a lost grant may have
     * followed it.
     */
    SENT_BEFORE_REPAIR(Effect.DOUBT),
    /**
     * The BNG renews, and the release has no usable token and came within ten minutes of a repeat. It may be the
     * earlier session's, delayed in the network.
     */
    SOON_AFTER_REPEAT(Effect.DOUBT),
    /** The release can only be that of the claim's session. */
    PROVEN(Effect.PROOF),
    /** The release has no gateway id, and no credential with the role `bng`. Below feature level 5, the role does not count. */
    NO_ID_FROM_OPERATOR(Effect.ORDER),
    /**
     * The release has the role `bng` but no gateway id, and Nexus cannot take it for that of one BNG. The lease has several
     * claims, is provisioned, has a RADIUS session or was granted after the release was sent; or the pool has lost writes; or
     * the lease is permanent and the release is no proof.
     */
    NO_ID_UNATTRIBUTED(Effect.ORDER),
    /**
     * The release has the role `bng` but no gateway id, and its credential is not that of the claim's BNG. That BNG has not used
     * the pool with this scope, or its own credential is bound to its gateway id.
     */
    NO_ID_FROM_OTHER_KEY(Effect.ORDER),
    /**
     * The release has the role `bng` but no gateway id, and would be proof with the id of the only claim. It states a generation,
     * no other BNG has had a claim on the lease, and no earlier session of the subscriber may use it.
     */
    NO_ID_PROVEN(Effect.PROOF),
    /**
     * Any other release with the role `bng` and without a gateway id. It may come from a BNG that the subscriber has left. The
     * session cannot reclaim the lease.
     */
    NO_ID_PROBABLE(Effect.DOUBT);

    /** What a rule does to the claim. */
    public enum Effect {
        NONE,
        /** The claim stays with the end UNPROVEN_RELEASE. If its BNG synchronizes, Nexus asks that BNG. */
        DOUBT,
        /** The claim stays live, so that not even a full pool reuses the address before the claim's deadline. */
        DOUBT_UNTIL_DEADLINE,
        /** The session has ended, so the claim is removed. */
        PROOF,
        /** The release counts as an operator's, so the claim stays with the end RELEASED. */
        ORDER
    }

    private final Effect effect;

    ReleaseRule(Effect effect) {
        this.effect = effect;
    }

    public Effect effect() {
        return effect;
    }
}
