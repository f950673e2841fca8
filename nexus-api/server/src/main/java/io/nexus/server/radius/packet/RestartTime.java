package io.nexus.server.radius.packet;

/**
 * The earliest time at which a BNG may have restarted. A BNG retransmits Accounting-On until it is answered, and may
 * have new sessions by then.
 *
 * @param latestMillis the end of the one-second interval that the packet's times give
 * @param isStated true if the packet states its age; otherwise it may be an unchanged retransmission
 */
public record RestartTime(long millis, long latestMillis, boolean isStated) {
    private static final long MILLIS_PER_SECOND = 1_000;

    /** Covers whole-second delays and clock differences. */
    private static final long SLACK_MILLIS = 5_000;

    /** An older Event-Timestamp comes from a clock that is not set yet, as is usual right after a boot. */
    private static final long EVENT_AGE_MILLIS_MAX = 600_000;

    /** A younger one differs from the arrival only by rounding. */
    private static final long EVENT_AGE_MILLIS_MIN = 2_000;

    public static RestartTime of(RadiusPacket packet, long nowMillis) {
        long received = packet.receivedMillis(nowMillis);
        long delay = Math.min(packet.integer("Acct-Delay-Time"), received / MILLIS_PER_SECOND) * MILLIS_PER_SECOND;
        long eventAge = received - packet.eventSeconds() * MILLIS_PER_SECOND;
        if (eventAge < 0 || eventAge > EVENT_AGE_MILLIS_MAX) {
            eventAge = 0;
        }
        if (delay == 0 && eventAge < EVENT_AGE_MILLIS_MIN) {
            long millis = received - eventAge;
            return new RestartTime(millis, Math.min(nowMillis, millis + MILLIS_PER_SECOND), false);
        }
        long millis = Math.max(1, received - Math.max(delay, eventAge) - SLACK_MILLIS);
        return new RestartTime(millis, millis, true);
    }
}
