package io.nexus.api.transport.radius.simulation;

/** A broken invariant, with the packets that led to it. */
record Violation(Kind kind, String description) {
    enum Kind {
        ADDRESS_ON_TWO_LINES,
        LEASE_ENDED_IN_USE,
        REDIAL_LOST_ADDRESS,
        REJECT_KEPT_LEASE,
        STOP_KEPT_LEASE,
        REBOOT_KEPT_LEASE,
        LEASE_NEVER_ENDED,
        POLICY_IGNORED,
        UNEXPECTED_ANSWER
    }
}
