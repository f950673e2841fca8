package io.nexus.cluster.raft.metrics;

import io.nexus.cluster.metrics.LatencyHistogram;
import io.nexus.cluster.raft.metrics.RatisMetricNames.Match;
import io.nexus.cluster.raft.metrics.RatisMetricNames.Row;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.jspecify.annotations.Nullable;

/**
 * The metric registry that Ratis uses for one component of one replica. It exports only the metrics listed in
 * {@link RatisMetricNames}. Thread-safe.
 */
final class RatisMeterGroup implements RatisMetricRegistry {
    private static final Timekeeper UNTIMED = () -> () -> 0L;
    private static final int MAX_SERIES = 64;

    private final MetricRegistryInfo info;
    private final String nodeId;
    private final @Nullable String segment;
    private final @Nullable LatencyHistogram fsyncHistogram;
    private final Map<String, LongCounter> counters = new ConcurrentHashMap<>();
    private final Map<String, Timekeeper> timers = new ConcurrentHashMap<>();
    private final Map<String, List<Series>> series = new ConcurrentHashMap<>();

    /** One metric value. The peer is null unless the metric is per peer. */
    record Sample(
            String name, @Nullable String segment, @Nullable String peer, double value) {}

    private record Series(String name, @Nullable String peer, DoubleSupplier value) {}

    RatisMeterGroup(MetricRegistryInfo info, Function<String, @Nullable LatencyHistogram> fsyncHistogramOfNode) {
        this.info = info;
        // Ratis names a replica <node>@group-<last twelve hex digits of the group id>. The last four digits are the
        // segment.
        String prefix = info.getPrefix();
        int at = prefix.indexOf("@group-");
        this.nodeId = at < 0 ? prefix : prefix.substring(0, at);
        this.segment = at < 0 ? null : segment(prefix.substring(at + "@group-".length()));
        this.fsyncHistogram = fsyncHistogramOfNode.apply(nodeId);
    }

    String nodeId() {
        return nodeId;
    }

    void collect(List<Sample> samples) {
        for (List<Series> all : series.values()) {
            for (Series one : all) {
                double value = one.value.getAsDouble();
                if (!Double.isNaN(value)) {
                    samples.add(new Sample(one.name, segment, one.peer, value));
                }
            }
        }
    }

    /** Removes the series about other replicas. Ratis adds them again when this replica next becomes the leader. */
    void removeFollowerSeries() {
        series.values().removeIf(all -> all.stream().anyMatch(one -> one.peer != null && !one.peer.equals(nodeId)));
    }

    @Override
    public LongCounter counter(String name) {
        return counters.computeIfAbsent(name, this::newCounter);
    }

    @Override
    public Timekeeper timer(String name) {
        return timers.computeIfAbsent(name, this::newTimer);
    }

    @Override
    public <T> void gauge(String name, Supplier<Supplier<T>> gauge) {
        Match match = findExported(name);
        if (match != null) {
            Row row = match.row();
            Supplier<T> value = gauge.get();
            series.put(name, List.of(new Series(row.gaugeName(), match.peer(), () -> number(value, row.scale()))));
        }
    }

    @Override
    public boolean remove(String name) {
        counters.remove(name);
        timers.remove(name);
        return series.remove(name) != null;
    }

    @Override
    public MetricRegistryInfo getMetricRegistryInfo() {
        return info;
    }

    private LongCounter newCounter(String name) {
        AdderCounter counted = new AdderCounter();
        Match match = findExported(name);
        if (match != null) {
            Row row = match.row();
            series.put(
                    name, List.of(new Series(row.gaugeName(), match.peer(), () -> counted.getCount() * row.scale())));
        }
        return counted;
    }

    private Timekeeper newTimer(String name) {
        Match match = findExported(name);
        if (match == null) {
            return UNTIMED;
        }
        Row row = match.row();
        SumTimer timed = new SumTimer(row.isFsync() ? fsyncHistogram : null);
        series.put(
                name,
                List.of(
                        new Series(row.timeName(), match.peer(), () -> timed.nanos.sum() * 1e-9),
                        new Series(row.countName(), match.peer(), timed.count::sum)));
        return timed;
    }

    private @Nullable Match findExported(String name) {
        if (segment == null || series.size() >= MAX_SERIES) {
            return null;
        }
        return RatisMetricNames.find(info.getMetricsComponentName(), name);
    }

    private static <T> double number(Supplier<T> gauge, double scale) {
        try {
            return gauge.get() instanceof Number number ? number.doubleValue() * scale : Double.NaN;
        } catch (RuntimeException closing) {
            return Double.NaN; // a Ratis gauge may read from a component that is already closed
        }
    }

    private static @Nullable String segment(String digits) {
        try {
            return Long.toString(Long.parseLong(digits, 16) & 0xffff);
        } catch (NumberFormatException notOurs) {
            return null;
        }
    }

    private static final class AdderCounter implements LongCounter {
        private final LongAdder count = new LongAdder();

        @Override
        public void inc(long n) {
            count.add(n);
        }

        @Override
        public void dec(long n) {
            count.add(-n);
        }

        @Override
        public long getCount() {
            return count.sum();
        }
    }

    private static final class SumTimer implements Timekeeper {
        private final LongAdder count = new LongAdder();
        private final LongAdder nanos = new LongAdder();
        private final @Nullable LatencyHistogram histogram;

        SumTimer(@Nullable LatencyHistogram histogram) {
            this.histogram = histogram;
        }

        @Override
        public Context time() {
            long start = System.nanoTime();
            return () -> {
                long taken = System.nanoTime() - start;
                count.increment();
                nanos.add(taken);
                if (histogram != null) {
                    histogram.record(taken);
                }
                return taken;
            };
        }
    }
}
