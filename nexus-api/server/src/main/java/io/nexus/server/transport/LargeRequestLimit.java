package io.nexus.server.transport;

import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many large requests of one kind a port serves at a time. A request needs a permit before the port reads
 * it, and keeps the permit until it is answered, because it occupies the heap once it has left the network buffers.
 * Small requests need no permit, so they never wait for large ones. Thread-safe.
 */
public final class LargeRequestLimit {
    /** A {@code SyncGateway} request of up to this size does not count as a page. A call without one is far smaller. */
    public static final int SMALL_SYNC_BYTES_MAX = 8 << 10;

    /**
     * A full page takes a segment about 50 ms, so this many pages from each of three nodes take about as long as a
     * client waits for one. Further pages would only time out.
     */
    public static final int PAGES_MAX = 8;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final int smallBytesMax;
    private final Semaphore permits;
    private final Problem overloaded;

    private LargeRequestLimit(int smallBytesMax, int requestsMax, String kind) {
        this.smallBytesMax = smallBytesMax;
        this.permits = new Semaphore(requestsMax);
        this.overloaded = Problem.retry(
                Reason.OVERLOADED,
                RETRY_AFTER,
                "This node is already serving %d %s of more than %d bytes. Nothing was changed. Retry later.",
                requestsMax,
                kind,
                smallBytesMax);
    }

    /** Creates the limit for the pages of session tables. */
    public static LargeRequestLimit forPages() {
        return new LargeRequestLimit(SMALL_SYNC_BYTES_MAX, PAGES_MAX, "pages");
    }

    /** Creates the limit for one method that needs no credential. A health check is far too small to need a permit. */
    public static LargeRequestLimit forPublicMethod() {
        return new LargeRequestLimit(1 << 10, 16, "such requests");
    }

    /** Returns the size up to which a request needs no permit. */
    public int smallBytesMax() {
        return smallBytesMax;
    }

    /** Returns null if no permit is free. The caller then refuses the request with {@link #overloaded}. */
    public @Nullable Permit tryAcquire() {
        return permits.tryAcquire() ? new Permit() : null;
    }

    public Problem overloaded() {
        return overloaded;
    }

    /** The permit of one request. */
    public final class Permit {
        private final AtomicBoolean released = new AtomicBoolean();

        private Permit() {}

        /** Idempotent, because a request can end in several ways at once. */
        public void release() {
            if (released.compareAndSet(false, true)) {
                permits.release();
            }
        }
    }
}
