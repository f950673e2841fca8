package io.nexus.cluster.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.nexus.cluster.common.TimeText.DateOrder;
import io.nexus.cluster.common.TimeText.InvalidTimeException;
import io.nexus.cluster.common.TimeText.Kind;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeTextTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-03-01T10:00:00Z",
                "2026-03-01t10:00:00z",
                "2026-03-01T10:00Z",
                "2026-03-01T10Z",
                "2026-03-01 10:00:00 UTC",
                "2026-03-01 10:00 gmt",
                "2026-03-01 11:00:00+01",
                "2026-03-01 11:00:00 +0100",
                "2026-03-01T15:30:00.000+05:30",
                "2026-03-01 10:00:00,000Z",
                "2026-03-01 11:00 Europe/Berlin",
                "2026-03-01T11:00+01:00[Europe/Berlin]",
                "2026-03-01 11:00:00 +0100 CET",
                "2026-03-01 11:00 UTC+1",
                "2026-03-01 15:30 GMT+530",
                "2026-03-01 10:00:00 (UTC)",
                "2026-03-01 05:00 EST",
                "20260301T100000Z",
                "20260301100000Z",
                "20260301T110000+0100",
                "20260301 10:00:00 UTC",
                "2026-W09-7T10:00Z",
                "2026-060T10:00Z",
                "Sun, 01 Mar 2026 05:00:00 -0500",
                "1 Mar 2026 05:00 -0500 (EST)",
                "Sun, 01 Mar 2026 02:00:00 PST",
                "Sunday, 01-Mar-26 10:00:00 GMT",
                "[01/Mar/2026:11:00:00 +0100]",
                "01/Mar/2026:10:00:00 +0000",
                "Sun Mar  1 10:00:00 UTC 2026",
                "Sun Mar  1 11:00:00 AM CET 2026",
                "Sun 01 Mar 2026 07:00:00 PM JST",
                "Sun Mar 1 11:00:00 2026 +0100",
                "Sun Mar  1 13:00:00 +03 2026",
                "March 1st, 2026 at 10am UTC",
                "Sun Mar 01 2026 11:00:00 GMT+0100 (Central European Standard Time)",
                "10:00:00 UTC Sun Mar 1 2026",
                "10:00 1 March 2026 UTC",
                "2026/03/01 10:00:00 UTC",
                "Mar 1, 2026, 10:00\u202fAM UTC",
                "2026-02-28T24:00-10:00",
                "2026-03-01T09:59:60Z",
                " 1772359200 ",
                "1772359200",
                "@1772359200",
                "1772359200.000",
                "1772359200000",
                "1772359200000000",
                "1772359200000000000"
            })
    void readsEveryFormThatNamesItsZone(String text) {
        assertThat(TimeText.parse(text, null, null)).isEqualTo("2026-03-01T10:00:00Z");
        assertThat(TimeText.parseEnd(text, BERLIN, DateOrder.MDY)).isEqualTo("2026-03-01T10:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2034-01-21 10:00:00", "2034-01-21T10:00", "2034/01/21 10:00", "21.01.2034 10:00",
                        "21/01/2034 10:00:00",
                "1/21/2034 10:00 AM", "1/21/34 10:00", "21-Jan-34 10:00", "jan/21/2034 10:00:00", "20340121100000",
                "203401211000", "Sat Jan 21 10:00:00 2034"
            })
    void localTimeNeedsAZone(String text) {
        assertThat(TimeText.parse(text, BERLIN, null)).isEqualTo("2034-01-21T09:00:00Z");
        assertRefused(text, Kind.NO_ZONE, "has no time zone");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2034-01-21", "20340121", "2034/1/21", "21.01.2034", "21 January 2034", "21Jan2034"})
    void leaseThatEndsOnADateLastsThroughThatDay(String text) {
        assertThat(TimeText.parse(text, BERLIN, null)).isEqualTo("2034-01-20T23:00:00Z");
        assertThat(TimeText.parseEnd(text, BERLIN, null)).isEqualTo("2034-01-21T22:59:59Z");
        assertThat(TimeText.parse(text + " UTC", null, null)).isEqualTo("2034-01-21T00:00:00Z");
        assertRefused(text, Kind.NO_ZONE, "has no time zone");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            03/01/2034 10:00 UTC          | AMBIGUOUS_DATE | day or the month
            03.01.2034                    | AMBIGUOUS_DATE | day or the month
            21-01-30 10:00Z               | AMBIGUOUS_DATE | two-digit year
            12/31/99 10:00Z               | MALFORMED      | either century
            2026-03-01 10:00 IST          | NO_ZONE        | IST stands for several
            Sun, 01 Mar 2026 10:00:00 CST | NO_ZONE        | CST stands for several
            2026-03-01 10:00 PST          | NO_ZONE        | PST stands for several
            48965                         | MALFORMED      | serial number
            48965.41667                   | MALFORMED      | serial number
            340121                        | MALFORMED      | shortened date
            Mar  1 10:00:00               | MALFORMED      | has no year
            Mon, 01 Mar 2026 10:00:00 GMT | MALFORMED      | weekday
            21012034                      | MALFORMED      | is not a time
            20341321100000                | MALFORMED      | is not a time
            2026-02-30T10:00:00Z          | MALFORMED      | is not a time
            2026-03-01T10:00:00+19:00     | MALFORMED      | is not a time
            2026-03-01 13:00 PM UTC       | MALFORMED      | is not a time
            2026-03-01 10:00 GMT 0100     | MALFORMED      | is not a time
            2026-03-01 10:00 Mars/Olympus | MALFORMED      | is not a time
            0000-00-00 00:00:00           | MALFORMED      | is not a time
            1.77236E+09                   | MALFORMED      | is not a time
            10:00Z                        | MALFORMED      | is not a time
            yesterday                     | MALFORMED      | is not a time
            ''                            | MALFORMED      | is not a time
            """)
    void refusesWhatItWouldHaveToGuess(String text, Kind kind, String message) {
        assertRefused(text, kind, message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-03-01 UTC             | needs a time of day
            20260301                   | needs a time of day
            2026-03-01 10:00           | has no time zone. Write UTC
            03/01/2026 10:00Z          | Write the year first
            1000                       | is not a time
            +999999999-01-01T00:00:00Z | is not a time
            """)
    void exactTimeNamesItsTimeOfDayAndZone(String text, String message) {
        assertThatExceptionOfType(InvalidTimeException.class)
                .isThrownBy(() -> TimeText.parseExact(text))
                .withMessageContaining(message);
    }

    @Test
    void optionsSettleAmbiguity() {
        assertThat(TimeText.parse("03/01/2034", ZoneOffset.UTC, DateOrder.DMY)).isEqualTo("2034-01-03T00:00:00Z");
        assertThat(TimeText.parse("03/01/30", ZoneOffset.UTC, DateOrder.MDY)).isEqualTo("2030-03-01T00:00:00Z");
        assertThat(TimeText.parse("03/03/2034", ZoneOffset.UTC, null)).isEqualTo("2034-03-03T00:00:00Z");
        assertThat(TimeText.parse("2026-03-01 15:30 IST", ZoneId.of("Asia/Kolkata"), null))
                .isEqualTo("2026-03-01T10:00:00Z");
        assertThatExceptionOfType(InvalidTimeException.class)
                .isThrownBy(() -> TimeText.parse("21/01/2034", BERLIN, DateOrder.MDY))
                .withMessageContaining("month first");
    }

    @Test
    void laterInstantCountsWhenDaylightSavingTimeEnds() {
        assertThat(TimeText.parse("2026-10-25 02:30:00", BERLIN, null)).isEqualTo("2026-10-25T01:30:00Z");
        assertThat(TimeText.parse("25.10.2026 02:30", BERLIN, null)).isEqualTo("2026-10-25T01:30:00Z");
    }

    @Test
    void keepsFractionsAndExtremeValues() {
        assertThat(TimeText.parse("1772359200.25", null, null)).isEqualTo("2026-03-01T10:00:00.250Z");
        assertThat(TimeText.parse("0", null, null)).isEqualTo(Instant.EPOCH);
        assertThat(TimeText.parse("253402300799", null, null)).isEqualTo("9999-12-31T23:59:59Z");
        assertThat(TimeText.parse("+10000-01-01T00:00Z", null, null)).isEqualTo("+10000-01-01T00:00:00Z");
    }

    @Test
    void agreesWithTheFormattersOfTheJdk() {
        Random random = new Random(29);
        List<DateTimeFormatter> formats = List.of(
                DateTimeFormatter.ISO_OFFSET_DATE_TIME,
                DateTimeFormatter.RFC_1123_DATE_TIME,
                DateTimeFormatter.ofPattern("dd/MMM/uuuu:HH:mm:ss Z", Locale.US),
                DateTimeFormatter.ofPattern("EEE MMM ppd hh:mm:ss a xxx uuuu", Locale.US));
        for (int i = 0; i < 500; i++) {
            OffsetDateTime time = Instant.ofEpochSecond(random.nextLong(4_000_000_000L))
                    .atOffset(ZoneOffset.ofTotalSeconds(random.nextInt(-48, 57) * 900));
            for (DateTimeFormatter format : formats) {
                assertThat(TimeText.parse(format.format(time), null, null)).isEqualTo(time.toInstant());
            }
        }
    }

    @Test
    void messageIsShortAndHasNoControlCharacters() {
        assertRefused("\u001b[31m" + "9".repeat(10_000), Kind.MALFORMED, "'?[31m" + "9".repeat(59) + "...'");
    }

    private static void assertRefused(String text, Kind kind, String message) {
        assertThatExceptionOfType(InvalidTimeException.class)
                .isThrownBy(() -> TimeText.parse(text, null, null))
                .withMessageContaining(message)
                .satisfies(refusal -> assertThat(refusal.kind()).isEqualTo(kind));
    }
}
