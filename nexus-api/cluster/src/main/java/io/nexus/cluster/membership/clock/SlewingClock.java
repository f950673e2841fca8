package io.nexus.cluster.membership.clock;

import io.nexus.statemachine.rows.ClockRow;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A time of day that advances with the monotonic clock, and approaches a target by changing its rate instead of
 * stepping. It ignores a target that is implausibly far ahead. Not thread-safe.
 */
final class SlewingClock {
    /** A large offset is ignored for this long, so that a step that is soon undone has no effect at all. */
    static final Duration HOLD = Duration.ofMinutes(5);

    /** The maximum rate above real time, which bounds how early a lease can end. */
    static final long SLEW_PERCENT = 1;

    /**
     * The clock sheds a large lead much faster. While it is ahead, callers read an expiry time as later than it really
     * is, and may use an address after its lease has ended.
     */
    private static final long SLOW_DOWN_PERCENT = 90;

    private final long toleranceMillis;
    private long baseMillis;
    /** How far the clock has advanced since {@link #baseMillis}. */
    private long advancedNanos;

    private long updatedNanos;
    /** 1 or -1 while the target is beyond the tolerance in that direction, otherwise 0. */
    private int divergence;

    private long divergedNanos;

    /** @param tolerance an offset up to this is drift, and is slewed away without the {@link #HOLD} */
    SlewingClock(long millis, long nowNanos, Duration tolerance) {
        this.toleranceMillis = tolerance.toMillis();
        this.baseMillis = millis;
        this.updatedNanos = nowNanos;
    }

    /** Advances the clock to {@code nowNanos} and returns its time, in milliseconds since the epoch. */
    long advance(long targetMillis, long nowNanos) {
        long elapsed = nowNanos - updatedNanos;
        updatedNanos = nowNanos;
        advancedNanos += elapsed;

        long offsetMillis = targetMillis - millis();
        int direction = Math.abs(offsetMillis) > toleranceMillis ? Long.signum(offsetMillis) : 0;
        if (direction != divergence) {
            divergence = direction;
            divergedNanos = nowNanos;
        }
        long slewing = divergence == 0 ? elapsed : Math.min(elapsed, nowNanos - divergedNanos - HOLD.toNanos());
        if (slewing > 0 && offsetMillis <= ClockRow.PLAUSIBLE_MILLIS_MAX) {
            long limit = slewing / 100 * (divergence < 0 ? SLOW_DOWN_PERCENT : SLEW_PERCENT);
            advancedNanos += Math.max(-limit, Math.min(limit, TimeUnit.MILLISECONDS.toNanos(offsetMillis)));
        }
        return millis();
    }

    /** Sets the time that the clock had at the last {@link #advance}. */
    void stepTo(long millis) {
        baseMillis = millis;
        advancedNanos = 0;
    }

    private long millis() {
        return baseMillis + TimeUnit.NANOSECONDS.toMillis(advancedNanos);
    }
}
