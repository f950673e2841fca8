package io.nexus.server.service.usage;

import io.nexus.api.v1.UsageOutlook;
import io.nexus.api.v1.UsageTrend;
import io.nexus.server.service.directory.PoolForecast;
import io.nexus.server.service.directory.UnitCounts;
import io.nexus.server.service.directory.UnitStatus.State;
import java.time.Duration;

/** Concludes from the counts, the recent rates and the trend whether and when a pool or pool group runs out of addresses. Pure. */
final class Outlooks {
    private static final String CRITICAL = "CRITICAL";
    private static final String WARNING = "WARNING";
    private static final Duration WARNING_PERIOD = Duration.ofDays(30);
    private static final double DAYS_PER_MONTH = 365.25 / 12;

    private Outlooks() {}

    /**
     * Prefers the trend to the recent rates, which also rise every morning, unless those rates leave less than a day.
     *
     * @param open the counts of the pools that accept new subscribers
     */
    static UsageOutlook of(UnitCounts open, PoolForecast recent, UsageTrend trend) {
        if (open.size() == 0) {
            return outlook(WARNING, "closed to new subscribers");
        }
        if (open.room() == 0) {
            return outlook(
                    CRITICAL,
                    open.of(State.LEASED) == open.size()
                            ? "full"
                            : "full, because only reserved or withheld addresses are left");
        }
        if (open.of(State.FREE) == 0) {
            return outlook(WARNING, "only the other allocator has addresses left");
        }
        boolean hasTrend = trend.getDays() >= UsageSeries.TREND_DAYS_MIN;
        Duration recentLeft = Duration.ofSeconds(recent.secondsToFull());
        if (!recentLeft.isNegative() && (recentLeft.toDays() == 0 || !hasTrend)) {
            return fullIn(recentLeft, "at the recent rate");
        }
        if (trend.getFullInSeconds() == 0) {
            return outlook(WARNING, "the daily peak has reached the capacity");
        }
        if (trend.getFullInSeconds() > 0) {
            return fullIn(Duration.ofSeconds(trend.getFullInSeconds()), "if the daily peak keeps growing");
        }
        return outlook(
                "",
                hasTrend
                        ? "not full within ten years at the present trend"
                        : recent.isKnown() ? "no sustained growth" : "too early for a forecast");
    }

    private static UsageOutlook fullIn(Duration left, String assumption) {
        return outlook(
                left.compareTo(WARNING_PERIOD) < 0 ? WARNING : "", "full in about " + roughly(left) + " " + assumption);
    }

    private static String roughly(Duration left) {
        long months = Math.round(left.toDays() / DAYS_PER_MONTH);
        if (left.toDays() >= 90) {
            return months >= 24 ? Math.round(months / 12.0) + " years" : months + " months";
        }
        if (left.toDays() >= 3) {
            return left.toDays() + " days";
        }
        return left.toHours() >= 3 ? left.toHours() + " h" : Math.max(1, left.toMinutes()) + " min";
    }

    private static UsageOutlook outlook(String severity, String summary) {
        return UsageOutlook.newBuilder()
                .setSeverity(severity)
                .setSummary(summary)
                .build();
    }
}
