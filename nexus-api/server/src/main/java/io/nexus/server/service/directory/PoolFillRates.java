package io.nexus.server.service.directory;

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
 * Thread-safe.
 */
final class PoolFillRates {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double HOUR_SECONDS = 3_600;
    private static final double DAY_SECONDS = 86_400;

    private final Map<Integer, Rate> rates = new ConcurrentHashMap<>();

    private static final class Rate {
        private final long sinceNanos;
        private final PeakGrowth growth;
        private long lastNanos;
        private long allocated;
        private double hourlySum;
        private double dailySum;

        Rate(long nowNanos, long allocated) {
            this.sinceNanos = nowNanos;
            this.growth = new PeakGrowth(nowNanos, allocated);
            this.lastNanos = nowNanos;
            this.allocated = allocated;
        }

        synchronized void observe(long nowNanos, long newCount) {
            decay(nowNanos);
            hourlySum += newCount - allocated;
            dailySum += newCount - allocated;
            allocated = newCount;
            growth.observe(nowNanos, newCount);
        }

        private void decay(long nowNanos) {
            double seconds = Math.max(0, nowNanos - lastNanos) / NANOS_PER_SECOND;
            hourlySum *= Math.exp(-seconds / HOUR_SECONDS);
            dailySum *= Math.exp(-seconds / DAY_SECONDS);
            lastNanos = Math.max(lastNanos, nowNanos);
        }

        synchronized PoolForecast forecast(long nowNanos, long size) {
            decay(nowNanos);
            double observedSeconds = (nowNanos - sinceNanos) / NANOS_PER_SECOND;
            if (observedSeconds <= 0) {
                return PoolForecast.UNKNOWN;
            }
            return PoolForecast.of(
                    size - allocated,
                    hourlySum / weight(observedSeconds, HOUR_SECONDS),
                    dailySum / weight(observedSeconds, DAY_SECONDS),
                    (long) observedSeconds,
                    growth.isGrowing(nowNanos));
        }

        private static double weight(double observedSeconds, double timeConstantSeconds) {
            return -timeConstantSeconds * Math.expm1(-observedSeconds / timeConstantSeconds);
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
