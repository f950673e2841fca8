package io.nexus.statemachine.model;

/**
 * The membership state of a node, as decided by the meta group. It is independent of whether the node is reachable. The
 * codes are part of the durable format.
 * Stored rejections contain the names of the constants, so they never change; the command log fixtures hold them.
 */
public enum MembershipState {
    /** The node was admitted and is replicating the segments. It has no voting replicas yet. */
    JOINING(1),
    /** The node may have voting replicas and lead segments. */
    ACTIVE(2),
    /** The node keeps its voting replicas, but gives up leadership and is assigned nothing new. */
    DRAINING(3),
    /** The node's voting replicas are moving to other nodes. Afterwards it leaves the cluster. */
    LEAVING(4),
    /**
     * An operator declared the node dead. Its voting replicas are replaced without it, and then it leaves the cluster.
     */
    REMOVED(5);

    private final int code;

    MembershipState(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns whether a node in this state keeps its replica assignments. */
    public boolean keepsReplicas() {
        return this == ACTIVE || this == DRAINING;
    }

    /** Returns whether a node in this state is leaving the cluster. */
    public boolean departs() {
        return this == LEAVING || this == REMOVED;
    }

    public static MembershipState ofCode(int code) {
        for (MembershipState standing : values()) {
            if (standing.code == code) {
                return standing;
            }
        }
        throw new IllegalArgumentException("Unknown membership state code " + code);
    }
}
