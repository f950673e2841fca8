package io.nexus.cluster.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class MetricFamilyTest {
    private final Meters meters = new Meters(MetricNames.base().with(Map.of("x_total", "X", "x_length", "X")));

    @Test
    void beyondTheLimit_theFullestPoolsStay_andTheSameScrapeCountsTheRest() {
        assertThat(PrometheusText.write(meters)).contains("nexus_metrics_capped_total 0\n");
        int pools = Meters.SERIES_MAX + 54;
        meters.family(MetricNames.POOL_UTILIZATION, samples -> {
            for (int i = 1; i <= pools; i++) {
                samples.add((double) i / pools, "pool", "p" + i);
            }
        });

        String text = PrometheusText.write(meters);

        assertThat(text.lines().filter(line -> line.startsWith(MetricNames.POOL_UTILIZATION)))
                .hasSize(Meters.SERIES_MAX);
        assertThat(text)
                .contains("{pool=\"p" + pools + "\"} 1\n", "{pool=\"p55\"}", "nexus_metrics_capped_total 54\n")
                .doesNotContain("{pool=\"p54\"}");
    }

    @Test
    void addedName_isACounterIfItEndsInTotal() {
        meters.family("x_total", samples -> samples.add(1));
        meters.family("x_length", samples -> samples.add(1));

        assertThat(PrometheusText.write(meters)).contains("# TYPE x_total counter\n", "# TYPE x_length gauge\n");
    }
}
