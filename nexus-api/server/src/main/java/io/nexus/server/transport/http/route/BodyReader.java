package io.nexus.server.transport.http.route;

import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Semaphore;

/**
 * Reads request bodies. Nearly all are small, and Jetty buffers those before it dispatches the request. Reading a
 * larger body blocks a thread for as long as the client takes to send it, so a semaphore limits such reads and leaves
 * the other threads for health checks and lookups. Thread-safe.
 */
public final class BodyReader {
    static final int BYTES_MAX = 1 << 20;
    /** Jetty buffers a body up to this size for each connection, without occupying a thread. */
    public static final int SMALL_BYTES_MAX = 8 << 10;

    /** An oversized body is drained up to this size, because a client that is still sending may miss the response. */
    private static final int DRAINED_BYTES_MAX = 4 << 20;

    private final Semaphore largeBodyPermits;

    /**
     * @param threadsMax the number of threads that may read large bodies at the same time
     */
    public BodyReader(int threadsMax) {
        this.largeBodyPermits = new Semaphore(threadsMax);
    }

    /**
     * Returns the body, and may block. Fails with MESSAGE_TOO_LARGE, OVERLOADED or, if the connection closes,
     * INVALID_FIELD.
     *
     * @param onLargeBody runs as soon as the body is known to be large, and may throw to refuse it
     */
    byte[] read(HttpServletRequest request, Runnable onLargeBody) {
        long length = request.getContentLengthLong();
        if (length > DRAINED_BYTES_MAX) {
            throw tooLarge();
        }
        if (length >= 0 && length <= SMALL_BYTES_MAX) {
            return readBounded(request, onLargeBody);
        }
        if (!largeBodyPermits.tryAcquire()) {
            throw Problem.retry(
                            Reason.OVERLOADED,
                            Duration.ofSeconds(1),
                            "This node is reading too many request bodies larger than %d bytes. Retry later, or send a"
                                    + " smaller request.",
                            SMALL_BYTES_MAX)
                    .exception();
        }
        try {
            return readBounded(request, onLargeBody);
        } finally {
            largeBodyPermits.release();
        }
    }

    private static byte[] readBounded(HttpServletRequest request, Runnable onLargeBody) {
        try {
            InputStream body = request.getInputStream();
            // A chunked body announces no length, so only its first bytes show whether it is large.
            byte[] head = request.getContentLengthLong() > SMALL_BYTES_MAX
                    ? new byte[0]
                    : body.readNBytes(SMALL_BYTES_MAX + 1);
            if (Math.max(head.length, request.getContentLengthLong()) <= SMALL_BYTES_MAX) {
                return head;
            }
            onLargeBody.run();
            byte[] rest = body.readNBytes(BYTES_MAX + 1 - head.length);
            byte[] bytes = Arrays.copyOf(head, head.length + rest.length);
            System.arraycopy(rest, 0, bytes, head.length, rest.length);
            if (bytes.length > BYTES_MAX) {
                body.skip(request.getContentLengthLong() - bytes.length); // skips nothing if the length is unknown
                throw tooLarge();
            }
            return bytes;
        } catch (IOException e) {
            throw Problem.field("body", "could not be read").exception();
        }
    }

    private static RuntimeException tooLarge() {
        return Problem.of(Reason.MESSAGE_TOO_LARGE, "The request body exceeds the limit of %d bytes.", BYTES_MAX)
                .exception();
    }
}
