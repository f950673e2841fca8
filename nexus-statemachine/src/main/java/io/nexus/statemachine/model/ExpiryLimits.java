package io.nexus.statemachine.model;

import io.nexus.crdt.Internal;
import java.time.Duration;

/**
 * How long a lease may outlast its deadline because its holder could not be heard.
 *
 * @param silenceMillis how long after its deadline a RADIUS session is kept while its BNG is silent
 * @param graceMillis how long after an outage a lease is kept that ran out during the outage
 */
@Internal
public record ExpiryLimits(long silenceMillis, long graceMillis) {
    public static final long MILLIS_MAX = Duration.ofDays(365).toMillis();
    public static final ExpiryLimits DEFAULT = new ExpiryLimits(
            Duration.ofDays(7).toMillis(), Duration.ofMinutes(5).toMillis());

    public ExpiryLimits {
        if (silenceMillis < 0 || silenceMillis > MILLIS_MAX || graceMillis < 0 || graceMillis > MILLIS_MAX) {
            throw new IllegalArgumentException("An expiry limit must be between 0 and 365 days");
        }
    }
}
