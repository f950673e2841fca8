package io.nexus.cluster.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files and modes of a node that uses TLS.
 *
 * @param node the certificate for the peer and Raft ports
 * @param ca the certificate authorities that sign node certificates
 * @param api the certificate for the gRPC and HTTP ports
 * @param clientCa the certificate authorities that sign client certificates
 * @param crl certificate revocation lists; null for none
 */
public record TlsSettings(
        KeyFiles node,
        Path ca,
        KeyFiles api,
        Path clientCa,
        @Nullable Path crl,
        PeerMode peerMode,
        ClientMode clientMode) {

    /** A certificate, followed by any intermediates, and its private key. */
    public record KeyFiles(Path certificate, Path key) {}

    /** The use of TLS between nodes. A running cluster goes through the modes in order, one rolling restart each. */
    public enum PeerMode {
        /** The node accepts TLS and plaintext, and dials plaintext. */
        ACCEPT,
        /** The node accepts TLS and plaintext, and dials TLS. */
        DIAL,
        /** The node accepts and dials only mutual TLS. */
        REQUIRE
    }

    /** The use of TLS on the gRPC and HTTP ports. */
    public enum ClientMode {
        /** Each port accepts both TLS and plaintext. */
        OPTIONAL,
        REQUIRE
    }
}
