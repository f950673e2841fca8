package io.nexus.api.cluster.clock;

import io.nexus.statemachine.allocator.state.ClockSteps;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a forward step of the lease clock out of one segment's log, until the log can give that time back to its leases.
 *
 * <p>For example, the node of a single-replica pool returns from a partition, and finds its peers a minute ahead. The leader first
 * reports an offset of a minute. The log then steps, and the leader reports an offset of 0, which gives the minute back. Not
 * thread-safe.
 */
final class StepLimiter {
    /** A BNG's deadline allows for a second. The corrections of a single heartbeat are smaller than this. */
    static final long STEP_MILLIS_MAX = 900;

    /** A log that has an offset gives back any gap of this length. It gives back a smaller offset when that ends. */
    private static final long GAP_MILLIS = ClockSteps.SMALL_OFFSET_MILLIS;

    /** The timestamp that would shorten no lease, at {@link #baseNanos}. */
    private long baseMillis;

    private long baseNanos;
    private long latestMillis = Long.MIN_VALUE;
    private long knownOffsetMillis;

    /** The step that waits for its report; 0 if there is none. */
    private long delayedMillis;

    private boolean hasStepped;

    /** Records the offset from the wall time that the log has applied. */
    void setKnownOffset(long millis) {
        knownOffsetMillis = millis;
        hasStepped &= millis != 0;
    }

    /** Returns the offset that the leader must report before or after a step. */
    OptionalLong offsetToReport() {
        return hasStepped
                ? OptionalLong.of(0)
                : delayedMillis > 0 ? OptionalLong.of(delayedMillis) : OptionalLong.empty();
    }

    /**
     * Continues from the entries of another leader, if the log has any new ones.
     *
     * @param unsteppedMillis the lease clock without the step that the log has yet to make
     */
    void takeOver(long loggedMillis, long unsteppedMillis, long nowNanos) {
        if (loggedMillis > latestMillis) {
            baseMillis = Math.max(unsteppedMillis, loggedMillis - STEP_MILLIS_MAX);
            baseNanos = nowNanos;
            knownOffsetMillis = 0;
            hasStepped = false;
        }
    }

    /**
     * Returns the timestamp for the next entry.
     *
     * @param reports the caller proposes {@link #offsetToReport} next, which must closely follow a short step
     */
    long limit(long wantedMillis, long nowNanos, boolean reports) {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(nowNanos - baseNanos);
        long harmless = baseMillis + elapsed + elapsed * SlewingClock.SLEW_PERCENT / 100;
        long step = wantedMillis - harmless;
        boolean isLarge = step > STEP_MILLIS_MAX;
        boolean steps = isLarge && (reports || step > GAP_MILLIS) && isGivenBack(step);
        hasStepped |= steps;
        delayedMillis = isLarge && !steps ? step : 0;
        if (step < 0 || steps) {
            baseMillis = wantedMillis;
            baseNanos = nowNanos;
            harmless = wantedMillis;
        }
        long stamp = Math.min(wantedMillis, harmless + STEP_MILLIS_MAX);
        latestMillis = Math.max(latestMillis, stamp);
        return stamp;
    }

    private boolean isGivenBack(long stepMillis) {
        return !hasStepped
                && knownOffsetMillis > 0
                && (stepMillis > GAP_MILLIS
                        || (Math.abs(stepMillis - knownOffsetMillis) <= STEP_MILLIS_MAX
                                && knownOffsetMillis <= GAP_MILLIS));
    }
}
