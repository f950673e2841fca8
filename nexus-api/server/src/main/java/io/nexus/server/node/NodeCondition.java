package io.nexus.server.node;

import java.util.List;

/**
 * A node's readiness, as a process supervisor needs it.
 *
 * @param reasons the reasons why the node is not ready, as {@code /ready} reports them
 */
public record NodeCondition(Phase phase, List<String> reasons) {
    /** Tells whether a node that is not ready can become ready without help. */
    public enum Phase {
        /** The node is opening its stores, and its ports do not serve yet. */
        OPENING,
        /** The node has no cluster yet, or cannot reach a quorum of some Raft group. */
        WAITING_FOR_PEERS,
        /** The node is starting its Raft groups, or reaches a quorum of each but is not ready yet. */
        CATCHING_UP,
        READY
    }
}
