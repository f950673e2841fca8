package io.nexus.cluster.metrics;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Counts durations in fixed buckets. All nodes use the same bounds, so Prometheus can add their histograms before it
 * computes a quantile. Thread-safe; {@link #record} neither locks nor allocates.
 */
public final class LatencyHistogram {
    private static final long[] BOUNDS_NANOS = LongStream.of(
                    100,
                    250,
                    500,
                    1_000,
                    2_500,
                    5_000,
                    10_000,
                    25_000,
                    50_000,
                    100_000,
                    250_000,
                    500_000,
                    1_000_000,
                    2_500_000,
                    5_000_000,
                    10_000_000)
            .map(micros -> micros * 1_000)
            .toArray();

    /** The inclusive upper bound of each bucket in seconds, as the {@code le} label spells it. */
    static final List<String> BOUND_LABELS = Stream.concat(
                    Arrays.stream(BOUNDS_NANOS)
                            .mapToObj(nanos -> BigDecimal.valueOf(nanos, 9)
                                    .stripTrailingZeros()
                                    .toPlainString()),
                    Stream.of("+Inf"))
            .toList();

    private final LongAdder[] buckets =
            Stream.generate(LongAdder::new).limit(BOUND_LABELS.size()).toArray(LongAdder[]::new);
    private final LongAdder sumNanos = new LongAdder();

    public void record(long nanos) {
        int bucket = 0;
        while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
            bucket++;
        }
        buckets[bucket].increment();
        sumNanos.add(Math.max(0, nanos));
    }

    /**
     * Records the time until the future succeeds or fails, and returns the same future.
     *
     * @param startNanos a {@link System#nanoTime} value
     */
    public <T> CompletableFuture<T> recordWhenDone(long startNanos, CompletableFuture<T> future) {
        if (future.isDone()) { // the usual case for a lookup, which then needs no callback
            record(System.nanoTime() - startNanos);
        } else {
            var unused = future.whenComplete((result, failure) -> record(System.nanoTime() - startNanos));
        }
        return future;
    }

    /** Returns the number of durations up to each of {@link #BOUND_LABELS}. The last element is the total. */
    long[] cumulativeCounts() {
        long[] counts = new long[buckets.length];
        long total = 0;
        for (int i = 0; i < buckets.length; i++) {
            total += buckets[i].sum();
            counts[i] = total;
        }
        return counts;
    }

    double sumSeconds() {
        return sumNanos.sum() / 1e9;
    }
}
