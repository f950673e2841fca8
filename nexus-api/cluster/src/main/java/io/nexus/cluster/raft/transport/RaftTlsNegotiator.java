package io.nexus.cluster.raft.transport;

import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.tls.GrpcTls;
import io.nexus.cluster.tls.HandshakeFailures;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Adds mutual TLS to the Raft port, and plaintext beside it during a migration. It is the counterpart of
 * {@link GrpcTls} for the gRPC and Netty that are shaded into Ratis. A resumed session needs no check here, because
 * {@link RaftSenderCheck} verifies the certificate for every message.
 */
final class RaftTlsNegotiator implements ProtocolNegotiator {
    private final ProtocolNegotiator tls;
    private final @Nullable ProtocolNegotiator plaintext;
    private final HandshakeFailures failures;

    private RaftTlsNegotiator(SslContext context, boolean acceptsPlaintext, HandshakeFailures failures) {
        this.tls = InternalProtocolNegotiators.serverTls(context);
        this.plaintext = acceptsPlaintext ? InternalProtocolNegotiators.serverPlaintext() : null;
        this.failures = failures;
    }

    static void install(NettyServerBuilder builder, PeerTls tls) {
        SslContext context;
        try {
            context = GrpcSslContexts.configure(
                            SslContextBuilder.forServer(tls.certificates().peerKeyManager()))
                    .protocols(PeerTls.PROTOCOL)
                    .trustManager(tls.certificates().peerTrustManager())
                    .clientAuth(ClientAuth.REQUIRE)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("Cannot create the TLS context of the Raft port.", e);
        }
        builder.handshakeTimeout(HandshakeFailures.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .protocolNegotiator(new RaftTlsNegotiator(
                        context, tls.acceptsPlaintext(), tls.refusals().handshakeFailures(RaftSenderCheck.PORT)));
    }

    @Override
    public AsciiString scheme() {
        return tls.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new FirstByteHandler(grpc);
    }

    @Override
    public void close() {
        tls.close();
        if (plaintext != null) {
            plaintext.close();
        }
    }

    /** Waits for the first byte, which shows the protocol. The probes of {@link RaftPort} send none, and are ignored. */
    private final class FirstByteHandler extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler grpc;
        private @Nullable Object startEvent;

        FirstByteHandler(GrpcHttp2ConnectionHandler grpc) {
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
            boolean isTls = bytes.getByte(bytes.readerIndex()) == GrpcTls.HANDSHAKE_RECORD;
            ProtocolNegotiator chosen = isTls ? tls : plaintext;
            if (chosen == null) {
                bytes.release();
                failures.record(source, HandshakeFailures.PLAINTEXT);
                var unused = context.close();
                return;
            }
            context.pipeline().addAfter(context.name(), null, chosen.newHandler(grpc));
            context.fireUserEventTriggered(Objects.requireNonNull(startEvent));
            if (isTls) {
                var unused = context.pipeline()
                        .get(SslHandler.class)
                        .handshakeFuture()
                        .addListener(handshake -> {
                            if (!handshake.isSuccess()) {
                                failures.record(source, handshake.cause());
                            }
                        });
            }
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
        }
    }
}
