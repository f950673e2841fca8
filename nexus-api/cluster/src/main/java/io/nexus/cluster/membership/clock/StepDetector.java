package io.nexus.cluster.membership.clock;

import java.util.ArrayDeque;
import java.util.Deque;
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

    /** More than a leader has in flight. A forgotten timestamp looks like another leader's, which shortens no lease. */
    private static final int STAMPS_MAX = 64;

    /** This node's latest timestamps, newest first. */
    private final Deque<Long> stamps = new ArrayDeque<>();

    private Reference reference = new Reference(0, 0);
    private @Nullable Reference unapplied;
    private long lastLoggedMillis = Long.MIN_VALUE;

    /** The latest timestamp that would shorten no lease, at an instant of the monotonic clock. */
    private record Reference(long millis, long nanos) {
        long at(long nowNanos) {
            long elapsed = TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos);
            return millis + elapsed + elapsed * SlewingClock.SLEW_PERCENT / 100;
        }
    }

    /** True if the log's time comes from another leader, or from before this node's start. */
    boolean isForeign(long loggedMillis) {
        return loggedMillis != lastLoggedMillis && !stamps.contains(loggedMillis);
    }

    /** Continues the log of another leader. Any time beyond {@code trustedMillis} is a step. */
    void takeOver(long trustedMillis, long nowNanos) {
        reference = new Reference(trustedMillis, nowNanos);
        unapplied = null;
    }

    /** Records the timestamp of the next entry. Returns the time from which it steps, if it does. */
    OptionalLong stepFrom(long stampMillis, long loggedMillis, long nowNanos) {
        lastLoggedMillis = loggedMillis;
        stamps.addFirst(stampMillis);
        if (stamps.size() > STAMPS_MAX) {
            stamps.removeLast();
        }
        if (unapplied != null && loggedMillis >= unapplied.millis) {
            reference = unapplied;
            unapplied = null;
        }
        long harmless = reference.at(nowNanos);
        if (stampMillis - harmless > STEP_MILLIS_MAX) {
            if (unapplied == null) {
                unapplied = new Reference(stampMillis, nowNanos);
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
