package io.nexus.api.tls;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.net.Socket;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Adds TLS to a gRPC server, with BoringSSL where its native library loads and with the JDK otherwise. Calls on a TLS
 * connection have the attribute {@code Grpc.TRANSPORT_ATTR_SSL_SESSION}.
 *
 * <p>gRPC has no public API for a port that accepts both TLS and plaintext, so this class uses its internal protocol
 * negotiators.
 */
public final class GrpcTls {
    /** The first byte of every TLS connection (RFC 8446, section 5.1). HTTP/2 starts with the letter P. */
    public static final byte HANDSHAKE_RECORD = 22;

    private GrpcTls() {}

    /**
     * Configures TLS and the handshake timeout. The builder must have been created without server credentials.
     *
     * @param trust verifies client certificates, also those of resumed sessions
     * @param acceptsPlaintext whether the port also serves connections that do not start with a TLS handshake
     */
    public static void apply(
            NettyServerBuilder builder,
            X509ExtendedKeyManager keys,
            X509ExtendedTrustManager trust,
            ClientAuth clientAuth,
            boolean acceptsPlaintext,
            HandshakeFailures failures) {
        SslContext context;
        try {
            context = GrpcSslContexts.configure(SslContextBuilder.forServer(keys))
                    .protocols(NodeTls.PROTOCOLS)
                    .trustManager(new ResumptionVerifier(trust))
                    .clientAuth(clientAuth)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("Cannot create the TLS context of a gRPC server.", e);
        }
        builder.handshakeTimeout(HandshakeFailures.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .protocolNegotiator(new DetectingNegotiator(
                        InternalProtocolNegotiators.serverTls(context),
                        acceptsPlaintext ? InternalProtocolNegotiators.serverPlaintext() : null,
                        failures));
    }

    private record DetectingNegotiator(
            ProtocolNegotiator tls, @Nullable ProtocolNegotiator plaintext, HandshakeFailures failures)
            implements ProtocolNegotiator {
        @Override
        public AsciiString scheme() {
            return tls.scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new FirstByteHandler(this, grpc);
        }

        @Override
        public void close() {
            tls.close();
            if (plaintext != null) {
                plaintext.close();
            }
        }
    }

    /** Delays the negotiation until the first byte shows the protocol. A connection that sends nothing is not logged. */
    private static final class FirstByteHandler extends ChannelInboundHandlerAdapter {
        private final DetectingNegotiator negotiator;
        private final GrpcHttp2ConnectionHandler grpc;
        private @Nullable Object startEvent;

        FirstByteHandler(DetectingNegotiator negotiator, GrpcHttp2ConnectionHandler grpc) {
            this.negotiator = negotiator;
            this.grpc = grpc;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ProtocolNegotiationEvent) {
                startEvent = event;
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            SocketAddress source = context.channel().remoteAddress();
            boolean isTls = bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD;
            ProtocolNegotiator chosen = isTls ? negotiator.tls() : negotiator.plaintext();
            if (chosen == null) {
                bytes.release();
                negotiator.failures().record(source, HandshakeFailures.PLAINTEXT);
                var unused = context.close();
                return;
            }
            context.pipeline().addAfter(context.name(), null, chosen.newHandler(grpc));
            context.fireUserEventTriggered(Objects.requireNonNull(startEvent));
            if (isTls) {
                reportFailure(context.pipeline().get(SslHandler.class), source);
            }
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
        }

        private void reportFailure(SslHandler ssl, SocketAddress source) {
            var unused = ssl.handshakeFuture().addListener(handshake -> {
                if (!handshake.isSuccess()) {
                    negotiator.failures().record(source, handshake.cause());
                } else if (ssl.applicationProtocol() == null) {
                    negotiator.failures().record(source, "the client did not offer HTTP/2 (ALPN h2), which gRPC needs");
                }
            });
        }
    }

    /** A resumed session skips the trust manager, so Netty asks this wrapper to verify the session's chain again. */
    private static final class ResumptionVerifier extends X509ExtendedTrustManager
            implements ResumableX509ExtendedTrustManager {
        private final X509ExtendedTrustManager trust;

        ResumptionVerifier(X509ExtendedTrustManager trust) {
            this.trust = trust;
        }

        @Override
        public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
            trust.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm(), engine);
        }

        @Override
        public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
            trust.checkServerTrusted(chain, "UNKNOWN", engine);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return trust.getAcceptedIssuers();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            trust.checkClientTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            trust.checkClientTrusted(chain, authType, socket);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            trust.checkClientTrusted(chain, authType, engine);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            trust.checkServerTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            trust.checkServerTrusted(chain, authType, socket);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            trust.checkServerTrusted(chain, authType, engine);
        }
    }
}
