package io.nexus.api.client.gateway;

import java.time.Duration;
import java.util.List;

/**
 * Configuration of a {@link Gateway}. Immutable. Start with {@link #of}.
 *
 * @param pools the pools and pool groups to cache, or empty for all; any pool that this gateway allocates from is
 *     cached too
 * @param queueMax the maximum number of queued requests; further requests are refused
 * @param parallelMax the maximum number of queued requests that are replayed concurrently
 * @param retryEvery the interval at which the gateway retries queued requests and checks for due renewals
 * @param patience the time that an allocate waits for the cluster if the cache can also serve it
 */
public record GatewaySettings(
        List<String> pools, int queueMax, int parallelMax, Duration retryEvery, Duration patience) {
    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if a limit or {@code retryEvery} is not positive, or {@code patience} is
     *     negative
     */
    public GatewaySettings {
        pools = List.copyOf(pools);
        if (queueMax < 1
                || parallelMax < 1
                || retryEvery.isNegative()
                || retryEvery.isZero()
                || patience.isNegative()) {
            throw new IllegalArgumentException(
                    "queueMax, parallelMax and retryEvery must be positive, and patience must not be negative.");
        }
    }

    /**
     * Returns the defaults: a queue of 10,000 requests, 16 concurrent replays, a retry every second and a 300 ms wait
     * for the cluster.
     *
     * @param pools the pools and pool groups to cache, or empty for all
     */
    public static GatewaySettings of(List<String> pools) {
        return new GatewaySettings(pools, 10_000, 16, Duration.ofSeconds(1), Duration.ofMillis(300));
    }

    /** Returns a copy with the given queue capacity. */
    public GatewaySettings withQueueMax(int limit) {
        return new GatewaySettings(pools, limit, parallelMax, retryEvery, patience);
    }

    /** Returns a copy with the given interval between retries and renewal checks. */
    public GatewaySettings withRetryEvery(Duration interval) {
        return new GatewaySettings(pools, queueMax, parallelMax, interval, patience);
    }

    /** Returns a copy with the given time that an allocate waits before the cache serves it. */
    public GatewaySettings withPatience(Duration limit) {
        return new GatewaySettings(pools, queueMax, parallelMax, retryEvery, limit);
    }
}
