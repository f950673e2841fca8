package io.nexus.cluster.tls;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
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

    /** A fatal protocol_version alert (RFC 8446, section 6). */
    private static final byte[] ALERT = {21, 3, 3, 0, 2, 2, 70};

    private GrpcTls() {}

    /**
     * Configures TLS and the handshake timeout. The builder must have been created without server credentials.
     *
     * @param trust verifies client certificates, also those of resumed sessions
     * @param acceptsPlaintext whether the port also serves connections that do not start with a TLS handshake
     */
    public static void apply(
            NettyServerBuilder builder,
            List<String> protocols,
            X509ExtendedKeyManager keys,
            X509ExtendedTrustManager trust,
            ClientAuth clientAuth,
            boolean acceptsPlaintext,
            HandshakeFailures failures) {
        builder.handshakeTimeout(HandshakeFailures.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .protocolNegotiator(negotiator(protocols, keys, trust, clientAuth, acceptsPlaintext, failures));
    }

    /** Returns the negotiator that {@link #apply} installs, for a server that decorates it. */
    public static ProtocolNegotiator negotiator(
            List<String> protocols,
            X509ExtendedKeyManager keys,
            X509ExtendedTrustManager trust,
            ClientAuth clientAuth,
            boolean acceptsPlaintext,
            HandshakeFailures failures) {
        SslContext context;
        try {
            context = GrpcSslContexts.configure(SslContextBuilder.forServer(keys))
                    .trustManager(trust)
                    .protocols(protocols)
                    .clientAuth(clientAuth)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("Cannot create the TLS context of a gRPC server.", e);
        }
        return new DetectingNegotiator(
                InternalProtocolNegotiators.serverTls(context),
                acceptsPlaintext ? InternalProtocolNegotiators.serverPlaintext() : null,
                trust,
                clientAuth == ClientAuth.REQUIRE,
                failures);
    }

    /**
     * @param alertsPlaintext whether a refused plaintext connection receives a TLS alert, from which another node can tell the cause. A gRPC client would report it as INTERNAL instead of UNAVAILABLE, so the client port sends none.
     */
    private record DetectingNegotiator(
            ProtocolNegotiator tls,
            @Nullable ProtocolNegotiator plaintext,
            X509ExtendedTrustManager trust,
            boolean alertsPlaintext,
            HandshakeFailures failures)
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
        private boolean refused;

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
            if (refused) {
                bytes.release();
                return;
            }
            SocketAddress source = context.channel().remoteAddress();
            boolean isTls = bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD;
            ProtocolNegotiator chosen = isTls ? negotiator.tls() : negotiator.plaintext();
            if (chosen == null) {
                bytes.release();
                negotiator.failures().record(source, HandshakeFailures.PLAINTEXT);
                ByteBuf reply = negotiator.alertsPlaintext() ? Unpooled.wrappedBuffer(ALERT) : Unpooled.EMPTY_BUFFER;
                var unused = context.writeAndFlush(reply).addListener(ChannelFutureListener.CLOSE);
                refused = true;
                return;
            }
            context.pipeline().addAfter(context.name(), null, chosen.newHandler(grpc));
            context.fireUserEventTriggered(Objects.requireNonNull(startEvent));
            if (isTls) {
                ChannelHandlerContext ssl = context.pipeline().context(SslHandler.class);
                context.pipeline()
                        .addAfter(
                                ssl.name(),
                                null,
                                new HandshakeResultHandler(negotiator, (SslHandler) ssl.handler(), source));
            }
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
        }
    }

    /**
     * Reports a failed handshake, and verifies the client's chain after a successful one. A resumed session skips the
     * trust manager, and Netty's own hook for that case misses the TLS 1.3 tickets of BoringSSL.
     */
    private static final class HandshakeResultHandler extends ChannelInboundHandlerAdapter {
        private final DetectingNegotiator negotiator;
        private final SslHandler ssl;
        private final SocketAddress source;

        HandshakeResultHandler(DetectingNegotiator negotiator, SslHandler ssl, SocketAddress source) {
            this.negotiator = negotiator;
            this.ssl = ssl;
            this.source = source;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
                context.fireUserEventTriggered(event);
                return;
            }
            SslHandshakeCompletionEvent result = handshake.isSuccess() ? verify() : handshake;
            if (!result.isSuccess()) {
                negotiator.failures().record(source, result.cause());
            }
            // On a failure, gRPC closes the connection before it reads any request.
            context.fireUserEventTriggered(result);
            context.pipeline().remove(this);
        }

        private SslHandshakeCompletionEvent verify() {
            if (ssl.applicationProtocol() == null) {
                return new SslHandshakeCompletionEvent(new SSLException("the client did not offer HTTP/2 (ALPN h2)"));
            }
            X509Certificate[] chain = NodeTls.peerChain(ssl.engine().getSession());
            try {
                if (chain.length > 0) {
                    negotiator
                            .trust()
                            .checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
                }
                return SslHandshakeCompletionEvent.SUCCESS;
            } catch (CertificateException e) {
                return new SslHandshakeCompletionEvent(e);
            }
        }
    }
}
