package io.nexus.server.admin.diagnostics;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate of a probe. Callers share the run that is in flight, and its result for a while afterwards, so their
 * number has no effect on the load. Thread-safe.
 */
final class SharedProbe<T> {
    private final Supplier<CompletableFuture<T>> probe;
    private final long reuseNanos;
    private final LongSupplier nanoClock;
    private volatile long finishedNanos;
    private @Nullable CompletableFuture<T> latest;

    /**
     * @param probe starts a run; must not block
     * @param reuse the time from the end of one run to the earliest start of the next
     */
    SharedProbe(Supplier<CompletableFuture<T>> probe, Duration reuse, LongSupplier nanoClock) {
        this.probe = probe;
        this.reuseNanos = reuse.toNanos();
        this.nanoClock = nanoClock;
    }

    synchronized CompletableFuture<T> result() {
        if (latest == null || (latest.isDone() && nanoClock.getAsLong() - finishedNanos >= reuseNanos)) {
            latest = probe.get().whenComplete((result, failure) -> finishedNanos = nanoClock.getAsLong());
        }
        return latest;
    }
}
