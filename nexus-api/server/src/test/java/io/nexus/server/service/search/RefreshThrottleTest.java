package io.nexus.server.service.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class RefreshThrottleTest {
    private static final int BACKLOG = 1_000;

    private double pressure = 1;
    private long seconds;
    private final RefreshThrottle throttle =
            new RefreshThrottle(() -> pressure, () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void busyNode_pausesDuringWrites_andThenCatchesUpSlowly() {
        throttle.onWrite();
        assertThat(filtersInOneRound()).isZero();
        seconds++;
        assertThat(filtersInOneRound()).isEqualTo(RefreshThrottle.FILTERS_PER_BUSY_ROUND);
        assertThat(filtersInOneRound()).isEqualTo(RefreshThrottle.FILTERS_PER_BUSY_ROUND);
    }

    @Test
    void spareCpu_liftsTheLimit() {
        pressure = 0;
        throttle.onWrite();
        assertThat(filtersInOneRound()).isEqualTo(BACKLOG);
    }

    @Test
    void search_liftsTheLimitForAMinute() {
        throttle.onSearch();
        throttle.onWrite();
        assertThat(filtersInOneRound()).isEqualTo(BACKLOG);
        seconds += 60;
        assertThat(filtersInOneRound()).isEqualTo(RefreshThrottle.FILTERS_PER_BUSY_ROUND);
    }

    private int filtersInOneRound() {
        BooleanSupplier shouldStop = throttle.newRound();
        int filters = 0;
        while (filters < BACKLOG && !shouldStop.getAsBoolean()) {
            filters++;
        }
        return filters;
    }
}
