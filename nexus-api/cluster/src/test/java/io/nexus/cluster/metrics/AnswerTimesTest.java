package io.nexus.cluster.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.nexus.cluster.metrics.LatencyTimeline.Slot;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AnswerTimesTest {
    private static final long MILLI = 1_000_000L;
    private static final long SLOT = Timeline.SLOT_NANOS;

    private long now = 7;
    private final LatencyTimeline times = new LatencyTimeline(() -> now);

    @Test
    void eachSlot_hasItsOwnNumberAndTimes() {
        for (int i = 1; i <= 100; i++) {
            times.record(i * MILLI);
        }
        now += SLOT;
        times.record(5 * MILLI);
        now += 2 * SLOT;
        List<Slot> slots = times.slots();
        assertThat(slots).hasSize(3);
        assertThat(slots.get(0).perSecond()).isEqualTo(10);
        assertThat(slots.get(0).p50Millis()).isCloseTo(50, within(1.0));
        assertThat(slots.get(0).p99Millis()).isCloseTo(99, within(1.0));
        assertThat(slots.get(1).p99Millis()).isCloseTo(5, within(0.1));
        assertThat(slots.get(2)).isEqualTo(Slot.EMPTY);
    }

    @Test
    void nothingAnswered_isQuiet_howeverLong() {
        assertThat(times.slots()).isEmpty();
        now += 1_000 * SLOT;
        assertThat(times.slots()).hasSize(Timeline.SLOTS).containsOnly(Slot.EMPTY);
    }

    @Test
    void afterALongSilence_whatWasBefore_isGone() {
        times.record(MILLI);
        now += 500 * SLOT;
        times.record(MILLI);
        now += SLOT;
        List<Slot> slots = times.slots();
        assertThat(slots).hasSize(Timeline.SLOTS);
        assertThat(slots.subList(0, Timeline.SLOTS - 1)).containsOnly(Slot.EMPTY);
        assertThat(slots.get(Timeline.SLOTS - 1).perSecond()).isEqualTo(0.1);
    }
}
