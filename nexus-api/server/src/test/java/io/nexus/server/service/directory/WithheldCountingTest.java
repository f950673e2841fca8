package io.nexus.server.service.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.service.directory.UnitStatus.Cause;
import io.nexus.server.service.directory.UnitStatus.State;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how withheld units count as time passes. */
final class WithheldCountingTest {
    @Test
    void waitsEndByTheClock_alsoAfterItWasSetBack() {
        UnitTally tally = new UnitTally();
        tally.add(UnitStatus.of(Cause.QUARANTINE).until(10), 2);
        tally.add(UnitStatus.of(Cause.QUARANTINE).until(20), 3);
        tally.add(UnitStatus.of(Cause.SESSION_TABLES), 1);

        assertThat(List.of(9_999, 10_000, 25_000, 15_000, 0))
                .map(millis -> tally.counts(millis).of(State.WITHHELD))
                .containsExactly(6L, 4L, 1L, 4L, 6L);

        assertThat(tally.withheld(15_000)).isEqualTo(4);
        tally.add(UnitStatus.of(Cause.QUARANTINE).until(10), -2);
        assertThat(tally.counts(15_000).of(State.WITHHELD)).isEqualTo(4);
        assertThat(tally.counts(15_000).of(State.FREE)).isZero();
    }

    @Test
    void poolThatFillsWithWithheldUnits_getsAForecast_andKeepsItsNetRateOfLeases() {
        PoolForecaster forecaster = new PoolForecaster();
        for (int minute = 0; minute <= 60; minute++) {
            forecaster.observe(1, 100, 10L * minute, TimeUnit.MINUTES.toNanos(minute));
        }

        PoolForecast forecast = forecaster.forecast(1, 1_300, 600, TimeUnit.MINUTES.toNanos(60));

        assertThat(forecast.perHourNow()).isZero();
        assertThat(forecast.secondsToFull()).isBetween(3_500L, 3_700L);
        assertThat(PoolForecast.sum(List.of(forecast), 1_200).secondsToFull()).isBetween(7_000L, 7_400L);
    }
}
