package io.nexus.cluster.raft.workaround;

import static io.nexus.cluster.raft.workaround.CommitIndexDelay.LONG_NANOS;
import static io.nexus.cluster.raft.workaround.CommitIndexDelay.READER_MEMORY_NANOS;
import static io.nexus.cluster.raft.workaround.CommitIndexDelay.SHORT_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CommitIndexDelayTest {
    private static final long BUSY_GAP_NANOS = 10_000_000;
    private static final long QUIET_GAP_NANOS = 80_000_000;

    @Test
    void busyGroup_waitsForItsNextEntry_unlessReadersWait() {
        CommitIndexDelay delay = new CommitIndexDelay(() -> 0);
        long now = System.nanoTime();
        assertThat(delay.nanos(BUSY_GAP_NANOS, now)).isEqualTo(LONG_NANOS);

        delay.readBarrierServed(now);

        assertThat(delay.nanos(BUSY_GAP_NANOS, now + 1)).isEqualTo(SHORT_NANOS);
        assertThat(delay.nanos(BUSY_GAP_NANOS, now + READER_MEMORY_NANOS)).isEqualTo(LONG_NANOS);
    }

    @Test
    void readers_shortenTheDelay_alsoUnderCpuPressure() {
        CommitIndexDelay delay = new CommitIndexDelay(() -> 1);
        long now = System.nanoTime();
        delay.readBarrierServed(now);

        assertThat(delay.nanos(BUSY_GAP_NANOS, now)).isEqualTo(CommitIndexDelay.LONG_WITH_READERS_NANOS);
    }

    @Test
    void quietGroup_waitsOnlyUnderCpuPressure() {
        assertThat(new CommitIndexDelay(() -> 0).nanos(QUIET_GAP_NANOS, System.nanoTime()))
                .isEqualTo(SHORT_NANOS);
        assertThat(new CommitIndexDelay(() -> 1).nanos(QUIET_GAP_NANOS, System.nanoTime()))
                .isEqualTo(LONG_NANOS);
    }
}
