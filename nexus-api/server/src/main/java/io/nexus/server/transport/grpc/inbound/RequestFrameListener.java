package io.nexus.server.transport.grpc.inbound;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Sees the HTTP/2 frames of one connection before gRPC does. It discards the data of calls that were refused, so that
 * their flow-control windows take no memory, and it ends requests that stay unfinished. Confined to the connection's
 * event loop.
 */
final class RequestFrameListener extends Http2FrameListenerDecorator {
    /** One timer checks all requests of the connection, because a timer for each would slow every call. */
    private static final long CHECK_INTERVAL_MILLIS = 250;

    private static final ThreadLocal<IncomingRequest> STARTING = new ThreadLocal<>();

    private final Http2ConnectionHandler handler;
    private final Http2Connection connection;
    private final Http2Connection.PropertyKey requestKey;
    private final Duration timeout;
    private boolean isCheckScheduled;

    private RequestFrameListener(Http2ConnectionHandler handler, Duration timeout) {
        super(handler.decoder().frameListener());
        this.handler = handler;
        this.connection = handler.connection();
        this.requestKey = connection.newKey();
        this.timeout = timeout;
    }

    static void install(Http2ConnectionHandler handler, Duration timeout) {
        RequestFrameListener listener = new RequestFrameListener(handler, timeout);
        handler.decoder().frameListener(listener);
        handler.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                IncomingRequest request = stream.getProperty(listener.requestKey);
                if (request != null) {
                    request.releasePermit();
                }
            }
        });
    }

    /** Returns the request of the call that gRPC is starting on the current thread. */
    static IncomingRequest startingRequest() {
        return Objects.requireNonNull(STARTING.get(), "The call did not start on its connection's event loop.");
    }

    /** Netty's decoder reports every HEADERS frame through this overload. */
    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        if (stream.getProperty(requestKey) != null) {
            return; // A gRPC request has no trailers, and gRPC would take them for a second call.
        }
        IncomingRequest request = new IncomingRequest(new Http2CallStream(handler, context, streamId), endOfStream);
        stream.setProperty(requestKey, request);
        STARTING.set(request);
        try {
            super.onHeadersRead(context, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
        } finally {
            STARTING.remove();
        }
        scheduleCheckIfUnfinished(context, request);
    }

    /** Returns the number of bytes whose flow-control credit the client gets back at once. */
    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        IncomingRequest request = connection.stream(streamId).getProperty(requestKey);
        boolean isAccepted = request.accept(data, endOfStream);
        scheduleCheckIfUnfinished(context, request);
        if (!isAccepted) {
            return data.readableBytes() + padding;
        }
        // A frame is a slice of a read buffer, so a few bytes from a caller without a key could keep 64 KiB in use.
        ByteBuf frame = request.isPublic() ? Unpooled.copiedBuffer(data) : data.retain();
        try {
            return super.onDataRead(context, streamId, frame, padding, endOfStream);
        } finally {
            frame.release();
        }
    }

    private void scheduleCheckIfUnfinished(ChannelHandlerContext context, IncomingRequest request) {
        if (!isCheckScheduled && request.isUnfinished()) {
            isCheckScheduled = true;
            var unused =
                    context.executor().schedule(() -> checkAll(context), CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void checkAll(ChannelHandlerContext context) {
        isCheckScheduled = false;
        try {
            connection.forEachActiveStream(stream -> {
                IncomingRequest request = stream.getProperty(requestKey);
                if (request != null && request.isUnfinished()) {
                    check(context, stream, request);
                    scheduleCheckIfUnfinished(context, request);
                }
                return true;
            });
        } catch (Http2Exception e) {
            handler.onError(context, false, e);
        }
        handler.flush(context);
    }

    private void check(ChannelHandlerContext context, Http2Stream stream, IncomingRequest request) {
        if (request.isRefused()) {
            // gRPC has written the status by now, but leaves the stream open (see RFC 9113, section 8.1).
            var unused = handler.resetStream(context, stream.id(), Http2Error.NO_ERROR.code(), context.newPromise());
        } else {
            request.refuseIfLate(timeout, connection.local().flowController().unconsumedBytes(stream) > 0);
        }
    }
}
