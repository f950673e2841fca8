package io.nexus.server.transport.grpc.inbound;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.peer.UnreadableMessages;
import io.nexus.cluster.peer.call.RefusableCall;
import io.nexus.server.transport.LargeRequestLimit;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Follows the messages that a client sends on one HTTP/2 stream, and refuses the call when one of them exceeds its
 * {@link MethodLimits} or arrives too slowly. Each message begins with a prefix of five bytes: a flag for compression,
 * and the message's length. Confined to the connection's event loop, except for {@link #releasePermit}.
 */
final class IncomingRequest {
    private static final int PREFIX_BYTES = 5;

    /** Null unless the call has reached its service and has not been refused since. */
    private @Nullable Admitted admitted;

    private volatile LargeRequestLimit.@Nullable Permit permit;
    private boolean hasEnded;

    /** When the call began or, for a stream of messages, when the current message began. */
    private long startNanos = System.nanoTime();

    private int prefixBytesRead;
    private int announcedLength;
    private int missingBodyBytes;

    private record Admitted(RefusableCall<?, ?> call, MethodLimits limits) {
        boolean hasOneMessage() {
            return call.getMethodDescriptor().getType().clientSendsOneMessage();
        }
    }

    private final Http2CallStream stream;

    IncomingRequest(Http2CallStream stream, boolean hasEnded) {
        this.stream = stream;
        this.hasEnded = hasEnded;
    }

    Http2CallStream stream() {
        return stream;
    }

    /** Notes that the call has reached its service. A call of an unknown method, or without permission, never does. */
    void admit(RefusableCall<?, ?> call, MethodLimits limits) {
        admitted = new Admitted(call, limits);
        // The client may send its next page as soon as it has the response, which is before the stream has closed here.
        call.beforeClose(this::releasePermit);
    }

    boolean isRefused() {
        return admitted == null;
    }

    boolean isPublic() {
        return admitted != null && admitted.limits.isPublic();
    }

    /** Returns whether the client still has to send something. A stream of messages may be idle between two of them. */
    boolean isUnfinished() {
        boolean isInMessage = prefixBytesRead > 0 || missingBodyBytes > 0;
        return !hasEnded && (admitted == null || admitted.hasOneMessage() || isInMessage);
    }

    /**
     * Inspects a DATA frame without consuming it. Returns false if the call is refused, and gRPC must not get the
     * frame.
     */
    boolean accept(ByteBuf data, boolean endOfStream) {
        hasEnded = endOfStream;
        int index = data.readerIndex();
        while (admitted != null && index < data.writerIndex()) {
            if (missingBodyBytes > 0) {
                int skipped = Math.min(missingBodyBytes, data.writerIndex() - index);
                missingBodyBytes -= skipped;
                index += skipped;
            } else {
                readPrefixByte(admitted, data.getUnsignedByte(index++));
            }
        }
        return admitted != null;
    }

    private void readPrefixByte(Admitted current, int value) {
        if (prefixBytesRead == 0 && !current.hasOneMessage()) {
            startNanos = System.nanoTime();
        }
        announcedLength = announcedLength << Byte.SIZE | value; // the last four bytes shift the flag out
        if (++prefixBytesRead == PREFIX_BYTES) {
            prefixBytesRead = 0;
            missingBodyBytes = announcedLength;
            Problem problem = admitMessage(current.limits, Integer.toUnsignedLong(announcedLength));
            if (problem != null) {
                refuse(current, GrpcErrors.of(problem));
            }
        }
    }

    /** Takes a permit if the message needs one. Returns the reason why the message must not be read, or null. */
    private @Nullable Problem admitMessage(MethodLimits limits, long length) {
        if (length > limits.messageBytesMax()) {
            return UnreadableMessages.tooLarge(limits.messageBytesMax());
        }
        LargeRequestLimit largeRequests = limits.largeRequests();
        if (largeRequests == null || length <= largeRequests.smallBytesMax() || permit != null) {
            return null;
        }
        permit = largeRequests.tryAcquire();
        return permit == null ? largeRequests.overloaded() : null;
    }

    /**
     * Refuses an unfinished request that has taken longer than the timeout.
     *
     * @param hasUnreadBytes whether the service has yet to read bytes that have arrived. Flow control may then keep a
     *     stream's client from finishing its message, so that time does not count.
     */
    void refuseIfLate(Duration timeout, boolean hasUnreadBytes) {
        Admitted current = admitted;
        if (current == null) {
            return;
        }
        if (hasUnreadBytes && !current.hasOneMessage()) {
            startNanos = System.nanoTime();
        } else if (System.nanoTime() - startNanos > timeout.toNanos()) {
            String message = "The request did not arrive completely within " + timeout.toMillis() + " ms.";
            refuse(current, Status.DEADLINE_EXCEEDED.withDescription(message).asRuntimeException());
        }
    }

    private void refuse(Admitted current, StatusRuntimeException error) {
        admitted = null;
        current.call.refuse(error);
    }

    /** Idempotent and thread-safe. */
    void releasePermit() {
        LargeRequestLimit.Permit held = permit;
        if (held != null) {
            held.release();
        }
    }
}
