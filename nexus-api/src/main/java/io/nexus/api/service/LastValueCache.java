package io.nexus.api.service;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches the result of a function for its most recent argument, which is compared by identity. It suits values that
 * many consecutive callers share. Thread-safe; never blocks.
 */
public final class LastValueCache<T, R> {
    private final Function<T, R> make;
    private volatile @Nullable Made<T, R> last;

    private record Made<T, R>(T of, R result) {}

    /**
     * Creates an empty cache.
     *
     * @param make a pure function
     */
    public LastValueCache(Function<T, R> make) {
        this.make = make;
    }

    public R of(T value) {
        Made<T, R> known = last;
        if (known == null || known.of != value) {
            known = new Made<>(value, make.apply(value));
            last = known;
        }
        return known.result;
    }
}
