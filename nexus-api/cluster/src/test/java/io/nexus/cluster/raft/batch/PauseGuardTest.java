package io.nexus.cluster.raft.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PauseGuardTest {
    private static final long START = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(10); // the clock wraps meanwhile

    private final Meters meters = new Meters();
    private final PauseGuard guard = new PauseGuard(
            new PauseGuard.Limits(Duration.ofSeconds(2), Duration.ofSeconds(1)), new ConsensusMetrics(meters));

    @Test
    void refuses_notStarted_no() {
        assertThat(guard.refuses(START)).isFalse();
    }

    @Test
    void refuses_beatsGoOn_no() {
        for (long seconds = 0; seconds <= 20; seconds += 2) {
            guard.tick(at(seconds));
            assertThat(guard.refuses(at(seconds))).isFalse();
            assertThat(guard.refuses(at(seconds + 1))).isFalse();
        }
        assertThat(pauses()).isZero();
    }

    @Test
    void refuses_noBeatForLong_yesBeforeTheNextBeat() {
        guard.tick(at(0));
        assertThat(guard.refuses(at(3))).isTrue();
    }

    @Test
    void refuses_afterAPause_forAMoment() {
        guard.tick(at(0));
        guard.tick(at(9));
        assertThat(guard.refuses(at(9))).isTrue();
        guard.tick(at(10) - 1);
        assertThat(guard.refuses(at(10) - 1)).isTrue();
        guard.tick(at(10));
        assertThat(guard.refuses(at(10))).isFalse();
        assertThat(pauses()).isEqualTo(1);
    }

    @Test
    void refuses_requestReadJustAfterAPause_evenMuchLater() {
        guard.tick(at(0));
        for (long seconds = 9; seconds <= 20; seconds++) {
            guard.tick(at(seconds));
        }
        assertThat(guard.refuses(at(9) - 1)).as("read before the first tick").isTrue();
        assertThat(guard.refuses(at(10) - 1)).isTrue();
        assertThat(guard.refuses(at(10))).isFalse();
        assertThat(guard.refuses(at(0) + 1))
                .as("read before the pause, so its deadline is right")
                .isFalse();
    }

    private long pauses() {
        return meters.counter(ConsensusMetrics.PAUSES).getCount();
    }

    private static long at(long seconds) {
        return START + TimeUnit.SECONDS.toNanos(seconds);
    }
}
