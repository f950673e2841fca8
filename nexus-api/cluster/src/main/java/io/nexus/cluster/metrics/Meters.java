package io.nexus.cluster.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one node. It wraps a Dropwizard registry and encodes labels in the metric name, as {@code
 * name{k="v",…}}. A name must be declared in {@link MetricNames}.
 *
 * <p>The number of series per name is limited. Beyond the limit, counters and timers are aggregated under the label
 * value {@code _other}, gauges are dropped, and a {@link Family} keeps its highest values. Thread-safe.
 */
public final class Meters {
    /** The maximum number of series per name. Timers have a lower limit, because each has a histogram. */
    static final int SERIES_MAX = 1_000;

    static final int TIMERS_MAX = 100;
    static final String OTHER = "_other";
    /** Labels with unbounded cardinality. All other labels have only a few values. */
    private static final Set<String> UNBOUNDED_LABELS = Set.of("pool", "peer", "owner");

    private final MetricRegistry registry = new MetricRegistry();
    private final @Nullable MetricNames names;
    private final Map<String, AtomicInteger> seriesCounts = new ConcurrentHashMap<>();
    private final Map<String, Family> families = new ConcurrentHashMap<>();
    private final Map<String, LatencyHistogram> histograms = new ConcurrentHashMap<>();
    /** Caches counters and timers by name and labels, because encoding the name costs more than the update. */
    private final Map<SeriesKey, Metric> cache = new ConcurrentHashMap<>();

    private record SeriesKey(String name, List<String> labels) {}

    private final LatencyTimeline allocateLatency = new LatencyTimeline(System::nanoTime);

    /** Creates a registry that accepts any name, for component tests. */
    public Meters() {
        this.names = null;
    }

    public Meters(MetricNames names) {
        this.names = names;
        countCapped(0);
    }

    public MetricRegistry registry() {
        return registry;
    }

    /**
     * Returns the counter with these labels, and creates it on first use.
     *
     * @param labels alternating keys and values
     */
    public Counter counter(String name, String... labels) {
        SeriesKey key = new SeriesKey(name, List.of(labels));
        return cache.get(key) instanceof Counter counter
                ? counter
                : cached(key, registry.counter(seriesName(name, SERIES_MAX, labels)), labels);
    }

    /**
     * Counts a rejected request.
     *
     * @param reason the error reason; null, for a success or an unknown reason, counts nothing
     */
    public void countRejection(@Nullable String reason) {
        if (reason != null) {
            counter(MetricNames.REJECTIONS, "reason", reason).inc();
        }
    }

    /** Returns the timer with these labels, and creates it on first use. It is exported in seconds. */
    public Timer timer(String name, String... labels) {
        SeriesKey key = new SeriesKey(name, List.of(labels));
        return cache.get(key) instanceof Timer timer
                ? timer
                : cached(key, registry.timer(seriesName(name, TIMERS_MAX, labels), HdrTimer::new), labels);
    }

    /**
     * Returns the histogram with these labels, and creates it on first use. The label values must be constants, because
     * no series limit applies.
     */
    public LatencyHistogram histogram(String name, String... labels) {
        return histograms.computeIfAbsent(encoded(name, labels), encoded -> {
            requireDeclared(name);
            return new LatencyHistogram();
        });
    }

    /** Caches the metric unless it is the {@code _other} series, to which any number of label values may map. */
    private <M extends Metric> M cached(SeriesKey key, M metric, String... labels) {
        if (registry.getMetrics().get(encoded(key.name, labels)) == metric) {
            cache.put(key, metric);
        }
        return metric;
    }

    /** Returns the rate and latency of allocate requests to all pools over the last 15 minutes. */
    public LatencyTimeline allocateLatency() {
        return allocateLatency;
    }

    /** Registers a gauge, replacing one with the same name and labels. The gauge must not block. */
    public void gauge(String name, Gauge<? extends Number> gauge, String... labels) {
        String encoded = encoded(requireDeclared(name), labels);
        if (registry.remove(encoded) || tryAddSeries(name, SERIES_MAX)) {
            registry.register(encoded, gauge);
        }
    }

    /**
     * Registers a collector for gauges or counters whose label values come and go, replacing one with the same name. It
     * runs at each scrape and must not block for long.
     */
    public void family(String name, Family family) {
        families.put(requireDeclared(name), family);
    }

    /** Reports the current samples of one metric name. */
    @FunctionalInterface
    public interface Family {
        void collect(Samples samples);
    }

    /** Receives the samples of a {@link Family}. */
    @FunctionalInterface
    public interface Samples {
        /**
         * Adds one sample.
         *
         * @param labels alternating keys and values
         */
        void add(double value, String... labels);
    }

    Map<String, Family> families() {
        return families;
    }

    /** Returns the histograms by encoded name. */
    Map<String, LatencyHistogram> histograms() {
        return histograms;
    }

    void countCapped(int series) {
        registry.counter(MetricNames.METRICS_CAPPED).inc(series);
    }

    MetricNames.@Nullable Metric describe(String name) {
        return names == null ? null : names.find(name);
    }

    /** Returns the encoded name of the series, or that of the {@code _other} series if the limit is reached. */
    private String seriesName(String name, int max, String... labels) {
        String encoded = encoded(name, labels);
        if (registry.getMetrics().get(encoded) != null) {
            return encoded;
        }
        requireDeclared(name);
        if (labels.length == 0 || tryAddSeries(name, max)) {
            return encoded;
        }
        return encoded(name, overflowLabels(labels));
    }

    private boolean tryAddSeries(String name, int max) {
        boolean admitted =
                seriesCounts.computeIfAbsent(name, n -> new AtomicInteger()).getAndUpdate(n -> Math.min(n + 1, max))
                        < max;
        if (!admitted) {
            countCapped(1);
        }
        return admitted;
    }

    private static String[] overflowLabels(String... labels) {
        boolean hasUnboundedLabel = false;
        for (int i = 0; i < labels.length; i += 2) {
            hasUnboundedLabel |= UNBOUNDED_LABELS.contains(labels[i]);
        }
        String[] others = labels.clone();
        for (int i = 0; i < labels.length; i += 2) {
            if (!hasUnboundedLabel || UNBOUNDED_LABELS.contains(labels[i])) {
                others[i + 1] = OTHER;
            }
        }
        return others;
    }

    private String requireDeclared(String name) {
        if (names != null && names.find(name) == null) {
            throw new IllegalArgumentException("The metric " + name + " is not declared in MetricNames.");
        }
        return name;
    }

    static String encoded(String name, String... labels) {
        if (labels.length == 0) {
            return name;
        }
        StringBuilder out = new StringBuilder(name).append('{');
        for (int i = 0; i < labels.length; i += 2) {
            out.append(i == 0 ? "" : ",").append(labels[i]).append("=\"");
            escape(labels[i + 1], out);
            out.append('"');
        }
        return out.append('}').toString();
    }

    private static void escape(String value, StringBuilder out) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '\\' -> out.append("\\\\");
                case '"' -> out.append("\\\"");
                case '\n' -> out.append("\\n");
                default -> out.append(c);
            }
        }
    }

    /** Returns the sum of all durations, or NaN if the metric does not keep one. */
    static double sumSeconds(Metric metric) {
        return metric instanceof HdrTimer timer ? timer.sumSeconds() : Double.NaN;
    }
}
