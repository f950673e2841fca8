package io.nexus.api.client.gateway;

import io.nexus.api.v1.Allocation;
import java.time.Duration;

/**
 * An allocation from a {@link Gateway}'s cache, with its staleness at the time of the lookup. Immutable.
 *
 * @param allocation the allocation as the cluster last reported it
 * @param ageMillis an upper bound on the cache's staleness, or -1 if unknown
 * @param connected false if the watch is disconnected, so that the cache receives no changes
 * @param left the remaining lease time by the local clock; negative for a permanent allocation
 */
public record Cached(Allocation allocation, long ageMillis, boolean connected, Duration left) {
    static final Duration PERMANENT = Duration.ofSeconds(-1);

    /** Returns true if the allocation never expires. */
    public boolean isPermanent() {
        return left.isNegative();
    }
}
