package io.nexus.api.service.directory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Estimates the net rate at which each pool fills, over the last hour and over the last day.
 *
 * <p>Each rate is the sum of all changes weighted by {@code exp(-age/T)}, divided by the weight of the observed time,
 * {@code T(1-exp(-observed/T))}. The divisor makes a steady rate accurate from the first change on. This is the
 * exponential moving average of an unevenly spaced series (A. Eckner, Algorithms for Unevenly Spaced Time Series,
 * 2012), with the bias correction of D. Kingma and J. Ba, Adam, 2015.
 *
 * <p>Changes that arrive late, for example after an outage, count as current. The state is lost on restart.
 * Thread-safe; uses 56 bytes per pool.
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

    /** Records the pool's current allocated count. */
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
