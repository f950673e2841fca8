package io.nexus.server.service.directory;

import java.util.List;

/**
 * The rate at which a pool fills, and the time until it is full at that rate.
 *
 * @param perHourNow the net allocations per hour, weighted towards the last hour; negative if the pool is emptying
 * @param perHourDay the same rate, weighted towards the last day
 * @param observedSeconds how long this node has observed the pool
 * @param secondsToFull based on the higher of the last two rates; -1 if the pool is not filling or the observation is too
 *     short
 * @param usedPerHourNow like {@code perHourNow}, for the sum of the allocated and the withheld units
 * @param usedPerHourDay like {@code perHourDay}, for that sum
 */
public record PoolForecast(
        double perHourNow,
        double perHourDay,
        long observedSeconds,
        long secondsToFull,
        double usedPerHourNow,
        double usedPerHourDay) {
    public static final PoolForecast UNKNOWN = new PoolForecast(0, 0, 0, -1);

    private static final long OBSERVED_SECONDS_MIN = 300;

    private static final double SECONDS_PER_HOUR = 3_600;
    /** A pool that would take more than ten years to fill counts as not filling. */
    private static final double HORIZON_SECONDS = 10 * 365.25 * 86_400;

    /** Creates the forecast of a pool in which the number of withheld units does not change. */
    public PoolForecast(double perHourNow, double perHourDay, long observedSeconds, long secondsToFull) {
        this(perHourNow, perHourDay, observedSeconds, secondsToFull, perHourNow, perHourDay);
    }

    PoolForecast withNetRatesOf(PoolForecast leases) {
        return new PoolForecast(
                leases.perHourNow, leases.perHourDay, observedSeconds, secondsToFull, usedPerHourNow, usedPerHourDay);
    }

    /** Returns whether the pool has been observed long enough. Responses omit the rates until then. */
    public boolean isKnown() {
        return isKnown(observedSeconds);
    }

    private static boolean isKnown(long observedSeconds) {
        return observedSeconds >= OBSERVED_SECONDS_MIN;
    }

    /** Returns the forecast for pools that share their free units. It leaves out the rates that are not known yet. */
    public static PoolForecast sum(List<PoolForecast> pools, long freeUnits) {
        List<PoolForecast> known = pools.stream().filter(PoolForecast::isKnown).toList();
        PoolForecast leases = new PoolForecast(
                known.stream().mapToDouble(PoolForecast::perHourNow).sum(),
                known.stream().mapToDouble(PoolForecast::perHourDay).sum(),
                0,
                -1);
        return of(
                        freeUnits,
                        known.stream().mapToDouble(PoolForecast::usedPerHourNow).sum() / SECONDS_PER_HOUR,
                        known.stream().mapToDouble(PoolForecast::usedPerHourDay).sum() / SECONDS_PER_HOUR,
                        pools.stream()
                                .mapToLong(PoolForecast::observedSeconds)
                                .max()
                                .orElse(0),
                        known.stream().anyMatch(pool -> pool.secondsToFull >= 0))
                .withNetRatesOf(leases);
    }

    /**
     * @param freeUnits the number of units that are neither allocated nor withheld
     * @param perSecondNow the net rate over the last hour
     * @param perSecondDay the net rate over the last day
     * @param isGrowing whether the rates are more than fluctuation; see {@link PeakGrowth}
     */
    static PoolForecast of(
            long freeUnits, double perSecondNow, double perSecondDay, long observedSeconds, boolean isGrowing) {
        double fastest = Math.max(perSecondNow, perSecondDay);
        double seconds = freeUnits <= 0 ? 0 : freeUnits / fastest;
        boolean isFilling = isGrowing && isKnown(observedSeconds) && fastest > 0 && seconds <= HORIZON_SECONDS;
        return new PoolForecast(
                perSecondNow * SECONDS_PER_HOUR,
                perSecondDay * SECONDS_PER_HOUR,
                observedSeconds,
                isFilling ? (long) seconds : -1);
    }
}
