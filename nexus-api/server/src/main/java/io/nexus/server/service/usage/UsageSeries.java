package io.nexus.server.service.usage;

import io.nexus.api.v1.UsageSample;
import io.nexus.api.v1.UsageTrend;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Adds up the samples of several pools, and fits a trend to them. Pure. */
final class UsageSeries {
    private static final long DAY_SECONDS = 86_400;
    private static final int TREND_DAYS_MAX = 30;
    /** A week, so that a weekend alone does not look like growth. */
    static final int TREND_DAYS_MIN = 7;
    /** A day with fewer samples may have missed its peak. */
    private static final int DAY_SAMPLES_MIN = 18;

    private static final double HORIZON_DAYS = 10 * 365.25;

    private UsageSeries() {}

    /**
     * Returns the sums by hour. A pool counts from its first sample on. A later hour that it lacks is left out, because
     * the sum would show a drop that did not happen.
     *
     * @param pools the samples of each pool, oldest first
     */
    static List<UsageSample> sum(List<List<UsageSample>> pools) {
        long[] starts = pools.stream()
                .filter(samples -> !samples.isEmpty())
                .mapToLong(samples -> samples.get(0).getTime())
                .sorted()
                .toArray();
        return pools.stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(UsageSample::getTime))
                .values()
                .stream()
                .filter(hour -> hour.size() == starts.length
                        || starts[hour.size()] > hour.get(0).getTime())
                .map(UsageSeries::total)
                .sorted(Comparator.comparingLong(UsageSample::getTime))
                .toList();
    }

    /** Returns the sum of samples of one hour. */
    static UsageSample total(List<UsageSample> samples) {
        UsageSample.Builder total = UsageSample.newBuilder();
        for (UsageSample sample : samples) {
            total.setTime(sample.getTime())
                    .setAllocated(total.getAllocated() + sample.getAllocated())
                    .setHeld(total.getHeld() + sample.getHeld())
                    .setSize(total.getSize() + sample.getSize())
                    .setDemo(total.getDemo() || sample.getDemo());
        }
        return total.build();
    }

    /**
     * Fits a least-squares line to the daily peaks. Peaks ignore the daily cycle, which dominates the short-term rates.
     * For example, if the peak is 900 now and grows by 10 a day, it reaches a capacity of 1,000 in ten days.
     */
    static UsageTrend trend(List<UsageSample> samples, long capacity, Instant now) {
        long end = UsageFiles.hourOf(now);
        Map<Long, List<UsageSample>> byAge = samples.stream()
                .filter(sample -> end - sample.getTime() < TREND_DAYS_MAX * DAY_SECONDS)
                .collect(Collectors.groupingBy(sample -> (end - sample.getTime()) / DAY_SECONDS));
        List<UsageSample> peaks = byAge.values().stream()
                .filter(day -> day.size() >= DAY_SAMPLES_MIN)
                .map(day -> day.stream().max(Comparator.comparingLong(UsageSample::getAllocated)))
                .flatMap(Optional::stream)
                .toList();
        UsageTrend.Builder trend = UsageTrend.newBuilder().setDays(peaks.size()).setFullInSeconds(-1);
        if (peaks.size() < TREND_DAYS_MIN) {
            return trend.build();
        }
        double meanTime =
                peaks.stream().mapToLong(UsageSample::getTime).average().orElseThrow();
        double meanPeak =
                peaks.stream().mapToLong(UsageSample::getAllocated).average().orElseThrow();
        double covariance = 0;
        double variance = 0;
        for (UsageSample peak : peaks) {
            double days = (peak.getTime() - meanTime) / DAY_SECONDS;
            covariance += days * (peak.getAllocated() - meanPeak);
            variance += days * days;
        }
        double perDay = covariance / variance;
        double peakNow = Math.max(0, meanPeak + perDay * (end - meanTime) / DAY_SECONDS);
        double daysLeft = Math.max(0, capacity - peakNow) / perDay;
        if (perDay > 0 && daysLeft <= HORIZON_DAYS) {
            trend.setFullInSeconds(Math.round(daysLeft * DAY_SECONDS));
        }
        return trend.setPerDay(Math.rint(perDay * 100) / 100)
                .setPeak(Math.round(peakNow))
                .build();
    }
}
