package io.nexus.server.radius;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Lets a warning that every packet could cause into the log once per interval. Thread-safe. */
public final class LogLimiter {
    private final long intervalNanos;
    private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());

    public LogLimiter(Duration interval) {
        this.intervalNanos = interval.toNanos();
    }

    /** Returns true at most once per interval. */
    public boolean tryAcquire() {
        long now = System.nanoTime();
        long next = nextNanos.get();
        return now - next >= 0 && nextNanos.compareAndSet(next, now + intervalNanos);
    }
}
