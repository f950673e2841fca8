package io.nexus.cluster.raft;

/**
 * The reason why an attempt to submit a command produced no outcome. Only after UNKNOWN may the command still take
 * effect. Responses to forwarded commands carry these names.
 */
public enum SubmitFailure {
    /** This node is not the leader. The command was not appended. */
    NOT_LEADER,
    /** This node leads but cannot serve: it was just elected, is stepping down or is installing. Not appended. */
    NOT_READY,
    /** A queue is full. The command was not appended. */
    OVERLOADED,
    /** The Raft group is stopped, removed or still starting on this node. The command was not appended. */
    CLOSED,
    /** The deadline passed before the command was appended. */
    EXPIRED,
    /** The credential of the command's {@link Author} was revoked or has expired. The command was not appended. */
    CREDENTIAL_ENDED,
    /** The leader's catalogue is too stale to tell whether that credential has ended. Not appended. */
    CREDENTIAL_UNCONFIRMED,
    /**
     * The command may have been appended: leadership was lost or a timeout expired while it was in flight. The caller
     * proposes it again with the same id.
     */
    UNKNOWN
}
