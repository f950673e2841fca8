package io.nexus.cluster.replication.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.replication.sink.UpstreamMonitor.Health;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Times are in milliseconds; the watch looks every quarter of a second, as the feed does. */
class UpstreamWatchTest {
    private static final long STEP = 250;

    private final UpstreamMonitor watch = new UpstreamMonitor();
    private long now = 1_000_000;
    private long heard = now;
    private long seq = 100;

    @BeforeEach
    void choose() {
        watch.reset(nanos(now));
    }

    @Test
    void silentForMoreThanThreeSeconds_isLeft() {
        assertThat(lookFor(3_000, 100, 100)).isEqualTo(Health.FINE);
        assertThat(lookFor(250, 100, 100)).isEqualTo(Health.SILENT);
    }

    @Test
    void headOfABranchThatIsOver_countsNoMore() {
        speaks(STEP, 100, 500);
        choose();
        seq = 50;
        assertThat(speaks(4_000, 50, 50)).isEqualTo(Health.FINE);
    }

    @Test
    void upstreamThatStaysBehindTheBestNode_isLeftAboutASecondAfterHalfASecond() {
        assertThat(speaks(2_000, 100, 200)).isEqualTo(Health.FINE);
        assertThat(speaks(250, 100, 200)).isEqualTo(Health.LAGGING);
    }

    @Test
    void upstreamThatIsAlwaysAMomentBehind_stays() {
        for (int i = 0; i < 100; i++) {
            seq += 10;
            assertThat(speaks(STEP, seq, seq + 10)).isEqualTo(Health.FINE);
        }
    }

    @Test
    void upstreamThatGoesOnButAlwaysASecondBehind_isLeft() {
        Health finding = Health.FINE;
        for (int i = 0; i < 12 && finding == Health.FINE; i++) {
            seq += 10;
            finding = speaks(STEP, seq, seq + 40);
        }
        assertThat(finding).isEqualTo(Health.LAGGING);
    }

    @Test
    void upstreamThatSaidNothingOfItsPosition_isJudgedByWhatComes() {
        assertThat(speaks(2_750, -1, 200)).isEqualTo(Health.FINE);
        assertThat(speaks(750, -1, 200)).isEqualTo(Health.OVERTAKEN);
    }

    @Test
    void anotherUpstream_isJudgedAnew() {
        assertThat(speaks(1_500, 100, 200)).isEqualTo(Health.FINE);
        choose();
        assertThat(speaks(1_500, 100, 200)).isEqualTo(Health.FINE);
    }

    private Health speaks(long millis, long upstreamSeq, long best) {
        Health finding = Health.FINE;
        for (long passed = 0; passed < millis; passed += STEP) {
            heard = now + STEP;
            finding = lookFor(STEP, upstreamSeq, best);
        }
        return finding;
    }

    private Health lookFor(long millis, long upstreamSeq, long best) {
        now += millis;
        return watch.check(nanos(now), nanos(heard), seq, upstreamSeq, best);
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
