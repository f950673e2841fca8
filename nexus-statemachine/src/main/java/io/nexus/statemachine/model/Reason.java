package io.nexus.statemachine.model;

/**
 * The reason why a request failed. The names are a public contract, because they appear in errors, metrics and logs.
 * The codes are part of the durable format.
 *
 * <p>{@code io.nexus.cluster.error.StatusTable} maps each reason to a gRPC and an HTTP status, and
 * {@code docs/reference/errors.md} describes it.
 */
public enum Reason {
    // The request is invalid; nothing was changed.
    INVALID_FIELD(1),
    MESSAGE_TOO_LARGE(2),

    // The request conflicts with the current state or a policy.
    NO_SUCH_POOL(10),
    NO_SUCH_ALLOCATION(11),
    POOL_EXHAUSTED(12),
    ADDRESS_TAKEN(13),
    NOT_ALLOCATABLE(14),
    POOL_EXISTS(15),
    POOL_OVERLAPS(16),
    POOL_IN_USE(17),
    POOL_SEALED(18),
    REQUEST_ID_REUSED(19),
    NO_SUCH_RECORD(20),
    VERSION_MISMATCH(21),
    SUBSCRIBER_LIMIT(22),
    ADDRESS_HELD(23),
    ADDRESS_QUARANTINED(24),
    ADDRESS_DECLINED(25),
    ADDRESS_RESERVED(26),
    POOL_DRAINING(27),
    GENERATION_CHANGED(28),
    POOL_CHANGED(29),
    MEMBERSHIP_REFUSED(46),

    // The cluster could not serve the request.
    NO_LEADER(30),
    OVERLOADED(31),
    NODE_STARTING(32),
    OWNER_UNREACHABLE(33),
    STALE_READ(34),
    OUTCOME_UNKNOWN(35),
    WRITE_LOST(36),
    UNIMPLEMENTED(37),
    NODE_STOPPING(38),
    SEGMENT_RECOVERING(44),

    // The request conflicts with another ISP configuration.
    REALM_TAKEN(45),

    // An internal invariant was violated.
    INVARIANT_BROKEN(50),
    // The request needs a higher feature level than the cluster has; nothing was changed.
    UPGRADE_REQUIRED(47),
    // A retry came after the deduplication window. It changed nothing; the outcome of the first attempt is unknown.
    RETRY_EXPIRED(48),

    // The node refused the caller; nothing was changed.
    UNAUTHENTICATED(60),
    PERMISSION_DENIED(61),
    RATE_LIMITED(62),

    // The request conflicts with the stored credentials.
    CREDENTIAL_EXISTS(63),
    CREDENTIAL_REFUSED(64),

    // The cluster is below the lowest feature level at which this version accepts writes; nothing was changed.
    UPGRADE_NOT_FINALIZED(49),

    // The write would stop logins, or let a subscriber get a default gateway; nothing was changed.
    UNSAFE_CHANGE(51);

    private final int code;

    Reason(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    public static Reason ofCode(int code) {
        for (Reason reason : values()) {
            if (reason.code == code) {
                return reason;
            }
        }
        throw new IllegalArgumentException("Unknown reason code " + code);
    }
}
