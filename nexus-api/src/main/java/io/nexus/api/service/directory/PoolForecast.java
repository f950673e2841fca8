package io.nexus.api.service.directory;

/**
 * How fast a pool fills, and when it is full if that goes on.
 *
 * @param perHourNow allocations less endings per hour, weighted towards the last hour; negative where it empties
 * @param perHourDay the same, weighted towards the last day
 * @param observedSeconds for how long this node has watched the pool; 0: not at all
 * @param secondsToFull by the faster of the two rates; -1: it does not fill, or it was not watched for long enough
 */
public record PoolForecast(double perHourNow, double perHourDay, long observedSeconds, long secondsToFull) {
    public static final PoolForecast UNKNOWN = new PoolForecast(0, 0, 0, -1);

    private static final long OBSERVED_SECONDS_MIN = 300;

    private static final double SECONDS_PER_HOUR = 3_600;
    /** What is further away is no forecast. */
    private static final double SECONDS_MAX = 10 * 365.25 * 86_400;

    /** False while the pool was watched for so short a time that the rates say nothing: nobody is told them then. */
    public boolean isKnown() {
        return isKnown(observedSeconds);
    }

    private static boolean isKnown(long observedSeconds) {
        return observedSeconds >= OBSERVED_SECONDS_MIN;
    }

    /**
     * @param left units that nobody has
     * @param perSecondNow net rate of the last hour
     * @param perSecondDay net rate of the last day
     */
    static PoolForecast of(long left, double perSecondNow, double perSecondDay, long observedSeconds) {
        double fastest = Math.max(perSecondNow, perSecondDay);
        double seconds = left <= 0 ? 0 : left / fastest;
        boolean isFilling = isKnown(observedSeconds) && fastest > 0 && seconds <= SECONDS_MAX;
        return new PoolForecast(
                perSecondNow * SECONDS_PER_HOUR,
                perSecondDay * SECONDS_PER_HOUR,
                observedSeconds,
                isFilling ? (long) seconds : -1);
    }
}
