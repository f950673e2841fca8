package io.nexus.cli.bench.rivals;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

final class ComparisonReportTest {
    private static final PeersOptions OPTIONS = new PeersOptions(
            List.of(), 64, Duration.ZERO, Duration.ZERO, 1, 1_000, 1, 0, false, Path.of("nexus"), 9700, null);

    @Test
    void reportsOnlyRatiosWhoseSystemsWereBothMeasured() throws IOException {
        ComparisonReport report = new ComparisonReport(
                OPTIONS,
                List.of(row("etcd", 400), row("nexus cold", 300), row(RadiusComparison.LOGIN_NEXUS, 100)),
                List.of());
        assertThat(report.ratioLines()).containsExactly("Cold Nexus / warm etcd: 0.75");
        JsonNode json = new ObjectMapper().readTree(report.json());
        assertThat(json.at("/ratios").toString()).isEqualTo("{\"cold_of_etcd\":0.75}");
        assertThat(json.at("/systems/1").has("lookup")).isFalse();
    }

    @Test
    void notesTheColdRateOfEachTenSeconds() {
        assertThat(new ComparisonReport(OPTIONS, List.of(row("nexus cold", 300)), List.of()).notes())
                .containsExactly("Cold start, allocations/s in each 10 s: 100, 200");
    }

    private static Comparison.Row row(String system, int calls) {
        Histogram micros = new Histogram(3);
        micros.recordValueWithCount(1_000, calls);
        List<LoadResult.Tick> ticks = IntStream.rangeClosed(1, 20)
                .mapToObj(second -> new LoadResult.Tick(second + 0.01, second <= 10 ? 100 : 200, 0, 1, 1))
                .toList();
        LoadResult result = new LoadResult(
                new LoadModel.Closed(64), 20, List.of(new LoadResult.Kind("allocate", micros, 0)), Map.of(), 0, ticks);
        return new Comparison.Row(system, system, "", result, 0, null, 0);
    }
}
