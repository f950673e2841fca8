package io.nexus.server.simulation;

/** How an {@link ApiBng} keeps the addresses of its sessions. */
interface LeaseKeeper {
    /** The session has just got its address. */
    void keep(ApiSession session);

    /** The BNG has taken the session over or read it from its saved table, or an outage has ended. */
    void verify(ApiSession session);

    /** The BNG has started, or has taken over from another. */
    default void start() {}
}
