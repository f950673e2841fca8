package io.nexus.server.service.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngPaths;
import io.nexus.statemachine.rows.BngRow;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShownIntervalsTest {
    private static final Bng DIRECT = new Bng("a", "192.0.2.1", "", "192.0.2.1");

    private final ShownIntervals intervals = new ShownIntervals();

    @ParameterizedTest
    @CsvSource({
        "61, 60",
        "90 91 90, 90",
        "300 71 229 301, 300",
        "300 71 229 50 130 95, 300",
        "300 290 285 280 280, 300",
        "1200 60 61 60, 60",
        "71,",
        "0 0 0,",
        "71 500 2000 133,"
    })
    void onlyRegularGaps_showAnInterval(String gaps, Long expected) {
        Stream.of(gaps.split(" ", -1)).forEach(gap -> intervals.add(1, DIRECT, 1_000 * Long.parseLong(gap)));

        assertThat(intervals.seconds(1, DIRECT)).isEqualTo(expected == null ? Long.MAX_VALUE : expected);
    }

    @Test
    void interval_survivesTheCutOverAndTheLastSession() {
        Bng copied = new Bng("a", "192.0.2.1", "", "198.51.100.1");
        BngDirectory directory = new BngDirectory();
        byte[] key = BngRow.key(1, copied);
        directory.apply(
                key,
                new BngRow(copied, null, 1, 0, 1, 1_200_000, 60_000, new BngRow.Heard(0, 0, 0, 0), BngPaths.NONE)
                        .encode());
        directory.apply(key, null);

        assertThat(directory.intervals().seconds(1, DIRECT)).isEqualTo(60);
        assertThat(directory.intervals().seconds(1, Bng.named("a"))).isEqualTo(60);
        assertThat(directory.intervals().seconds(1, Bng.named("b"))).isEqualTo(Long.MAX_VALUE);
        assertThat(directory.intervals().seconds(2, DIRECT)).isEqualTo(Long.MAX_VALUE);
    }
}
