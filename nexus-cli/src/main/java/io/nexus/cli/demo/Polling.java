package io.nexus.cli.demo;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for the cluster to reach a state. */
final class Polling {
    private static final long INTERVAL_MILLIS = 200;

    private Polling() {}

    /** Returns the first result that meets the condition. After the timeout it returns the last one, which the caller must check. */
    static <T> T until(Duration timeout, Supplier<T> query, Predicate<T> condition) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        T result = query.get();
        while (!condition.test(result) && System.nanoTime() - deadline < 0) {
            Thread.sleep(INTERVAL_MILLIS);
            result = query.get();
        }
        return result;
    }
}
