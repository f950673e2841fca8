package io.nexus.cluster.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskStallDetectorTest {
    private final DiskStallDetector detector = new DiskStallDetector();
    private List<Integer> syncs = List.of();
    private long nowNanos;

    @BeforeEach
    void watch() {
        detector.watch(() -> syncs);
    }

    @Test
    void syncOfFiveSeconds_isAStall_whichEndsThreeSecondsAfterIt() {
        syncs = List.of(1);
        assertThat(stalledAfter(4_900)).isFalse();
        assertThat(stalledAfter(300)).isTrue();
        assertThat(stalledAfter(60_000)).isTrue();
        syncs = List.of();
        assertThat(stalledAfter(2_900)).isTrue();
        assertThat(stalledAfter(200)).isFalse();
    }

    @Test
    void slowDiskThatIsNeverIdle_isNotStalled() {
        for (int sync = 0; sync < 20; sync++) {
            syncs = List.of(sync, sync + 1);
            assertThat(stalledAfter(2_400)).isFalse();
        }
    }

    @Test
    void pauseOfTheProcessDuringASync_isNoStall() {
        syncs = List.of(1);
        stalledAfter(100);
        nowNanos += TimeUnit.SECONDS.toNanos(30);
        assertThat(stalledAfter(1_000)).isFalse();
    }

    private boolean stalledAfter(int millis) {
        for (int passed = 0; passed < millis; passed += 100) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
            detector.tick(nowNanos);
        }
        return detector.stalled();
    }
}
