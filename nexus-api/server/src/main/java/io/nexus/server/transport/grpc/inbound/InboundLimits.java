package io.nexus.server.transport.grpc.inbound;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.nexus.cluster.peer.UnreadableMessages;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Bounds the memory that the requests of one gRPC server can take. Flow control does not do that, because gRPC returns
 * the credit for a message's bytes while it is still collecting the message.
 *
 * <p>gRPC has one size limit for all methods, and none of its public interfaces shows the length that a message
 * announces. This class therefore uses the internal protocol negotiator to put a {@link RequestFrameListener} in front
 * of gRPC's own listener on each connection.
 *
 * <p>{@code InboundLimitsTest} guards that internal interface at each upgrade of gRPC. A page of a session table beyond the limit is
 * refused instead of being left unread, because every unread call could still fill its flow-control window of 1 MiB.
 */
public final class InboundLimits {
    /**
     * A connection keeps its whole read buffer for as long as the buffer ends in the middle of a frame. With Netty's
     * default of 64 KiB, a thousand BNGs that send pages would exhaust a small node, even though their pages are
     * refused.
     */
    private static final int READ_BUFFER_BYTES_MAX = 16 << 10;

    private final Duration timeout;
    private final Map<String, MethodLimits> methods = new ConcurrentHashMap<>();

    /** @param timeout how long a client may take to send a request, or one message of a stream */
    public InboundLimits(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Configures a server, all of whose services must come from {@link #limit}. The server must use the direct
     * executor, so that a call starts while the listener is passing on its headers.
     *
     * @param negotiator sets up TLS or plaintext on a new connection
     */
    public void install(NettyServerBuilder builder, ProtocolNegotiator negotiator) {
        builder.maxInboundMessageSize(MethodLimits.SYNC_MESSAGE_BYTES_MAX);
        builder.withChildOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(
                        AdaptiveRecvByteBufAllocator.DEFAULT_MINIMUM,
                        AdaptiveRecvByteBufAllocator.DEFAULT_INITIAL,
                        READ_BUFFER_BYTES_MAX));
        builder.protocolNegotiator(new ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return negotiator.scheme();
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
                RequestFrameListener.install(grpc, timeout);
                return negotiator.newHandler(grpc);
            }

            @Override
            public void close() {
                negotiator.close();
            }
        });
    }

    /**
     * Returns the service with its limits. Access control belongs around the result, so that a refused caller takes no
     * permit. The parser checks the size again, because a compressed message announces only its compressed length.
     */
    public ServerServiceDefinition limit(BindableService service) {
        return UnreadableMessages.guard(
                service,
                method -> limitsOf(method).messageBytesMax(),
                call -> RequestFrameListener.startingRequest()
                        .admit(call, limitsOf(call.getMethodDescriptor().getFullMethodName())));
    }

    private MethodLimits limitsOf(String fullMethodName) {
        return methods.computeIfAbsent(fullMethodName, MethodLimits::create);
    }
}
