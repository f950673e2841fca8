package io.nexus.cli.transfer;

import io.nexus.api.v1.Allocation;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Estimates the cluster's time. The API takes a lease time, not an end, so a client whose clock is ahead would shorten
 * every lease. The first lease that comes back too short sets this clock back, and the import requests the short leases
 * again. A client whose clock is behind only lengthens leases, which is safe. Thread-safe.
 */
final class ClusterClock implements InstantSource {
    private final InstantSource local;
    private final List<ImportRow> shortRows = new ArrayList<>();
    private volatile long leadSeconds;

    ClusterClock(InstantSource local) {
        this.local = local;
    }

    @Override
    public Instant instant() {
        return local.instant().minusSeconds(leadSeconds);
    }

    /** Compares the lease that the cluster has just granted with its row. */
    void observe(ImportRow row, Allocation granted) {
        if (granted.getExpiresAt() != 0 && granted.getExpiresAt() < row.expiresAt()) {
            synchronized (this) {
                shortRows.add(row);
                leadSeconds = Math.max(leadSeconds, local.instant().getEpochSecond() - granted.getLastRenewed());
            }
        }
    }

    /** Returns the rows whose leases end earlier than the file says, and forgets them. */
    synchronized List<ImportRow> takeShortRows() {
        List<ImportRow> taken = List.copyOf(shortRows);
        shortRows.clear();
        return taken;
    }

    /** Returns the seconds by which the local clock is known to be ahead, including the delay of a response. */
    long leadSeconds() {
        return leadSeconds;
    }
}
