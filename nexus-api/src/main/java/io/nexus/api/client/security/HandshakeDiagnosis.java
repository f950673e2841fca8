package io.nexus.api.client.security;

import io.grpc.Status;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a connection failed before it could carry a call. Netty, BoringSSL and the JDK report most causes only as
 * text, so the diagnosis affects messages and never the decision to retry.
 */
public final class HandshakeDiagnosis {
    private final List<Throwable> causes = new ArrayList<>();
    private final String text;

    public HandshakeDiagnosis(Status status) {
        StringBuilder all = new StringBuilder(String.valueOf(status.getDescription()));
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            causes.add(cause);
            all.append(' ').append(cause);
        }
        this.text = all.toString().toLowerCase(Locale.ROOT);
    }

    /** Returns the explanation for a client without TLS, or null if no handshake began. */
    @Nullable
    String forPlaintext(String node) {
        if (isHttpResponse()) {
            return node + " is an HTTP port. " + HandshakeException.WRONG_PORT_ADVICE;
        }
        return wasClosed() || mentions("first received frame was not settings", "http2 exception")
                ? node + " ended the plaintext connection without a gRPC response. If the node requires TLS, enable TLS"
                        + " with the cluster's CA certificate. Otherwise check that this is its gRPC address, not its HTTP address."
                : null;
    }

    /**
     * Returns the explanation for a client with TLS, or null if no handshake began.
     *
     * @param mayHaveCertificate false if the client is known to have no certificate
     */
    @Nullable
    String forTls(String node, boolean mayHaveCertificate) {
        if (has(RevokedCertificateException.class)) {
            return "The certificate of " + node + " is revoked (" + rootMessage() + "). "
                    + HandshakeException.REVOKED_ADVICE;
        }
        if (has(CertificateExpiredException.class)) {
            return "The certificate of " + node + " has expired (" + rootMessage()
                    + "). Renew it, or correct this machine's clock.";
        }
        if (has(CertificateNotYetValidException.class)) {
            return "The certificate of " + node + " is not valid yet (" + rootMessage()
                    + "). Correct this machine's clock, or the issuer's.";
        }
        if (has(CertPathBuilderException.class) || has(CertPathValidatorException.class)) {
            return "The certificate of " + node + " is not signed by a CA that this client trusts. Use the cluster's"
                    + " CA certificate, and check that the node sends its intermediate certificates.";
        }
        if (mentions("no subject alternative", "no name matching")) {
            return "The certificate of " + node + " is not valid for that host. Connect to a name or address that the"
                    + " certificate lists, or issue one that lists this host.";
        }
        if (mentions("notsslrecordexception", "wrong_version_number")) {
            return node + " does not use TLS. Connect without TLS and credentials, or enable TLS on the node.";
        }
        // BoringSSL sends internal_error when a trust manager rejects a chain.
        if (mentions("certificate_required", "certificate_expired", "certificate_unknown", "certificate_revoked")
                || mentions(
                        "bad_certificate",
                        "unknown_ca",
                        "unsupported_certificate",
                        "alert_internal_error",
                        "alert: internal_error")) {
            return mayHaveCertificate
                    ? node
                            + " rejected the client certificate. Check that this is the node's gRPC port, not its peer or Raft port."
                            + " Use a certificate that has not expired or been revoked, from a CA"
                            + " that the node trusts for clients. The node's log has the exact cause."
                    : node + " requires a client certificate, and this client has none. "
                            + HandshakeException.PEER_PORT_ADVICE;
        }
        if (isHttpResponse() || mentions("failed alpn negotiation", "no_application_protocol")) {
            return node + " speaks TLS but not gRPC, as an HTTPS port does. " + HandshakeException.WRONG_PORT_ADVICE;
        }
        if (has(SSLException.class)) {
            return "The TLS handshake with " + node + " failed (" + rootMessage() + "). Check that this is the node's"
                    + " gRPC address, and that the node accepts the client certificate, if there is one.";
        }
        return wasClosed()
                ? node + " closed the connection during the TLS handshake. Check that the node uses TLS, and that it"
                        + " accepts the client certificate, if there is one."
                : null;
    }

    /** Netty reports the first bytes of an unexpected response in hex. These spell {@code HTTP/}. */
    public boolean isHttpResponse() {
        return mentions("first 5 bytes: 485454502f");
    }

    private boolean wasClosed() {
        return mentions(
                "network closed", "connection reset", "broken pipe", "connection closed", "closedchannelexception");
    }

    private boolean mentions(String... phrases) {
        return Stream.of(phrases).anyMatch(text::contains);
    }

    private boolean has(Class<? extends Throwable> type) {
        return causes.stream().anyMatch(type::isInstance);
    }

    private String rootMessage() {
        return String.valueOf(causes.get(causes.size() - 1).getMessage());
    }
}
