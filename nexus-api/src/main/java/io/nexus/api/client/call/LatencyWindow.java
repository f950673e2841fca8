package io.nexus.api.client.call;

import java.util.Arrays;

/** Estimates the 95th percentile of read latency from a fixed window of recent samples, for hedging. Thread-safe. */
final class LatencyWindow {
    private static final int WINDOW_SAMPLES = 256;
    /** Fewer samples give no useful percentile. */
    private static final int MIN_SAMPLES = 64;
    /** The percentile is recomputed after this many samples. */
    private static final int RECOMPUTE_EVERY_SAMPLES = 32;

    private final long[] samples = new long[WINDOW_SAMPLES];
    private int count;
    private volatile long p95Nanos;

    synchronized void add(long latencyNanos) {
        samples[count++ % WINDOW_SAMPLES] = latencyNanos;
        if (count >= MIN_SAMPLES && count % RECOMPUTE_EVERY_SAMPLES == 0) {
            long[] sorted = Arrays.copyOf(samples, Math.min(count, WINDOW_SAMPLES));
            Arrays.sort(sorted);
            p95Nanos = sorted[sorted.length * 95 / 100];
        }
        if (count == Integer.MAX_VALUE - RECOMPUTE_EVERY_SAMPLES) {
            count = WINDOW_SAMPLES;
        }
    }

    /** Returns the percentile, or 0 while there are too few samples. */
    long p95Nanos() {
        return p95Nanos;
    }
}
