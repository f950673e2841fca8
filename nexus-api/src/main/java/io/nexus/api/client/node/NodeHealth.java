package io.nexus.api.client.node;

import java.util.function.DoubleSupplier;

/**
 * Tracks one node's health as this client sees it: a moving average of its latency, and a period after a failure during
 * which other nodes are preferred. The period doubles with each consecutive failure, and is jittered so that clients do
 * not return together (AWS Architecture Blog, "Exponential Backoff And Jitter", 2015).
 *
 * <p>Times are {@link System#nanoTime} values. Thread-safe and non-blocking.
 */
final class NodeHealth {
    private static final long MIN_AVOID_NANOS = 100_000_000L;
    private static final long MAX_AVOID_NANOS = 10_000_000_000L;
    private static final int MAX_DOUBLINGS = 7;
    private static final long LATENCY_HALF_LIFE_NANOS = 10_000_000_000L;
    /** The weight of the newest sample in the moving average. */
    private static final double NEW_SAMPLE_WEIGHT = 0.2;

    private final DoubleSupplier random;
    private int consecutiveFailures;
    private long lastFailureNanos;
    private boolean avoided;
    private long avoidUntilNanos;
    private long lastResponseNanos;
    private double latencyNanos;

    /**
     * Creates the state of a healthy node.
     *
     * @param random supplies values from 0 (inclusive) to 1 (exclusive)
     */
    NodeHealth(DoubleSupplier random) {
        this.random = random;
    }

    /** Records a response, which may be an error. */
    synchronized void recordResponse(long nowNanos, long elapsedNanos) {
        consecutiveFailures = 0;
        avoided = false;
        lastResponseNanos = nowNanos;
        latencyNanos =
                latencyNanos == 0 ? elapsedNanos : latencyNanos + NEW_SAMPLE_WEIGHT * (elapsedNanos - latencyNanos);
    }

    /**
     * Records a connection failure or a timeout. While the node is avoided, calls that began before the last failure
     * are ignored, so a connection that breaks with a thousand calls counts once. A call that times out after that
     * period counts again, because the node is still unresponsive.
     */
    synchronized void recordFailure(long nowNanos, long elapsedNanos) {
        boolean beganBeforeLastFailure = consecutiveFailures > 0 && nowNanos - elapsedNanos - lastFailureNanos < 0;
        if (beganBeforeLastFailure && avoidedNanos(nowNanos) > 0) {
            return;
        }
        lastFailureNanos = nowNanos;
        int doublings = Math.min(MAX_DOUBLINGS, consecutiveFailures++);
        long nanos = Math.min(MAX_AVOID_NANOS, MIN_AVOID_NANOS << doublings);
        avoid(nowNanos, nanos / 2 + (long) (nanos / 2.0 * random.getAsDouble()));
    }

    /** Avoids the node for at least the given time. */
    synchronized void avoid(long nowNanos, long nanos) {
        long until = nowNanos + nanos;
        if (!avoided || until - avoidUntilNanos > 0) {
            avoided = true;
            avoidUntilNanos = until;
        }
    }

    /** Returns the remaining time for which other nodes are preferred, or 0. */
    synchronized long avoidedNanos(long nowNanos) {
        return avoided ? Math.max(0, avoidUntilNanos - nowNanos) : 0;
    }

    /**
     * Returns the average latency, or 0 before the first response. The value halves every ten seconds without a
     * response, so that a node that was slow is tried again.
     */
    synchronized long latencyNanos(long nowNanos) {
        long halvings = (nowNanos - lastResponseNanos) / LATENCY_HALF_LIFE_NANOS;
        return (long) latencyNanos >> Math.min(40, Math.max(0, halvings));
    }

    synchronized int consecutiveFailures() {
        return consecutiveFailures;
    }
}
