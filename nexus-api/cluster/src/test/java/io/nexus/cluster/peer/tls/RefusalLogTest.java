package io.nexus.cluster.peer.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
    private final Meters meters = new Meters();
    private final List<String> reported = new ArrayList<>();
    private long now;
    private final RefusalLog log =
            new RefusalLog(meters, (port, subject, source, reason) -> reported.add(reason), () -> now);

    @Test
    void countsEveryRefusalAndReportsALimitedNumberEachMinute() {
        log.record("peer", "CN=a", null, "two\nlines");
        log.record("peer", "CN=a", null, "two\nlines");
        assertThat(reported).containsExactly("two?lines");

        for (int i = 0; i < 98; i++) {
            log.record("peer", "CN=a", null, "reason " + i);
        }
        assertThat(reported).hasSize(RefusalLog.LINES_PER_WINDOW);
        assertThat(meters.counter(MetricNames.PEER_REFUSALS, "port", "peer").getCount())
                .isEqualTo(100);

        now += TimeUnit.MINUTES.toNanos(1);
        log.record("peer", "CN=a", null, "two\nlines");
        assertThat(reported).hasSize(RefusalLog.LINES_PER_WINDOW + 1);
    }
}
