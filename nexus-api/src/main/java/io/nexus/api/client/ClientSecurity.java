package io.nexus.api.client;

import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.nexus.api.client.node.HostAndPort;
import io.nexus.api.client.security.BearerCredentials;
import io.nexus.api.client.security.FileKeyManager;
import io.nexus.api.client.security.FileTrustManager;
import io.nexus.api.client.security.HandshakeErrorInterceptor;
import io.nexus.api.client.security.TlsCredentials;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings and credentials of a client. Immutable. Pass it to {@link ClientSettings#withSecurity}.
 *
 * <pre>{@code
 * ClientSecurity.tls(Path.of("ca.crt"), Path.of("crl.pem")).withApiKey(key)
 * ClientSecurity.tls(Path.of("ca.crt")).withCertificate(Path.of("bng.crt"), Path.of("bng.key"))
 * }</pre>
 *
 * <p>A method that takes a PEM file reads it at once, and the client reads it again for each new connection. If a file
 * is invalid then, the client logs a warning and uses its last valid content.
 */
public final class ClientSecurity {
    private static final ClientSecurity PLAINTEXT =
            new ClientSecurity("plaintext", InsecureChannelCredentials.create(), null, null, null);

    private final String transport;

    /** Null if the trust manager and the key manager define the transport. */
    private final @Nullable ChannelCredentials channelCredentials;

    /** Null for the system's roots. */
    private final @Nullable TrustManager trustManager;

    private final @Nullable KeyManager keyManager;
    private final @Nullable Supplier<String> apiKey;

    private ClientSecurity(
            String transport,
            @Nullable ChannelCredentials channelCredentials,
            @Nullable TrustManager trustManager,
            @Nullable KeyManager keyManager,
            @Nullable Supplier<String> apiKey) {
        this.transport = transport;
        this.channelCredentials = channelCredentials;
        this.trustManager = trustManager;
        this.keyManager = keyManager;
        this.apiKey = apiKey;
    }

    /** Returns the default: no TLS and no credentials. */
    public static ClientSecurity plaintext() {
        return PLAINTEXT;
    }

    /** Returns TLS that verifies nodes against the JVM's default trust store. */
    public static ClientSecurity tls() {
        return new ClientSecurity("TLS with the system's CA certificates", null, null, null, null);
    }

    /**
     * Returns TLS that verifies nodes against only the CA certificates in a PEM file.
     *
     * @throws IllegalArgumentException if the file is unreadable or has no certificate
     */
    public static ClientSecurity tls(Path caFile) {
        return new ClientSecurity("TLS with the CA " + caFile, null, new FileTrustManager(caFile, null), null, null);
    }

    /**
     * Like {@link #tls(Path)}, but also refuses a node whose certificate is in a certificate revocation list (CRL). An
     * outdated CRL still applies. A new CRL does not close the connections that are already open.
     *
     * @param crlFile one or more CRLs in PEM, such as the {@code crl.pem} that {@code nexus cert revoke} writes
     * @throws IllegalArgumentException if a file is unreadable or invalid
     */
    public static ClientSecurity tls(Path caFile, Path crlFile) {
        return new ClientSecurity(
                "TLS with the CA " + caFile + " and the CRL " + crlFile,
                null,
                new FileTrustManager(caFile, Objects.requireNonNull(crlFile)),
                null,
                null);
    }

    /** Returns a transport that the application has configured. An API key can still be added. */
    public static ClientSecurity of(ChannelCredentials credentials) {
        return credentials instanceof InsecureChannelCredentials
                ? PLAINTEXT
                : new ClientSecurity(
                        "custom channel credentials", Objects.requireNonNull(credentials), null, null, null);
    }

    /**
     * Returns a copy that presents a client certificate.
     *
     * @param certificateFile the certificate in PEM, followed by any intermediates
     * @param keyFile its unencrypted RSA or EC key in PEM, as PKCS#8, PKCS#1 or SEC1; may be the same file
     * @throws IllegalArgumentException if a file is unreadable or invalid, or the key is not the certificate's
     * @throws IllegalStateException unless this instance comes from {@code tls}
     */
    public ClientSecurity withCertificate(Path certificateFile, Path keyFile) {
        return withKeyManagers(new FileKeyManager(certificateFile, keyFile));
    }

    /**
     * Returns a copy that takes its client certificate from key managers, such as those of a key store.
     *
     * @throws IllegalArgumentException if none is an {@link X509KeyManager}
     * @throws IllegalStateException unless this instance comes from {@code tls}
     */
    public ClientSecurity withKeyManagers(KeyManager... managers) {
        if (channelCredentials != null) {
            throw new IllegalStateException("A client certificate requires ClientSecurity.tls, not " + transport + ".");
        }
        KeyManager first = Stream.of(managers)
                .filter(X509KeyManager.class::isInstance)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("None of the key managers is an X509KeyManager."));
        return new ClientSecurity(transport, null, trustManager, first, apiKey);
    }

    /**
     * Returns a copy that sends an API key with each call.
     *
     * @throws IllegalArgumentException if the key is empty or has characters that a header cannot hold
     * @throws IllegalStateException if this instance is plaintext
     */
    public ClientSecurity withApiKey(String key) {
        String valid = BearerCredentials.validate(key);
        return withApiKey(() -> valid);
    }

    /**
     * Returns a copy that gets the API key for each call and each new stream, so that the key can change.
     *
     * @param key must be thread-safe and must not block; if it throws, the call fails with UNAUTHENTICATED
     * @throws IllegalStateException if this instance is plaintext
     */
    public ClientSecurity withApiKey(Supplier<String> key) {
        if (isPlaintext()) {
            throw new IllegalStateException("An API key is never sent in plaintext. Start with ClientSecurity.tls.");
        }
        return new ClientSecurity(transport, channelCredentials, trustManager, keyManager, Objects.requireNonNull(key));
    }

    /** Returns true if connections are not encrypted. */
    public boolean isPlaintext() {
        return channelCredentials instanceof InsecureChannelCredentials;
    }

    /** Returns the current API key, for the {@code Authorization} header of an HTTP request. */
    public Optional<String> apiKey() {
        return apiKey == null ? Optional.empty() : Optional.of(BearerCredentials.validate(apiKey.get()));
    }

    /** Returns a context for HTTPS requests to the nodes, or empty unless this instance comes from {@code tls}. */
    public Optional<SSLContext> newSslContext() {
        if (channelCredentials != null) {
            return Optional.empty();
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    keyManager == null ? null : new KeyManager[] {keyManager},
                    trustManager == null ? null : new TrustManager[] {trustManager},
                    null);
            return Optional.of(context);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK cannot create a TLS context.", e);
        }
    }

    /**
     * Returns the builder of a channel to one node, for use with generated gRPC stubs.
     *
     * @throws IllegalArgumentException if the address is not {@code host:port}
     */
    public ManagedChannelBuilder<?> newChannelBuilder(String address) {
        HostAndPort parsed = HostAndPort.parse(address);
        return newChannelBuilder(parsed, parsed);
    }

    /** Returns a builder that connects to {@code address} and verifies the certificate against {@code name}. */
    ManagedChannelBuilder<?> newChannelBuilder(HostAndPort address, HostAndPort name) {
        ChannelCredentials credentials =
                channelCredentials == null ? TlsCredentials.create(trustManager, keyManager) : channelCredentials;
        if (apiKey != null) {
            credentials = CompositeChannelCredentials.create(credentials, new BearerCredentials(apiKey));
        }
        ManagedChannelBuilder<?> builder = Grpc.newChannelBuilderForAddress(address.host(), address.port(), credentials)
                .intercept(new HandshakeErrorInterceptor(
                        name.toString(), !isPlaintext(), keyManager != null || channelCredentials != null));
        return isPlaintext() || name.equals(address) ? builder : builder.overrideAuthority(name.toString());
    }

    /** Describes the transport and the kinds of credentials, without any secret. */
    @Override
    public String toString() {
        return transport
                + (keyManager == null ? "" : ", a client certificate")
                + (apiKey == null ? "" : ", an API key");
    }
}
