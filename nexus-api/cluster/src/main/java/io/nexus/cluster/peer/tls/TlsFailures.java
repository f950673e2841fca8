package io.nexus.cluster.peer.tls;

import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.nexus.cluster.tls.HandshakeFailures;
import java.security.cert.CertificateException;
import java.util.Optional;

/** Recognizes the failures of calls to other nodes that last until an operator changes a certificate or a setting. */
public final class TlsFailures {
    private static final String HANDSHAKE_FAILED = "the TLS handshake failed: ";
    private static final int CAUSES_MAX = 16;

    /** gRPC quotes the first bytes that are not HTTP/2. These start a TLS alert record. */
    private static final String ALERT_INSTEAD_OF_HTTP2 = "first 5 bytes: 1503";

    private TlsFailures() {}

    /** Describes a rejected handshake. Returns empty for any other failure, including a handshake timeout. */
    public static Optional<String> describe(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof CertificateException) {
                return Optional.of(HANDSHAKE_FAILED + message);
            }
            if (cause instanceof NotSslRecordException) {
                return Optional.of(HANDSHAKE_FAILED + "the other node does not use TLS");
            }
            if (message.contains(ALERT_INSTEAD_OF_HTTP2)) {
                return Optional.of(HANDSHAKE_FAILED + "the other node requires TLS, but this node dials plaintext;"
                        + " set security.tls_cert, and security.peer_tls to dial or require");
            }
            if (HandshakeFailures.isCertificateAlert(cause)) {
                return Optional.of(HANDSHAKE_FAILED + "the other node rejects this node's certificate, which is"
                        + " expired, revoked or from a CA that it does not trust");
            }
        }
        return Optional.empty();
    }

    /** Returns whether a failure text comes from {@link #describe} or from a refusal by {@link GuardedCall}. */
    public static boolean isTlsFailure(String text) {
        return text.startsWith(HANDSHAKE_FAILED) || text.startsWith(GuardedCall.REFUSED);
    }
}
