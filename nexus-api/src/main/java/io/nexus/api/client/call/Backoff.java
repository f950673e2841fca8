package io.nexus.api.client.call;

import java.util.function.DoubleSupplier;

/**
 * Exponential backoff between rounds of attempts. The delay doubles with each round and is drawn from the upper half of
 * its range, so that clients that failed together do not retry together. Immutable.
 *
 * @param random supplies values from 0 (inclusive) to 1 (exclusive)
 */
record Backoff(long initialNanos, long maxNanos, DoubleSupplier random) {
    private static final int MAX_DOUBLINGS = 20;

    /**
     * Returns the delay before the next round.
     *
     * @param rounds the number of failed rounds, at least 1
     * @param retryAfterNanos the delay that the nodes requested, which is a lower bound
     */
    long delayNanos(int rounds, long retryAfterNanos) {
        long full = Math.min(maxNanos, initialNanos << Math.min(MAX_DOUBLINGS, rounds - 1));
        long jittered = full / 2 + (long) (full / 2.0 * random.getAsDouble());
        return retryAfterNanos <= jittered
                ? jittered
                : retryAfterNanos + (long) (retryAfterNanos / 8.0 * random.getAsDouble());
    }
}
