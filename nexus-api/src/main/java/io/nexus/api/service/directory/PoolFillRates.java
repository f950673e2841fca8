package io.nexus.api.service.directory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How fast the pools fill, as this node sees it: for each pool a net rate over the last hour and one over the last day.
 * Each is the sum of all changes weighted by {@code exp(-age/T)}, divided by the weight of the time that was observed,
 * {@code T(1-exp(-observed/T))}, so that a steady rate is told as it is from the first change on. (The exponential moving
 * average of an unevenly spaced series: A. Eckner, Algorithms for Unevenly Spaced Time Series, 2012; with the correction
 * of its start that is usual since D. Kingma and J. Ba, Adam, 2015.) 56 bytes a pool. Any thread may observe and ask.
 *
 * <p>What this node hears late, after it was away, counts as if it had just happened. It forgets all with its process.
 */
final class PoolFillRates {
    private static final double NANOS = 1e9;
    private static final double HOUR = 3_600;
    private static final double DAY = 86_400;

    private final Map<Integer, Rate> rates = new ConcurrentHashMap<>();

    private static final class Rate {
        private final long sinceNanos;
        private long lastNanos;
        private long allocated;
        private double hour;
        private double day;

        Rate(long nowNanos, long allocated) {
            this.sinceNanos = nowNanos;
            this.lastNanos = nowNanos;
            this.allocated = allocated;
        }

        synchronized void observe(long nowNanos, long now) {
            decay(nowNanos);
            hour += now - allocated;
            day += now - allocated;
            allocated = now;
        }

        private void decay(long nowNanos) {
            double seconds = Math.max(0, nowNanos - lastNanos) / NANOS;
            hour *= Math.exp(-seconds / HOUR);
            day *= Math.exp(-seconds / DAY);
            lastNanos = Math.max(lastNanos, nowNanos);
        }

        synchronized PoolForecast forecast(long nowNanos, long size) {
            decay(nowNanos);
            double observed = (nowNanos - sinceNanos) / NANOS;
            if (observed <= 0) {
                return PoolForecast.UNKNOWN;
            }
            return PoolForecast.of(
                    size - allocated, hour / weight(observed, HOUR), day / weight(observed, DAY), (long) observed);
        }

        private static double weight(double observed, double time) {
            return -time * Math.expm1(-observed / time);
        }
    }

    /** So many are allocated in the pool now. */
    void observe(int instance, long allocated, long nowNanos) {
        Rate rate = rates.computeIfAbsent(instance, i -> new Rate(nowNanos, allocated));
        rate.observe(nowNanos, allocated);
    }

    void forget(int instance) {
        rates.remove(instance);
    }

    PoolForecast forecast(int instance, long size, long nowNanos) {
        Rate rate = rates.get(instance);
        return rate == null ? PoolForecast.UNKNOWN : rate.forecast(nowNanos, size);
    }
}
