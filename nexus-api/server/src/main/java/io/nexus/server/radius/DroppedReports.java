package io.nexus.server.radius;

import io.nexus.cluster.error.Problems;
import io.nexus.cluster.error.StatusTable;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Remembers that this node has <em>dropped</em> a Start or Interim-Update: the report may not reach all leases of its session,
 * although the BNG may have a response from this node or from FreeRADIUS. The session then looks silent to the cluster, or is
 * unknown. The node's heartbeat replies therefore announce a recent drop, and each leader suspends expiry by silence, as it does
 * for a node that is down. Thread-safe.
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

    /** Only a fault of the cluster counts. A caller could otherwise suspend other tenants' expiry with an invalid report. */
    void recordFailure(Throwable thrown) {
        if (StatusTable.row(Problems.of(thrown).reason()).http() >= 500) {
            record();
        }
    }

    public boolean isAnyRecent() {
        return nanos.getAsLong() - announcedUntilNanos < 0;
    }
}
