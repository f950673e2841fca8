package io.nexus.server.service.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.nexus.statemachine.model.Seeded;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What the estimator of rates must be: exact for a steady rate, of the right sign, of a bounded memory. */
final class PoolRatesProperties {
    private static final int POOL = 7;
    private static final long SECOND = 1_000_000_000L;
    private static final long SIZE = 1_000_000;

    private final PoolFillRates rates = new PoolFillRates();
    private long now = 5 * SECOND;
    private long allocated;

    private PoolForecast forecast() {
        return rates.forecast(POOL, SIZE, now);
    }

    private void observe(long seconds, long change) {
        now += seconds * SECOND;
        allocated += change;
        rates.observe(POOL, allocated, now);
    }

    @Test
    void steadyRate_isToldAsItIs_fromTheStartOn_howeverUnevenTheLooks() {
        Seeded.forAll(100, random -> {
            PoolFillRates fresh = new PoolFillRates();
            long perHour = 60 + random.nextInt(6_000);
            long at = 0;
            fresh.observe(POOL, 0, at);
            long end = 7_200L + random.nextInt(200_000);
            while (at < end * SECOND) {
                at += SECOND * (1 + random.nextInt(60));
                fresh.observe(POOL, at / SECOND * perHour / 3_600, at);
            }
            long now = at / SECOND * perHour / 3_600;
            long left = perHour * (1 + random.nextInt(5_000));
            PoolForecast told = fresh.forecast(POOL, now + left, at);
            assertThat(told.perHourNow()).isCloseTo(perHour, within(0.03 * perHour + 5));
            assertThat(told.perHourDay()).isCloseTo(perHour, within(0.03 * perHour + 5));
            assertThat((double) told.secondsToFull())
                    .isCloseTo(left * 3_600.0 / perHour, within(0.1 * left * 3_600.0 / perHour));
        });
    }

    @Test
    void comingAndGoing_thatEvensOut_isNoRate() {
        Seeded.forAll(50, random -> {
            PoolFillRates fresh = new PoolFillRates();
            long at = 0;
            fresh.observe(POOL, 500, at);
            for (int i = 0; i < 5_000; i++) {
                at += 30 * SECOND;
                fresh.observe(POOL, 500 + (i % 2), at);
            }
            assertThat(fresh.forecast(POOL, 1_000, at).perHourDay()).isCloseTo(0, within(2.0));
        });
    }

    @Test
    void pool_thatEmpties_isNotFilling() {
        allocated = 10_000;
        observe(0, 0);
        for (int i = 0; i < 100; i++) {
            observe(60, -5);
        }
        assertThat(forecast().perHourNow()).isNegative();
        assertThat(forecast().secondsToFull()).isEqualTo(-1);
    }

    @Test
    void whatWasLongAgo_isForgotten_andTheDayRemembersLongerThanTheHour() {
        observe(0, 0);
        observe(60, 1_000);
        now += 6 * 3_600 * SECOND;
        PoolForecast later = forecast();
        assertThat(later.perHourNow()).isLessThan(10);
        assertThat(later.perHourDay()).isGreaterThan(50);
        now += 30L * 24 * 3_600 * SECOND;
        assertThat(forecast().perHourDay()).isLessThan(0.01);
    }

    @Test
    void shortObservation_isNoForecast_andAFullPoolIsFull() {
        observe(0, 0);
        observe(10, 100);
        assertThat(forecast().secondsToFull()).isEqualTo(-1);
        observe(600, 100);
        assertThat(forecast().secondsToFull()).isPositive();
        assertThat(rates.forecast(POOL, allocated, now).secondsToFull()).isZero();
        rates.forget(POOL);
        assertThat(forecast()).isEqualTo(PoolForecast.UNKNOWN);
    }

    @Test
    void changes_inAnyOrderOfTime_neverThrow() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 1_000; i++) {
            rates.observe(POOL, random.nextInt(100), random.nextInt(1_000) * SECOND);
        }
        assertThat(rates.forecast(POOL, 100, 2_000 * SECOND).perHourNow()).isFinite();
    }
}
