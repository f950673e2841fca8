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
    private static final long AVOID_NANOS_MIN = 100_000_000L;
    private static final long AVOID_NANOS_MAX = 10_000_000_000L;
    private static final int DOUBLINGS_MAX = 7;
    private static final long HALVED_NANOS = 10_000_000_000L;
    /** The weight of the newest sample in the moving average. */
    private static final double NEWEST = 0.2;

    private final DoubleSupplier random;
    private int failuresInARow;
    private long failedNanos;
    private boolean avoided;
    private long avoidUntilNanos;
    private long answeredNanos;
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
    synchronized void answered(long nowNanos, long tookNanos) {
        failuresInARow = 0;
        avoided = false;
        answeredNanos = nowNanos;
        latencyNanos = latencyNanos == 0 ? tookNanos : latencyNanos + NEWEST * (tookNanos - latencyNanos);
    }

    /**
     * Records a connection failure or a timeout. While the node is avoided, calls that began before the last failure
     * are ignored, so a connection that breaks with a thousand calls counts once. A call that times out after that
     * period counts again, because the node is still unresponsive.
     */
    synchronized void failed(long nowNanos, long tookNanos) {
        boolean askedBefore = failuresInARow > 0 && nowNanos - tookNanos - failedNanos < 0;
        if (askedBefore && avoidedNanos(nowNanos) > 0) {
            return;
        }
        failedNanos = nowNanos;
        int doublings = Math.min(DOUBLINGS_MAX, failuresInARow++);
        long nanos = Math.min(AVOID_NANOS_MAX, AVOID_NANOS_MIN << doublings);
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
        long halvings = (nowNanos - answeredNanos) / HALVED_NANOS;
        return (long) latencyNanos >> Math.min(40, Math.max(0, halvings));
    }

    synchronized int failuresInARow() {
        return failuresInARow;
    }
}
