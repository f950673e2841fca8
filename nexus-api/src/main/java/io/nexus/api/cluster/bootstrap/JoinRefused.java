package io.nexus.api.cluster.bootstrap;

/** The cluster does not take this node in; asking again would not help. */
public final class JoinRefused extends RuntimeException {
    private static final long serialVersionUID = 1;

    JoinRefused(String message) {
        super(message);
    }
}
