package io.nexus.api.cluster.clock;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the forward steps in the timestamps of one segment's log, by comparing them with the monotonic clock. An entry can get lost,
 * so every timestamp counts as a step until the log has reached the first of them. Not thread-safe.
 */
final class StepDetector {
    /** A BNG's deadline allows for a second. The corrections of a single heartbeat are smaller than this. */
    static final long STEP_MILLIS_MAX = 900;

    private Reference reference = new Reference(0, 0);
    private @Nullable Step unapplied;
    private long latestMillis = Long.MIN_VALUE;

    /** The latest timestamp that would shorten no lease, at an instant of the monotonic clock. */
    private record Reference(long millis, long nanos) {
        long at(long nowNanos) {
            long elapsed = TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos);
            return millis + elapsed + elapsed * SlewingClock.SLEW_PERCENT / 100;
        }
    }

    private record Step(long toMillis, Reference next) {}

    /** True if the log's time comes from another leader, or from before this node's start. */
    boolean isForeign(long loggedMillis) {
        return loggedMillis > latestMillis;
    }

    /** Continues the log of another leader. Any time beyond {@code trustedMillis} is a step. */
    void takeOver(long loggedMillis, long trustedMillis, long nowNanos) {
        latestMillis = loggedMillis;
        reference = new Reference(trustedMillis, nowNanos);
        unapplied = null;
    }

    /** Records the timestamp of the next entry. Returns the time from which it steps, if it does. */
    OptionalLong stepFrom(long stampMillis, long loggedMillis, long nowNanos) {
        if (unapplied != null && loggedMillis >= unapplied.toMillis) {
            reference = unapplied.next;
            unapplied = null;
        }
        long harmless = reference.at(nowNanos);
        // Leases do not get back the lead of earlier entries, so that lead still counts after the step.
        long tolerated = Math.min(STEP_MILLIS_MAX, Math.max(0, latestMillis - harmless));
        latestMillis = stampMillis;
        if (stampMillis - harmless > STEP_MILLIS_MAX) {
            if (unapplied == null) {
                unapplied = new Step(stampMillis, new Reference(stampMillis - tolerated, nowNanos));
            }
            return OptionalLong.of(harmless);
        }
        unapplied = null;
        if (stampMillis < harmless) {
            reference = new Reference(stampMillis, nowNanos);
        }
        return OptionalLong.empty();
    }
}
