package io.nexus.cluster.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.nexus.cluster.common.TimeText.InvalidTimeException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReportedTimeTest {
    private static final Instant NOW = Instant.parse("2026-11-15T12:00:00Z");

    private static ReportedTime parse(String text, @Nullable String zone) {
        return ReportedTime.parse(text, zone == null ? null : ReportedTime.parseZone(zone), NOW);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-03-01T13:05:00Z                        |
            2026-03-01T14:05+01:00[Europe/Berlin]       |
            2026-03-01 14:05 Europe/Berlin              | Asia/Tokyo
            2026-03-01 14:05 CET                        | America/Chicago
            Date: Sun, 01 Mar 2026 08:05:00 -0500 (EST) |
            Sun, 01 Mar 2026 09:05:00 -0400 (EDT)       |
            [01/Mar/2026:14:05:00 +0100]                |
            Timestamp: 1772370300,                      |
            1772370300000                               | Europe/Berlin
            2026/03/01 14:05:00                         | europe/berlin
            [Sun Mar 01 14:05:00.000000 2026]           | +01:00
            March 1, 2026 8:05 AM                       | UTC-5
            2026-03-01 1:05:00 PM                       | utc
            2026-03-01 18:35 IST                        | Asia/Kolkata
            2026-03-01 13:05 GMT                        | Europe/London
            """)
    void readsTheFormsOfReportsWithoutAWarning(String text, @Nullable String zone) {
        ReportedTime time = parse(text, zone);
        assertThat(time.instant()).isEqualTo("2026-03-01T13:05:00Z");
        assertThat(time.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Mar  1 14:05:00                | Europe/Berlin   | 2026-03-01T13:05:00Z | so 2026 is assumed
            Dec 31 23:00:00 UTC            |                 | 2025-12-31T23:00:00Z | so 2025 is assumed
            2026-07-01 14:05 CET           |                 | 2026-07-01T13:05:00Z | uses CEST on this date
            7/21/2026 2:05 PM EST          |                 | 2026-07-21T19:05:00Z | uses EDT on this date
            2026-07-01 14:05 CST           | America/Chicago | 2026-07-01T19:05:00Z | uses CDT on this date
            2026-10-25 02:30 Europe/Berlin |                 | 2026-10-25T01:30:00Z | 02:30:00+02:00 or 2026-10-25T02:30:00+01:00
            2026-11-16T00:00Z              |                 | 2026-11-16T00:00:00Z | in the future
            """)
    void warnsOfEachAssumption(String text, @Nullable String zone, Instant instant, String warning) {
        ReportedTime time = parse(text, zone);
        assertThat(time.instant()).isEqualTo(instant);
        assertThat(time.warnings()).singleElement().asString().contains(warning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            03/04/2026 2:05 PM        | UTC           | It can mean 2026-04-03T14:05:00Z or 2026-03-04T14:05:00Z.
            03/04/2026 2:05 PM        |               | Write the year first
            2026-10-25 02:30          | Europe/Berlin | occurs twice in Europe/Berlin
            Oct 25 02:30:00           | Europe/Berlin | It can mean 2026-10-25T02:30:00+02:00 or 2026-10-25T02:30:00+01:00.
            2026-03-29T02:30:00       | Europe/Berlin | does not exist in Europe/Berlin
            2026-03-01 14:05 IST      | Europe/Berlin | IST stands for several zones. Set the zone
            2026-03-01 14:05          |               | has no time zone. Set the zone
            Mar  1 14:05:00           |               | has no time zone
            Feb 29 14:05:00           | UTC           | has no year
            2026-03-01                | UTC           | needs a time of day
            2026-02-30 14:05          | UTC           | is not a time
            +999999999-01-01T00:00:00 | UTC           | is not a time
            yesterday                 | UTC           | is not a time
            """)
    void refusesWhatCouldNameTheWrongHolder(String text, @Nullable String zone, String message) {
        assertThatExceptionOfType(InvalidTimeException.class)
                .isThrownBy(() -> parse(text, zone))
                .withMessageContaining(message);
    }

    @Test
    void abbreviationAsTheZone_meansTheSameAsInTheTime() {
        for (String local : List.of("2026-01-01 14:05", "2025-07-01 14:05")) {
            assertThat(ReportedTime.parseIn(local, "CET", NOW)).isEqualTo(parse(local + " CET", null));
        }
        assertThat(ReportedTime.parseIn("2025-07-01 14:05", "cet", NOW).warnings())
                .singleElement()
                .asString()
                .contains("uses CEST");
        assertThat(ReportedTime.parseIn("2025-07-01T14:05:00Z", "CET", NOW).warnings())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Paris", "IST", "Mars/Olympus", "+19:00", "Berlin", ""})
    void zoneIsARegionOrAnOffset(String zone) {
        assertThatExceptionOfType(InvalidTimeException.class)
                .isThrownBy(() -> ReportedTime.parseZone(zone))
                .withMessageContaining("is not a time zone");
    }
}
