package io.nexus.server.service;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches the result of a function for its most recent argument, which is compared by identity. It suits values that
 * many consecutive callers share. Thread-safe; never blocks.
 */
public final class LastValueCache<T, R> {
    private final Function<T, R> function;
    private volatile @Nullable Entry<T, R> last;

    private record Entry<T, R>(T argument, R result) {}

    /**
     * Creates an empty cache.
     *
     * @param function a pure function
     */
    public LastValueCache(Function<T, R> function) {
        this.function = function;
    }

    public R get(T value) {
        Entry<T, R> entry = last;
        if (entry == null || entry.argument != value) {
            entry = new Entry<>(value, function.apply(value));
            last = entry;
        }
        return entry.result;
    }
}
