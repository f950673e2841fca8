package io.nexus.crdt;

/** The rules of {@link StreamReceiver} that tests switch off one by one, to see that the simulation notices. */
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
