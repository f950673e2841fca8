package io.nexus.cluster.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * Limits the average rate at which one thread reads, so that scrubs and repairs leave disk bandwidth for client
 * requests. The thread reports the bytes it read to {@link #accept}, which sleeps as needed and throws if the thread is
 * interrupted. Not thread-safe.
 */
public final class ReadRateLimiter implements IntConsumer {
    private static final int CHECK_INTERVAL_BYTES = 64 << 10;

    private static final int BACKGROUND_PAUSE_FACTOR = 3;
    private static final long MAX_CPU_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final long bytesPerSecond;
    /** The minimum pause, as a multiple of the time spent reading. */
    private final int pauseFactor;

    private long startedNanos = System.nanoTime();
    private long resumedNanos = startedNanos;
    private long bytes;
    private int uncheckedBytes;

    /** Creates a limiter for the given average rate. */
    public ReadRateLimiter(long bytesPerSecond) {
        this(bytesPerSecond, 0);
    }

    private ReadRateLimiter(long bytesPerSecond, int pauseFactor) {
        this.bytesPerSecond = bytesPerSecond;
        this.pauseFactor = pauseFactor;
    }

    /**
     * Creates a limiter for background work. It also pauses three times as long as the thread read, which limits the
     * thread to about a quarter of a CPU core.
     */
    public static ReadRateLimiter inBackground(long bytesPerSecond) {
        return new ReadRateLimiter(bytesPerSecond, BACKGROUND_PAUSE_FACTOR);
    }

    /** Aborts a scan whose thread was interrupted. */
    public static final class ScanInterruptedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @Override
    public void accept(int read) {
        uncheckedBytes += read;
        if (uncheckedBytes < CHECK_INTERVAL_BYTES) {
            return;
        }
        bytes += uncheckedBytes;
        uncheckedBytes = 0;
        long calledNanos = System.nanoTime();
        long aheadNanos = startedNanos + bytes * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond - calledNanos;
        long resumeAtNanos = calledNanos
                + Math.max(aheadNanos, Math.min((calledNanos - resumedNanos) * pauseFactor, MAX_CPU_PAUSE_NANOS));
        for (long remainingNanos = resumeAtNanos - System.nanoTime();
                remainingNanos > 0;
                remainingNanos = resumeAtNanos - System.nanoTime()) {
            LockSupport.parkNanos(remainingNanos);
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
            throw new ScanInterruptedException();
        }
    }
}
