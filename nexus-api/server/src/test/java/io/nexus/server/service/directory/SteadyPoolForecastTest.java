package io.nexus.server.service.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A pool has a time until it is full only while it grows. */
final class SteadyPoolForecastTest {
    private final PoolFillRates rates = new PoolFillRates();
    private long nowNanos;

    @Test
    void nearlyFullPool_stopsFillingWhenItLevelsOff() {
        for (int count = 0; count < 54; count++) {
            observe(10, count);
        }
        assertThat(secondsToFull(61)).isBetween(1L, 3_600L);

        observe(300, 54);
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            observe(8, 51 + random.nextInt(7));
            assertThat(secondsToFull(61)).isEqualTo(-1);
        }
    }

    @Test
    void dailyCycle_isNoGrowthAfterTheFirstDay_butHigherPeaksAre() {
        for (int minute = 0; minute < 14 * 1_440; minute++) {
            observe(60, Math.round(7_000 + 1_500 * Math.sin(2 * Math.PI * minute / 1_440)));
            if (minute > 1_440) {
                assertThat(secondsToFull(10_000)).isEqualTo(-1);
            }
        }
        for (int count = 7_000; count < 8_900; count += 10) {
            observe(60, count);
        }
        assertThat(secondsToFull(10_000)).isBetween(3_600L, 10_000L);
    }

    @Test
    void oldPeak_isForgotten() {
        observe(0, 9_000);
        for (int day = 0; day < 10; day++) {
            observe(86_400, 100);
        }
        for (int count = 100; count < 200; count++) {
            observe(60, count);
        }
        assertThat(secondsToFull(10_000)).isPositive();
    }

    private void observe(long afterSeconds, long allocated) {
        nowNanos += TimeUnit.SECONDS.toNanos(afterSeconds);
        rates.observe(1, allocated, nowNanos);
    }

    private long secondsToFull(long size) {
        return rates.forecast(1, size, nowNanos).secondsToFull();
    }
}
