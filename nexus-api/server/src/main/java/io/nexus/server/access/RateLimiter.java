package io.nexus.server.access;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Keeps one token bucket per identity, which holds one second's worth of requests. Thread-safe and lock-free. */
public final class RateLimiter {
    private static final int BUCKETS_MAX = 20_000;
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanoClock;

    /** By identity, the time at which its bucket is full again. */
    private final Map<String, AtomicLong> fullAtNanos = new ConcurrentHashMap<>();

    public RateLimiter(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Takes a token and returns 0, or takes none and returns the nanoseconds until one is available. */
    public long acquire(String identity, int perSecond) {
        long now = nanoClock.getAsLong();
        AtomicLong bucket = fullAtNanos.get(identity);
        if (bucket == null) {
            if (fullAtNanos.size() >= BUCKETS_MAX) {
                fullAtNanos.clear(); // costs each identity at most one extra burst
            }
            bucket = fullAtNanos.computeIfAbsent(identity, unused -> new AtomicLong(now));
        }
        while (true) {
            long fullAt = bucket.get();
            long debtNanos = Math.max(0, fullAt - now) + BURST_NANOS / perSecond;
            if (debtNanos > BURST_NANOS) {
                return debtNanos - BURST_NANOS;
            }
            if (bucket.compareAndSet(fullAt, now + debtNanos)) {
                return 0;
            }
        }
    }
}
