package io.nexus.api.service.radius;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Remembers that this node has <em>dropped</em> an Interim-Update: the node will not commit it, although the BNG may have
 * a response from this node or from FreeRADIUS. The session then looks silent to the cluster. The node's heartbeat replies
 * therefore announce a recent drop, and each leader suspends expiry by silence, as it does for a node that is down. Thread-safe.
 */
public final class DroppedReports {
    /** A segment has this long to elect a leader and to commit the suspension. */
    static final Duration ANNOUNCEMENT = Duration.ofMinutes(2);

    private final LongSupplier nanos;
    private volatile long announcedUntilNanos;

    public DroppedReports(LongSupplier nanos) {
        this.nanos = nanos;
        this.announcedUntilNanos = nanos.getAsLong();
    }

    public void record() {
        announcedUntilNanos = nanos.getAsLong() + ANNOUNCEMENT.toNanos();
    }

    public boolean isAnyRecent() {
        return nanos.getAsLong() - announcedUntilNanos < 0;
    }
}
