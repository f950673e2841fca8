package io.nexus.api.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * Limits the average rate at which one thread reads, so that scrubs and repairs leave disk bandwidth for client
 * requests. The thread reports the bytes it read to {@link #accept}, which sleeps as needed and throws if the thread is
 * interrupted. Not thread-safe.
 */
public final class ReadRateLimiter implements IntConsumer {
    private static final int CHECK_BYTES = 64 << 10;

    private static final int REST = 3;
    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final long bytesPerSecond;
    /** The minimum pause, as a multiple of the time spent reading. */
    private final int rest;

    private long startedNanos = System.nanoTime();
    private long resumedNanos = startedNanos;
    private long bytes;
    private int unchecked;

    /** Creates a limiter for the given average rate. */
    public ReadRateLimiter(long bytesPerSecond) {
        this(bytesPerSecond, 0);
    }

    private ReadRateLimiter(long bytesPerSecond, int rest) {
        this.bytesPerSecond = bytesPerSecond;
        this.rest = rest;
    }

    /**
     * Creates a limiter for background work. It also pauses three times as long as the thread read, which limits the
     * thread to about a quarter of a CPU core.
     */
    public static ReadRateLimiter inBackground(long bytesPerSecond) {
        return new ReadRateLimiter(bytesPerSecond, REST);
    }

    /** Aborts a scan whose thread was interrupted. */
    public static final class Interrupted extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @Override
    public void accept(int read) {
        unchecked += read;
        if (unchecked < CHECK_BYTES) {
            return;
        }
        bytes += unchecked;
        unchecked = 0;
        long arrived = System.nanoTime();
        long ahead = startedNanos + bytes * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond - arrived;
        long due = arrived + Math.max(ahead, Math.min((arrived - resumedNanos) * rest, REST_NANOS_MAX));
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(left);
            checkInterrupt();
        }
        checkInterrupt();
        long now = System.nanoTime();
        resumedNanos = now;
        if (bytes >= bytesPerSecond) { // Restart the average, so that unused time does not add up.
            startedNanos = now;
            bytes = 0;
        }
    }

    private static void checkInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new Interrupted();
        }
    }
}
