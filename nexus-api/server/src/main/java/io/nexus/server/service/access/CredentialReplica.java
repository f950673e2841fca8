package io.nexus.server.service.access;

/** The local credentials, together with how far this node can trust them. Thread-safe; never blocks. */
public interface CredentialReplica extends CredentialSource {
    /**
     * The progress of the <em>catch-up</em>, which is complete once the replica has every change that was acknowledged
     * before this node started.
     */
    enum State {
        /** The node is waiting for the catch-up, and admits no credential. */
        CATCHING_UP,
        /** The catch-up has failed so far, and the node has no usable replica from an earlier run. */
        EMPTY,
        /** The catch-up has failed so far, and the node falls back on the replica from its last run. */
        OUTDATED,
        /** The catch-up is complete. This state is final. */
        CAUGHT_UP
    }

    /** Returns the state. It holds only for the lists that {@link #credentials} returns afterwards. */
    State state();

    /** Returns whether the replica has heard from the meta group's leader in the last few seconds. */
    boolean isRecent();
}
