package io.nexus.server.radius.transport;

import java.util.concurrent.TimeUnit;

/**
 * Detects a sender that deferral would throttle, because of its <em>window</em>: the number of requests that it can have in
 * flight. Such a sender <em>stalls</em>: it sends right after a response, and is then silent while its reports wait.
 *
 * <p>Repeated stalls exempt the sender for as long as it needs more than its window in each cycle. For example, a BNG that
 * stalls at 8 reports in a cycle of 200 ms can send only 40 a second. It stays exempt while it sends 100 a second, but
 * not if it sends 10. Only the endpoint's thread uses it.
 */
final class SenderWindow {
    /** A pause can look like a stall, so every exemption ends. The next check costs the sender a few cycles. */
    private static final long EXEMPTION_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    /** A sender with random gaps often seems to stall in one cycle, but rarely in this many in a row. */
    private static final int STALLS_MIN = 3;

    private static final long STALL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(40);
    /** Each cycle with deferred reports multiplies the estimate by this, so that it follows a window that has shrunk. */
    private static final double WINDOW_DECAY = 0.9;
    /** A window of reports extends an exemption by this part of a cycle, so it ends for a sender that gains nothing. */
    private static final double EXTENSION_CYCLES = 0.75;

    private final long cycleNanos;
    private double window = 1;
    private int deferred;
    private int stalls;
    private long reportNanos;
    private long responseNanos;
    private long stallNanos;
    private long exemptionNanos;

    SenderWindow(long cycleNanos, long now) {
        this.cycleNanos = cycleNanos;
        this.responseNanos = now;
        this.stallNanos = now;
    }

    /** Counts a report towards the exemption. Returns false if the sender is not exempt. */
    boolean extendExemption(long now) {
        if (now - stallNanos >= exemptionNanos) {
            return false;
        }
        reportNanos = now;
        exemptionNanos =
                Math.min(EXEMPTION_NANOS_MAX, exemptionNanos + (long) (EXTENSION_CYCLES * cycleNanos / window));
        return true;
    }

    void deferred(long now) {
        reportNanos = now;
        deferred++;
    }

    void responded(long now) {
        responseNanos = now;
    }

    void endCycle(long endNanos) {
        if (deferred == 0) {
            return;
        }
        window = Math.max(deferred, window * WINDOW_DECAY);
        long reactionNanos = reportNanos - responseNanos; // negative if the sender did not use its last response
        boolean hasStalled = reactionNanos >= 0 && endNanos - reportNanos > Math.max(STALL_NANOS_MIN, reactionNanos);
        stalls = hasStalled ? Math.min(STALLS_MIN, stalls + 1) : 0;
        if (stalls == STALLS_MIN) {
            stallNanos = endNanos;
            exemptionNanos = 2 * cycleNanos;
        }
        deferred = 0;
    }

    boolean isIdle(long now) {
        return now - reportNanos > EXEMPTION_NANOS_MAX;
    }
}
