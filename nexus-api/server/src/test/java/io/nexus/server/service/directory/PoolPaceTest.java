package io.nexus.server.service.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.nexus.server.service.directory.AllocationRateTracker.PoolRate;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class PoolPaceTest {
    private static final int POOL = 7;
    private static final long SECOND = 1_000_000_000L;

    private long now = SECOND;
    private final AllocationRateTracker pace = new AllocationRateTracker(() -> now);

    @Test
    void comingAndGoing_thatEvensOut_countsWhatComes() {
        pace.onAllocatedCount(POOL, 500);
        for (int second = 0; second < 600; second++) {
            for (int i = 0; i < 20; i++) {
                pace.onAllocationEnded(POOL);
            }
            pace.onAllocatedCount(POOL, 500);
            now += SECOND;
        }
        assertThat(pace.busiest(10))
                .singleElement()
                .satisfies(busy -> assertThat(busy.perSecond()).isCloseTo(20, within(0.5)));
        assertThat(pace.perSecond()).hasSize(60).containsOnly(20);
    }

    @Test
    void whatAPoolHad_whenItWasFirstSeen_didNotJustBegin() {
        pace.onAllocatedCount(POOL, 1_000_000);
        pace.onAllocationEnded(POOL + 1);
        now += 10 * SECOND;
        assertThat(pace.busiest(10)).isEmpty();
        assertThat(Arrays.stream(pace.perSecond()).sum()).isZero();
    }

    @Test
    void busiest_areFirst_andTheQuietAreLeftOut() {
        for (int pool = 1; pool <= 5; pool++) {
            pace.onAllocatedCount(pool, 0);
            pace.onAllocatedCount(pool, 100L * pool);
        }
        assertThat(pace.busiest(3)).extracting(PoolRate::instance).containsExactly(5, 4, 3);
        pace.forget(5);
        assertThat(pace.busiest(1)).extracting(PoolRate::instance).containsExactly(4);
        now += 3_600 * SECOND;
        assertThat(pace.busiest(10)).isEmpty();
    }
}
