package io.nexus.statemachine.model;

/**
 * An Interim-Update that arrived on time. It shows that the accounting of its BNG works, so the silence of the BNG's other
 * sessions means something.
 *
 * @param ageMillis how long ago the BNG sent it
 * @param intervalMillis the time since the session's previous report
 * @param isOwnInterval that time is not the interval that the session's pool asks for
 * @param isFirst it is the session's first Interim-Update, which an event may have triggered
 */
public record Heartbeat(long ageMillis, long intervalMillis, boolean isOwnInterval, boolean isFirst) {
    public Heartbeat {
        if (ageMillis < 0
                || ageMillis > Expiry.MILLIS_MAX
                || intervalMillis < 0
                || intervalMillis > Expiry.MILLIS_MAX) {
            throw new IllegalArgumentException("A time of a heartbeat is out of range");
        }
    }
}
