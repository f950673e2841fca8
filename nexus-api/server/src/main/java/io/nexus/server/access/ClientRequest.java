package io.nexus.server.access;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** The parts of a gRPC call or HTTP request that can identify its sender. */
public interface ClientRequest {
    /** Returns the first value of a header or metadata entry, or null. */
    @Nullable
    String header(CredentialHeader header);

    /** Returns the chain that the TLS handshake verified, starting with the client's certificate; null if none. */
    X509Certificate @Nullable [] certificates();

    /** Returns the address of the connection's other end. Forwarding headers are never trusted. */
    InetAddress source();
}
