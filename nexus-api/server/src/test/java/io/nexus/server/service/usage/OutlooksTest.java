package io.nexus.server.service.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.UsageOutlook;
import io.nexus.api.v1.UsageTrend;
import io.nexus.server.service.directory.PoolForecast;
import io.nexus.server.service.directory.UnitCounts;
import io.nexus.server.service.directory.UnitStatus.Cause;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OutlooksTest {
    /** The pool has one lease and one more address, whose cause is in the first column. Its net rate is positive. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LEASE        | -1     | 0  | -1       | CRITICAL | full
            RESERVATION  | -1     | 30 | 28512000 | CRITICAL | full, because only reserved or withheld addresses are left
            SHARED_RANGE | -1     | 0  | -1       | WARNING  | only the other allocator has addresses left
            NONE         | -1     | 0  | -1       | ''       | no sustained growth
            NONE         | -1     | 30 | 28512000 | ''       | full in about 11 months if the daily peak keeps growing
            NONE         | 432000 | 30 | 28512000 | ''       | full in about 11 months if the daily peak keeps growing
            NONE         | 18000  | 30 | 28512000 | WARNING  | full in about 5 h at the recent rate
            NONE         | 432000 | 6  | -1       | WARNING  | full in about 5 days at the recent rate
            NONE         | -1     | 30 | 0        | WARNING  | the daily peak has reached the capacity
            NONE         | -1     | 30 | -1       | ''       | not full within ten years at the present trend
            """)
    void outlook_followsFromTheCountsAndBothForecasts(
            Cause other, long recentSeconds, int trendDays, long trendSeconds, String severity, String summary) {
        UsageOutlook outlook = Outlooks.of(
                one(Cause.LEASE).plus(one(other)),
                new PoolForecast(6_344, 100, 3_600, recentSeconds),
                UsageTrend.newBuilder()
                        .setDays(trendDays)
                        .setFullInSeconds(trendSeconds)
                        .build());

        assertThat(outlook.getSummary()).isEqualTo(summary);
        assertThat(outlook.getSeverity()).isEqualTo(severity);
    }

    private static UnitCounts one(Cause cause) {
        return new UnitCounts(Map.of(cause, 1L), List.of());
    }
}
