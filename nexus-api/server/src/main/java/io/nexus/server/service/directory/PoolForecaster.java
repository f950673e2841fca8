package io.nexus.server.service.directory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Forecasts when each pool will be full. A pool can fill with withheld addresses while its number of leases stays the same, so the time
 * comes from the sum of both. The net rates that the API reports count only the leases. Thread-safe.
 */
final class PoolForecaster {
    private final PoolFillRates leases = new PoolFillRates();
    private final PoolFillRates used = new PoolFillRates();
    private final Map<Integer, Long> lastLeased = new ConcurrentHashMap<>();

    void observe(int instance, long leased, long withheld, long nowNanos) {
        lastLeased.put(instance, leased);
        leases.observe(instance, leased, nowNanos);
        used.observe(instance, leased + withheld, nowNanos);
    }

    void forget(int instance) {
        lastLeased.remove(instance);
        leases.forget(instance);
        used.forget(instance);
    }

    /** Takes the present number of withheld units, because waits end without any change that the caller could have reported. */
    PoolForecast forecast(int instance, long size, long withheld, long nowNanos) {
        lastLeased.computeIfPresent(instance, (same, leased) -> {
            used.observe(instance, leased + withheld, nowNanos);
            return leased;
        });
        return used.forecast(instance, size, nowNanos).withNetRatesOf(leases.forecast(instance, size, nowNanos));
    }
}
