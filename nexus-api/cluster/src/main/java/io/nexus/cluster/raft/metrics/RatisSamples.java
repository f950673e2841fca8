package io.nexus.cluster.raft.metrics;

import io.nexus.cluster.metrics.LatencyHistogram;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Exports the Ratis metrics with the node's own metrics, labelled by segment and peer. Thread-safe. */
public final class RatisSamples implements AutoCloseable {
    /** One scrape reads about thirty metrics, so the samples are collected once and cached for this time. */
    private static final long CACHE_TTL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final String nodeId;
    private final Meters meters;
    private final LatencyHistogram fsyncHistogram;
    private Map<String, List<RatisMeterGroup.Sample>> byName = Map.of();
    private long collectedNanos = System.nanoTime() - CACHE_TTL_NANOS;

    public RatisSamples(String nodeId, Meters meters) {
        this.nodeId = nodeId;
        this.meters = meters;
        this.fsyncHistogram = meters.histogram(MetricNames.FSYNC_DURATION);
    }

    /** Registers the metrics. Call it before the Raft groups start. */
    public void register() {
        RatisMeters.addFsyncHistogram(nodeId, fsyncHistogram);
        RatisMetricNames.HELP
                .keySet()
                .forEach(name -> meters.family(
                        name, samples -> byName(name).forEach(sample -> samples.add(sample.value(), labels(sample)))));
    }

    @Override
    public void close() {
        RatisMeters.removeFsyncHistogram(nodeId, fsyncHistogram);
    }

    private synchronized List<RatisMeterGroup.Sample> byName(String name) {
        long now = System.nanoTime();
        if (now - collectedNanos >= CACHE_TTL_NANOS) {
            collectedNanos = now;
            byName = RatisMeters.samples(nodeId).stream().collect(Collectors.groupingBy(RatisMeterGroup.Sample::name));
        }
        return byName.getOrDefault(name, List.of());
    }

    private static String[] labels(RatisMeterGroup.Sample sample) {
        List<String> labels = new ArrayList<>();
        if (sample.segment() != null) {
            labels.addAll(List.of("segment", sample.segment()));
        }
        if (sample.peer() != null) {
            labels.addAll(List.of("peer", sample.peer()));
        }
        return labels.toArray(String[]::new);
    }
}
