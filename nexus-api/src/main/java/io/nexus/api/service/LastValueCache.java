package io.nexus.api.service;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what was made of the last value, for values that many callers in a row share: as long as the same object
 * comes, it is made once. Thread-safe; never blocks.
 */
public final class LastValueCache<T, R> {
    private final Function<T, R> make;
    private volatile @Nullable Made<T, R> last;

    private record Made<T, R>(T of, R result) {}

    /** @param make a function of its argument alone */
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
