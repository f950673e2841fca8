package io.nexus.api.client.security;

import io.grpc.ChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Creates TLS credentials that make a full handshake for each connection. gRPC's own resume the last session, which
 * keeps presenting a client certificate that has been replaced, and keeps trusting a CA that has been removed.
 */
public final class TlsCredentials {
    /** The JDK's provider, which gRPC uses where BoringSSL does not load, can only shorten the life of a session. */
    private static final int SESSION_SECONDS = 1;

    private TlsCredentials() {}

    /**
     * Returns credentials for one channel.
     *
     * @param trustManager null for the JVM's default
     * @param keyManager null for no client certificate
     */
    public static ChannelCredentials create(@Nullable TrustManager trustManager, @Nullable KeyManager keyManager) {
        SslContextBuilder builder = GrpcSslContexts.forClient().sessionTimeout(SESSION_SECONDS);
        if (trustManager != null) {
            builder.trustManager(trustManager);
        }
        if (keyManager != null) {
            builder.keyManager(keyManager);
        }
        try {
            SslContext context = builder.build();
            if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
                sessions.setSessionCacheEnabled(false);
            }
            return NettySslContextChannelCredentials.create(context);
        } catch (SSLException e) {
            throw new IllegalStateException("Cannot create a TLS context.", e);
        }
    }
}
