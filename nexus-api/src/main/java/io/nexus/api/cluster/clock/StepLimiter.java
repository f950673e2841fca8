package io.nexus.api.cluster.clock;

import java.util.concurrent.TimeUnit;

/**
 * Keeps a forward step of the lease clock out of one segment's log, until the log can give that time back to its leases.
 *
 * <p>For example, the node of a single-replica pool returns from a partition, and finds its peers a minute ahead. The log first
 * stays a minute behind. The leader reports that offset, and then the log steps. A step that is too small to report reaches the
 * log at 1 % of real time. Not thread-safe.
 */
final class StepLimiter {
    /** A BNG's deadline allows for a second. The corrections of a single heartbeat are smaller than this. */
    private static final long STEP_MILLIS_MAX = 900;

    /** A log that has an offset gives back any gap of this length. It gives back a shorter step only if that ends the offset. */
    private static final long GAP_MILLIS = 100_000;

    /** The timestamp that would shorten no lease, at {@link #baseNanos}. */
    private long baseMillis;

    private long baseNanos;
    private long latestMillis = Long.MIN_VALUE;
    private long knownOffsetMillis;

    /** Records the offset from the wall time that the log has applied. */
    void setKnownOffset(long millis) {
        knownOffsetMillis = millis;
    }

    /**
     * Returns the timestamp for the next entry.
     *
     * @param endsOffset the wanted timestamp agrees with the wall time
     */
    long limit(long wantedMillis, boolean endsOffset, long loggedMillis, long nowNanos) {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(nowNanos - baseNanos);
        long harmless = baseMillis + elapsed + elapsed * SlewingClock.SLEW_PERCENT / 100;
        long step = wantedMillis - harmless;
        boolean isGivenBack = knownOffsetMillis > 0
                && (step > GAP_MILLIS || (endsOffset && step <= knownOffsetMillis + STEP_MILLIS_MAX));
        boolean followsAnotherLeader = loggedMillis > latestMillis;
        if (step < 0 || isGivenBack || followsAnotherLeader) {
            baseMillis = wantedMillis;
            baseNanos = nowNanos;
            harmless = wantedMillis;
        }
        long stamp = Math.min(wantedMillis, harmless + STEP_MILLIS_MAX);
        latestMillis = Math.max(latestMillis, stamp);
        return stamp;
    }
}
