package io.nexus.api.client.call;

import java.util.function.DoubleSupplier;

/**
 * Exponential backoff between rounds of attempts. The delay doubles with each round and is drawn from the upper half of
 * its range, so that clients that failed together do not retry together. Immutable.
 *
 * @param random supplies values from 0 (inclusive) to 1 (exclusive)
 */
record Backoff(long firstNanos, long maxNanos, DoubleSupplier random) {
    private static final int DOUBLINGS_MAX = 20;

    /**
     * Returns the delay before the next round.
     *
     * @param rounds the number of failed rounds, at least 1
     * @param hintNanos the delay that the nodes requested, which is a lower bound
     */
    long pauseNanos(int rounds, long hintNanos) {
        long full = Math.min(maxNanos, firstNanos << Math.min(DOUBLINGS_MAX, rounds - 1));
        long jittered = full / 2 + (long) (full / 2.0 * random.getAsDouble());
        return hintNanos <= jittered ? jittered : hintNanos + (long) (hintNanos / 8.0 * random.getAsDouble());
    }
}
