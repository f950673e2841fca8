package io.nexus.cluster.membership.bootstrap;

/** Thrown when the cluster refuses to admit this node and a retry would not help. */
public final class JoinRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    JoinRefusedException(String message) {
        super(message);
    }
}
