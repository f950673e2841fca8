package io.nexus.cluster.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LatencyHistogramTest {
    private final Meters meters = new Meters(MetricNames.base());

    @Test
    void buckets_areCumulative_andIncludeTheirUpperBound() {
        LatencyHistogram histogram = meters.histogram(MetricNames.RADIUS_DURATION, "request", "access");
        histogram.record(100_000);
        histogram.record(100_001);
        histogram.record(10_999_799_999L);

        assertThat(PrometheusText.write(meters)).contains("""
                        # TYPE nexus_radius_duration_seconds histogram
                        nexus_radius_duration_seconds_bucket{request="access",le="0.0001"} 1
                        nexus_radius_duration_seconds_bucket{request="access",le="0.00025"} 2
                        """).contains("""
                        nexus_radius_duration_seconds_bucket{request="access",le="10"} 2
                        nexus_radius_duration_seconds_bucket{request="access",le="+Inf"} 3
                        nexus_radius_duration_seconds_sum{request="access"} 11
                        nexus_radius_duration_seconds_count{request="access"} 3
                        """);
    }

    @Test
    void future_isCountedOnce_whenItSucceedsOrFails() {
        LatencyHistogram histogram = meters.histogram(MetricNames.LOOKUP_DURATION);
        CompletableFuture<String> done = CompletableFuture.completedFuture("found");
        CompletableFuture<String> pending = new CompletableFuture<>();

        assertThat(histogram.recordWhenDone(System.nanoTime(), done)).isSameAs(done);
        assertThat(histogram.recordWhenDone(System.nanoTime(), pending)).isSameAs(pending);
        assertThat(PrometheusText.write(meters)).contains("nexus_lookup_duration_seconds_count 1\n");

        pending.completeExceptionally(new IllegalStateException("no leader"));
        assertThat(PrometheusText.write(meters)).contains("nexus_lookup_duration_seconds_count 2\n");
    }
}
