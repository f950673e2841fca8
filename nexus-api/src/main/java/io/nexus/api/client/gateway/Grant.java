package io.nexus.api.client.gateway;

import io.nexus.api.v1.Allocation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A request of this gateway that started or renewed a lease. It ties the cluster's lease clock to the BNG's monotonic
 * clock, so that the BNG counts the lease from when it sent the request (RFC 2131, section 4.4.1).
 *
 * @param sentNanos when the gateway first sent the request; the cluster applied it later
 * @param renewedSeconds the allocation's {@code last_renewed} in the response
 */
record Grant(long sentNanos, long renewedSeconds) {
    /** The API rounds {@code last_renewed} down and {@code expires_at} up, each by less than a second. */
    private static final long ROUNDING_SECONDS = 2;

    /** While it catches up with the wall clock, the lease clock runs up to 1 % fast. */
    private static final long FAST_CLOCK_DIVISOR = 100;

    /** Returns a lower bound on the time until the cluster can end the lease, which may have been renewed since. */
    Duration remaining(Allocation allocation, long nowNanos) {
        Duration lease = Duration.ofSeconds(allocation.getExpiresAt() - renewedSeconds - ROUNDING_SECONDS);
        return lease.minusMillis(lease.toMillis() / FAST_CLOCK_DIVISOR).minusNanos(nowNanos - sentNanos);
    }

    /** Returns the later of two grants of one allocation. A replayed response does not replace its original. */
    static @Nullable Grant latest(@Nullable Grant incoming, @Nullable Grant existing) {
        return existing == null || (incoming != null && incoming.renewedSeconds > existing.renewedSeconds)
                ? incoming
                : existing;
    }
}
