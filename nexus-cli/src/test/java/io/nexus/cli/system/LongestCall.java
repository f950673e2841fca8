package io.nexus.cli.system;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps the duration of a load's slowest call, including its retries. Thread-safe. */
final class LongestCall {
    private final AtomicLong nanos = new AtomicLong();

    /** Waits for a call that has just been sent, and records how long that took. */
    <T> T join(CompletableFuture<T> call) {
        long startNanos = System.nanoTime();
        try {
            return call.join();
        } finally {
            recordSince(startNanos);
        }
    }

    /** Records a call that has just ended. */
    void recordSince(long startNanos) {
        nanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
    }

    /** Returns the longest duration since the previous call of this method. */
    long takeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAndSet(0));
    }
}
