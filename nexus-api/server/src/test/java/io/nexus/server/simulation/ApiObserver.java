package io.nexus.server.simulation;

/** Hears of the changes to the session tables of the BNGs on the API, and of lost writes. */
interface ApiObserver {
    /** A BNG asks for an offer or an allocation. */
    default void dialled(ApiSubscriber subscriber, ApiBng bng) {}

    default void began(ApiSession session) {}

    /** The session has stored the reply to a renewal or reclaim. */
    default void renewed(ApiSession session) {}

    /** Nexus has told the BNG to end the session, which is still in its table. */
    default void refused(ApiSession session, ApiReply reply) {}

    default void ended(ApiSession session) {}

    /** A standby with its own id has taken the session over from the failed BNG. */
    default void tookOver(ApiSession session, ApiBng failed) {}

    /** The BNG's process has started again, and may call Nexus from now on. */
    default void restarted(ApiBng bng) {}

    /** The BNG sends a table that lacks running sessions, with the token of the call that it began at this time. */
    default void readWrongly(ApiBng bng, long calledMillis) {}

    /** The writes that follow will be lost. */
    default void backedUp() {}

    /** The outage begins that ends with a restore or a forced recovery. */
    default void clusterFailed() {}

    /** A restore or a forced recovery begins. */
    default void writesLost() {}

    /** A restore has returned the pools, groups and ISPs to the state of the backup. */
    default void catalogueRestored() {}

    /** The operator is about to create a pool that the restore has lost. No client names it yet. */
    default void createdAgain(String pool) {}

    /** The operator lets clients use a new pool, and has told it to learn if {@code learns} is true. */
    default void admitted(String pool, boolean learns) {}

    /** The restore or recovery is complete. */
    default void repaired() {}

    /** The operator resumes the learning pools. */
    default void waitEnded() {}
}
