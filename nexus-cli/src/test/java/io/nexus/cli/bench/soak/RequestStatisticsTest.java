package io.nexus.cli.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RequestStatisticsTest {
    @ParameterizedTest
    @CsvSource({"true, 1", "false, 2"})
    void onlyTheOutageOfASingleNodeExcusesAFailure(boolean isSingleNode, long failed) {
        AtomicLong millis = new AtomicLong(100);
        RequestStatistics statistics = new RequestStatistics(isSingleNode, millis::get);
        statistics.onEnded(true, 0, "unanswered");
        statistics.onNodeKilled();
        millis.set(200);
        statistics.onNodeReady();
        millis.set(230);
        statistics.onEnded(true, 199, "unanswered");
        statistics.onEnded(true, 200, null);
        assertThat(statistics.total().failed()).isEqualTo(failed);
        assertThat(statistics.recovery()).isEqualTo(new RequestStatistics.Counts(1, 0, 30));
    }
}
