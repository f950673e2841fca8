package io.nexus.cli.demo;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Makes one asynchronous call for each item of a list, with a bounded number in flight, and measures the calls. */
final class ConcurrentCalls {
    /**
     * The measurements of a run.
     *
     * @param latencyMicros the latencies of all calls, including failed ones
     */
    record Result(long succeeded, long failed, double seconds, Histogram latencyMicros) {
        double perSecond() {
            return succeeded / seconds;
        }

        String latency() {
            return String.format(
                    java.util.Locale.ROOT,
                    "p50 %.1f ms, p99 %.1f ms",
                    latencyMicros.getValueAtPercentile(50) / 1000.0,
                    latencyMicros.getValueAtPercentile(99) / 1000.0);
        }
    }

    private ConcurrentCalls() {}

    /**
     * Blocks until all calls have completed.
     *
     * @param call starts the call for an item and its index
     * @param progress receives the number of started calls, on the calling thread
     */
    static <T> Result run(
            List<T> items, int inFlight, BiFunction<T, Integer, CompletableFuture<?>> call, LongConsumer progress)
            throws InterruptedException {
        Semaphore permits = new Semaphore(inFlight);
        Histogram latency = new ConcurrentHistogram(60_000_000L, 3);
        AtomicLong succeeded = new AtomicLong();
        AtomicLong failed = new AtomicLong();
        long start = System.nanoTime();
        for (int i = 0; i < items.size(); i++) {
            permits.acquire();
            long begin = System.nanoTime();
            var unused = call.apply(items.get(i), i).whenComplete((response, failure) -> {
                latency.recordValue(Math.min(60_000_000L, (System.nanoTime() - begin) / 1000));
                (failure == null ? succeeded : failed).incrementAndGet();
                permits.release();
            });
            progress.accept(i);
        }
        permits.acquire(inFlight);
        return new Result(succeeded.get(), failed.get(), (System.nanoTime() - start) / 1e9, latency);
    }
}
