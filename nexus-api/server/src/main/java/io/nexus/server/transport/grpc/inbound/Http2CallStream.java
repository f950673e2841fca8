package io.nexus.server.transport.grpc.inbound;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The HTTP/2 stream of a call. gRPC cannot end a call whose client does not read, because the status waits behind the response. */
public record Http2CallStream(Http2ConnectionHandler handler, ChannelHandlerContext context, int id) {

    /** Returns the stream of the call that gRPC is starting on the current thread. */
    public static Http2CallStream starting() {
        return RequestFrameListener.startingRequest().stream();
    }

    /** Discards whatever is still unsent after this time, unless the future is cancelled. */
    public Future<?> resetAfter(Duration delay) {
        return context.executor().schedule(this::reset, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void reset() {
        if (handler.connection().stream(id) != null) {
            var unused = handler.resetStream(context, id, Http2Error.CANCEL.code(), context.newPromise());
            handler.flush(context);
        }
    }
}
