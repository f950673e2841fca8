package io.nexus.server.alert;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a scan of the store to about 1% of one thread, however often callers poll. For example, the result of a scan that took
 * 30 ms is reused for three seconds. No result is reused for more than a minute. Thread-safe; blocks.
 */
final class ThrottledScan<T> {
    private static final int REUSE_FACTOR = 100;
    private static final long REUSE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<T> scan;
    private final LongSupplier nanos;
    private @Nullable T result;
    private long expiresNanos;

    ThrottledScan(Supplier<T> scan, LongSupplier nanos) {
        this.scan = scan;
        this.nanos = nanos;
    }

    synchronized T get() {
        long start = nanos.getAsLong();
        if (result == null || start - expiresNanos >= 0) {
            result = scan.get();
            long end = nanos.getAsLong();
            expiresNanos = end + Math.min(REUSE_NANOS_MAX, REUSE_FACTOR * (end - start));
        }
        return result;
    }
}
