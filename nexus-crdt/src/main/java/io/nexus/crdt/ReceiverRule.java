package io.nexus.crdt;

/**
 * The safety rules of {@link StreamReceiver}. Tests disable them one at a time to verify that the simulation detects
 * each resulting bug.
 */
enum ReceiverRule {
    GAP_CHECK,
    BRANCH_CHECK,
    /** A newer incarnation is followed only from its fork point. */
    FORK_POINT,
    /** Rows are never taken from a replica that is behind. */
    NEVER_BEHIND,
    /** Events from an earlier transfer are dropped. */
    ONE_SNAPSHOT
}
