package io.nexus.statemachine.allocator.session;

/**
 * What a new session means for the claims on a lease that its subscriber already has. {@code ClaimGrants} chooses among the first three
 * rules for a session on the API, and {@code LeaseClaims} among the rest for one on RADIUS.
 */
public enum GrantRule {
    /** The BNG already has the subscriber's newest session. The generation stays, and the grant counts as a repeat. */
    REDIAL,
    /**
     * Another BNG has a session of the subscriber. The lease gets a new generation, and that session's claim is
     * displaced or contested.
     */
    MOVE,
    /** No other BNG has a session that could go on, as after an offer or for a provisioned lease. The generation stays. */
    ONLY_SESSION,
    /**
     * A BNG on the API was granted the lease after the last login, or that login was a repeated one. The claims of
     * other BNGs keep their state.
     */
    RADIUS_LOGIN_IS_EARLIER,
    /**
     * A login is the subscriber's newest session, and no packet has shown yet that it is up. The claims of other BNGs are displaced or
     * contested.
     */
    RADIUS_LOGIN,
    /**
     * The newest session is such a login's, and has sent accounting. The sessions with contested claims have to end too. A packet does not
     * count if its session id has had a Stop in the last ten minutes, because it may be a late copy. Nor does it count unless its session
     * is known to have begun after the other BNG was granted the lease or, if that grant is lost, first listed its session.
     */
    RADIUS_START
}
