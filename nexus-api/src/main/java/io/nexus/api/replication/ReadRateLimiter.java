package io.nexus.api.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * Lets its thread read so many bytes per second on average and no more: checks and repairs must not take the disk from
 * those who serve. For one thread, which waits in {@link #accept}; an interrupt ends the reading.
 */
public final class ReadRateLimiter implements IntConsumer {
    private static final int CHECK_BYTES = 64 << 10;

    private static final int REST = 3;
    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final long bytesPerSecond;
    /** How many times as long as it read it rests. */
    private final int rest;

    private long startedNanos = System.nanoTime();
    private long resumedNanos = startedNanos;
    private long bytes;
    private int unchecked;

    /** @param bytesPerSecond on average */
    public ReadRateLimiter(long bytesPerSecond) {
        this(bytesPerSecond, 0);
    }

    private ReadRateLimiter(long bytesPerSecond, int rest) {
        this.bytesPerSecond = bytesPerSecond;
        this.rest = rest;
    }

    /** For what nobody waits for: also rests three times as long as it read, so that it takes a quarter of a core. */
    public static ReadRateLimiter inBackground(long bytesPerSecond) {
        return new ReadRateLimiter(bytesPerSecond, REST);
    }

    /** Thrown out of a scan whose thread was interrupted. */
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
        if (bytes >= bytesPerSecond) { // a second's worth: time that was not used is not saved up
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
