package io.nexus.api.client.security;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A node accepted the TCP connection, but the TLS or HTTP/2 handshake failed. The message names cause and remedy. */
public final class HandshakeException extends IOException {
    /** Ends the message if the address is an HTTP port, which no TLS setting can correct. */
    public static final String WRONG_PORT_ADVICE = "Use the node's gRPC address, whose port is 9000 by default.";

    /** Ends the message if the server required a certificate from a client that has none, as only a node's peer port does. */
    public static final String PEER_PORT_ADVICE =
            "This is probably the node's peer or Raft port. Use its gRPC address, whose port is 9000 by default.";

    /** Ends the message if the node's certificate is revoked, which no setting of the client should override. */
    public static final String REVOKED_ADVICE = "Use another node, or give this node a new certificate.";

    HandshakeException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns true if the failure or one of its causes is a failed handshake. */
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof HandshakeException) {
                return true;
            }
        }
        return false;
    }
}
