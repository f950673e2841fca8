package io.nexus.server.service.read;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.crdt.Token;

/** The leader has not reached the write that a token names. If this cluster has issued the token, that write was lost. */
public final class UnreachedTokenException extends ProblemException {
    private final transient Token token;

    UnreachedTokenException(Problem problem, Token token) {
        super(problem);
        this.token = token;
    }

    public Token token() {
        return token;
    }
}
