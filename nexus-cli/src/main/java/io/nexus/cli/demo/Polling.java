package io.nexus.cli.demo;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for the cluster to reach a state. */
final class Polling {
    private static final long INTERVAL_NANOS = Duration.ofMillis(200).toNanos();

    private Polling() {}

    /**
     * Returns the first result that meets the condition. After the timeout it returns the last one, which the caller must
     * check. A failed call is repeated too, because a busy machine can make a single call time out.
     */
    static <T> T until(Duration timeout, Supplier<T> query, Predicate<T> condition) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - deadline < 0) {
            try {
                T result = query.get();
                if (condition.test(result)) {
                    return result;
                }
            } catch (CompletionException e) {
                // If the failure lasts, the last attempt below throws it.
            }
            LockSupport.parkNanos(INTERVAL_NANOS);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
        return query.get();
    }
}
