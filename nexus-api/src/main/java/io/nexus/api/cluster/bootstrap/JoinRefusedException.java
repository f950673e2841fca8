package io.nexus.api.cluster.bootstrap;

/** The cluster does not take this node in; asking again would not help. */
public final class JoinRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    JoinRefusedException(String message) {
        super(message);
    }
}
