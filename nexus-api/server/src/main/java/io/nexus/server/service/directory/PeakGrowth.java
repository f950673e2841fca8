package io.nexus.server.service.directory;

import java.time.Duration;

/**
 * Tells a growing pool from one that only fluctuates, or that has filled once and stayed level.
 *
 * <p>A <em>step</em> is a rise above the previous step by more than twice the square root of its count, which is two standard
 * deviations if subscribers come and go independently. From 10,000 allocations, the steps are 10,201, 10,404 and so on. A pool
 * grows from its second step on, until the next step is overdue: it takes twice as long as the last one did. A return to an earlier
 * peak, as on every evening or after a BNG's restart, is therefore no growth. Not thread-safe.
 */
final class PeakGrowth {
    private static final long PATIENCE_NANOS_MIN = Duration.ofMinutes(1).toNanos();

    /** A peak is forgotten if the pool has not come near it for longer than a weekly cycle. */
    private static final long MEMORY_NANOS = Duration.ofDays(8).toNanos();

    private long peak;
    private long nearPeakNanos;
    private int steps;
    private long stepNanos;
    private long patienceNanos;

    PeakGrowth(long nowNanos, long allocated) {
        peak = allocated;
        nearPeakNanos = nowNanos;
    }

    void observe(long nowNanos, long allocated) {
        double fluctuation = 2 * Math.sqrt((double) peak);
        if (allocated - peak > fluctuation) {
            peak = allocated;
            steps++;
            patienceNanos = Math.max(PATIENCE_NANOS_MIN, 2 * (nowNanos - stepNanos));
            stepNanos = nowNanos;
        } else if (nowNanos - nearPeakNanos > MEMORY_NANOS) {
            peak = allocated;
            steps = 0;
        }
        if (peak - allocated <= fluctuation) {
            nearPeakNanos = nowNanos;
        }
    }

    boolean isGrowing(long nowNanos) {
        return steps >= 2 && nowNanos - stepNanos <= patienceNanos;
    }
}
