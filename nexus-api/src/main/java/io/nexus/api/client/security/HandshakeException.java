package io.nexus.api.client.security;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A node accepted the TCP connection, but the TLS or HTTP/2 handshake failed. The message names cause and remedy. */
public final class HandshakeException extends IOException {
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
