package io.nexus.api.client.gateway;

/**
 * A snapshot of a {@link Gateway}'s state.
 *
 * @param cached the number of cached allocations
 * @param current whether the watch is connected and has completed a snapshot
 * @param ageMillis an upper bound on the cache's staleness, or -1 if unknown
 * @param kept the number of leases that the gateway keeps renewing
 * @param queued the number of queued requests
 * @param refused the total number of requests refused because the queue was full
 */
public record GatewayStats(int cached, boolean current, long ageMillis, int kept, int queued, long refused) {}
