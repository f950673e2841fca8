package io.nexus.cluster.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class TimelineTest {
    private static final long SECOND = 1_000_000_000L;

    private long now = 5 * SECOND;
    private final Timeline timeline = new Timeline(() -> now);

    @Test
    void slots_areToldWhenTheyAreOver_theOldestFirst() {
        timeline.add(20);
        assertThat(timeline.perSecond()).isEmpty();
        now += 10 * SECOND;
        timeline.add(30);
        assertThat(timeline.perSecond()).containsExactly(2);
        now += 20 * SECOND;
        assertThat(timeline.perSecond()).containsExactly(2, 3, 0);
    }

    @Test
    void slots_areNoMoreThanAQuarterOfAnHour() {
        for (int i = 0; i < 1_000; i++) {
            timeline.add(10L * i);
            now += 10 * SECOND;
        }
        double[] told = timeline.perSecond();
        assertThat(told).hasSize(Timeline.SLOTS);
        assertThat(told[0]).isEqualTo(1_000 - Timeline.SLOTS);
        assertThat(told[Timeline.SLOTS - 1]).isEqualTo(999);
    }

    @Test
    void longSilence_leavesNothingOfBefore() {
        timeline.add(10);
        now += 10 * SECOND * Timeline.SLOTS;
        assertThat(timeline.perSecond()[0]).as("just old enough").isEqualTo(1);
        now += 100_000 * SECOND;
        assertThat(Arrays.stream(timeline.perSecond()).sum()).isZero();
    }

    @Test
    void whatIsTakenBack_isNeverBelowZero() {
        timeline.add(-5);
        now += 10 * SECOND;
        assertThat(timeline.perSecond()).containsExactly(0);
    }
}
