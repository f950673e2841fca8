package io.nexus.cli.bench.load;

import java.time.Duration;

/**
 * The limits of a load run, which ends when it reaches either the time or the count.
 *
 * @param time the time after which no more calls start
 * @param count the maximum number of calls
 * @param drain the maximum time to wait for the calls in flight after that
 */
public record RunLimits(Duration time, long count, Duration drain) {
    private static final Duration TIME_MAX = Duration.ofHours(24);

    public RunLimits {
        if (time.isNegative() || time.isZero() || time.compareTo(TIME_MAX) > 0 || count < 1) {
            throw new IllegalArgumentException(
                    "A run needs a positive duration of at most 24 hours and at least one call, but got " + time
                            + " and " + count);
        }
    }
}
