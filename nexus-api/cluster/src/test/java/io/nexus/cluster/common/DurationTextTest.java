package io.nexus.cluster.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {
    @ParameterizedTest
    @CsvSource({"0, 0 s", "600, 10 min", "3610, 1 h 10 s", "201600, 2 d 8 h"})
    void description_omitsEmptyUnits_andIsReadAgain(long seconds, String text) {
        assertThat(DurationText.describe(seconds)).isEqualTo(text);
        assertThat(DurationText.parse(text)).contains(Duration.ofSeconds(seconds));
    }

    @ParameterizedTest
    @CsvSource({
        "500ms, PT0.5S",
        "2h, PT2H",
        "90m, PT90M",
        "5min, PT5M",
        "90 days, P90D",
        "500 ms, PT0.5S",
        "1h30m, PT90M",
        "1.5h, PT90M",
        "7d, P7D",
        "2w, P14D",
        "1m5ms, PT60.005S",
        "0s, PT0S",
        "PT1H30M, PT90M",
        "p1dt0.25s, PT24H0.25S",
        "P1W, P7D"
    })
    void readsUnitsAndIso8601(String text, Duration expected) {
        assertThat(DurationText.parse(text)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "90", "h", "1h30", "30m1h", "-5s", "1M", "1y", "P1M", "P", "PT", "0.5ms", "99999999999d"})
    void refusesOtherText(String text) {
        assertThat(DurationText.parse(text)).isEmpty();
    }

    @Test
    void countIsNeverRounded() {
        assertThat(DurationText.parseCount("90", ChronoUnit.MINUTES)).contains(90L);
        assertThat(DurationText.parseCount("2h", ChronoUnit.MINUTES)).contains(120L);
        assertThat(DurationText.parseCount("500ms", ChronoUnit.SECONDS)).isEmpty();
    }
}
