package io.nexus.api.client.call;

import java.util.Arrays;

/** Estimates the 95th percentile of read latency from a fixed window of recent samples, for hedging. Thread-safe. */
final class Latencies {
    private static final int KEPT = 256;
    /** Fewer samples give no useful percentile. */
    private static final int KEPT_MIN = 64;
    /** The percentile is recomputed after this many samples. */
    private static final int STEP = 32;

    private final long[] nanos = new long[KEPT];
    private int count;
    private volatile long p95Nanos;

    synchronized void add(long tookNanos) {
        nanos[count++ % KEPT] = tookNanos;
        if (count >= KEPT_MIN && count % STEP == 0) {
            long[] sorted = Arrays.copyOf(nanos, Math.min(count, KEPT));
            Arrays.sort(sorted);
            p95Nanos = sorted[sorted.length * 95 / 100];
        }
        if (count == Integer.MAX_VALUE - STEP) {
            count = KEPT;
        }
    }

    /** Returns the percentile, or 0 while there are too few samples. */
    long p95Nanos() {
        return p95Nanos;
    }
}
