package io.nexus.server.access;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parts of a gRPC call or HTTP request that can identify its sender. */
public interface ClientRequest {
    /** The headers by which a proxy says that it sends the request for somebody else, in lower case. */
    List<String> FORWARDING_HEADERS = List.of("forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-real-ip");

    /** Returns the first value of a header or metadata entry, or null. */
    @Nullable
    String header(CredentialHeader header);

    /** Returns the chain that the TLS handshake verified, starting with the client's certificate; null if none. */
    X509Certificate @Nullable [] certificates();

    /** Returns the address of the connection's other end. Forwarding headers are never trusted. */
    InetAddress source();

    /** Returns the Host header or the gRPC authority, or null. */
    @Nullable
    String authority();

    /** Returns whether the request has one of the {@link #FORWARDING_HEADERS}, so that its sender may be anywhere. */
    boolean isForwarded();
}
