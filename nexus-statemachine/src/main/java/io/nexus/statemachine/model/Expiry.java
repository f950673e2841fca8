package io.nexus.statemachine.model;

/**
 * The requested end of a credential's validity.
 *
 * @param millis a Unix time, or 0 for never; if {@code isRelative}, the delay after the command's log entry
 */
public record Expiry(long millis, boolean isRelative) {
    /** The end of the year 9999. The bound keeps sums from overflowing. */
    public static final long MILLIS_MAX = 253_402_300_799_999L;

    public static final Expiry NEVER = at(0);

    public Expiry {
        if (millis < 0 || millis > MILLIS_MAX) {
            throw new IllegalArgumentException("An expiry must be between 0 and " + MILLIS_MAX + " ms");
        }
    }

    public static Expiry at(long unixMillis) {
        return new Expiry(unixMillis, false);
    }

    public static Expiry after(long delayMillis) {
        return new Expiry(delayMillis, true);
    }

    /** Returns the value for {@link Credential#expiresMillis}. */
    public long resolve(long nowMillis) {
        return isRelative ? Math.min(nowMillis + millis, MILLIS_MAX) : millis;
    }
}
