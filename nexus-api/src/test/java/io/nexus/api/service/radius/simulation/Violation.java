package io.nexus.api.service.radius.simulation;

/** A broken invariant, with the packets that led to it. */
record Violation(Kind kind, String description) {
    enum Kind {
        ADDRESS_ON_TWO_LINES,
        LEASE_ENDED_IN_USE,
        REDIAL_LOST_ADDRESS,
        REJECT_KEPT_LEASE,
        STOP_KEPT_LEASE,
        REBOOT_KEPT_LEASE,
        ABANDONED_LEASE_KEPT,
        LEASE_NEVER_ENDED,
        VALID_LOGIN_REFUSED,
        POLICY_IGNORED,
        RUNNING_SESSION_UNANSWERED,
        LOCKED_OUT_AFTER_RESTART,
        POOL_DID_NOT_RESUME,
        HISTORY_WRONG,
        NEEDLESS_WARNING,
        UNEXPECTED_ANSWER
    }
}
