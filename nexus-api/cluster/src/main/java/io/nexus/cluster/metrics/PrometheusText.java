package io.nexus.cluster.metrics;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metered;
import com.codahale.metrics.Metric;
import com.codahale.metrics.Sampling;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes {@link Meters} in the Prometheus text format 0.0.4. Stateless; a scrape takes milliseconds.
 *
 * <p>The writer of the Prometheus client 1.10.0 spells the bucket {@code le="1"} as {@code le="1.0"}, which Prometheus 2 stores as
 * another series. It would also replace only the printing, and need code that converts the meters to its types.
 */
public final class PrometheusText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private static final Logger LOG = LoggerFactory.getLogger(PrometheusText.class);
    private static final double[] QUANTILES = {0.5, 0.9, 0.99, 0.999};
    private static final double NANOS_PER_SECOND = 1e9;
    /** What Prometheus does not allow in a name, such as the dots and dashes in libraries' metric names. */
    private static final Pattern ILLEGAL_IN_NAME = Pattern.compile("^[0-9]|[^a-zA-Z0-9_:]");

    private PrometheusText() {}

    public static String write(Meters meters) {
        Map<String, MetricBlock> blocks = new TreeMap<>();
        // Families come first, so that this scrape already counts the series that it omits.
        meters.families().forEach((name, family) -> addFamily(blocks, meters, name, family));
        meters.registry().getMetrics().forEach((encoded, metric) -> addMetric(blocks, encoded, metric));
        meters.histograms().forEach((encoded, histogram) -> addHistogram(blocks, encoded, histogram));
        StringBuilder out = new StringBuilder(16_384);
        blocks.forEach((name, block) -> block.write(name, meters.describe(name), out));
        return out.toString();
    }

    private static void addMetric(Map<String, MetricBlock> blocks, String encoded, Metric metric) {
        String name = nameOf(encoded);
        String labels = labelsOf(encoded);
        MetricBlock block = blocks.computeIfAbsent(name, n -> new MetricBlock(type(metric)));
        try {
            if (metric instanceof Gauge<?> gauge) {
                if (gauge.getValue() instanceof Number value) {
                    block.sample(name, labels, value.doubleValue());
                }
            } else if (metric instanceof Sampling sampling) {
                addSummary(block, name, labels, sampling);
            } else if (metric instanceof Counting counting) {
                block.sample(name, labels, (double) counting.getCount());
            }
        } catch (RuntimeException e) {
            // One failing gauge must not fail the whole scrape.
            LOG.atDebug().addKeyValue("metric", encoded).setCause(e).log("Could not read a metric");
        }
    }

    private static void addSummary(MetricBlock block, String name, String labels, Sampling sampling) {
        Snapshot snapshot = sampling.getSnapshot();
        boolean isTimer = sampling instanceof Timer;
        for (double quantile : QUANTILES) {
            String quantileLabels = withLabel(labels, "quantile", Double.toString(quantile));
            double value = snapshot.size() == 0 ? Double.NaN : snapshot.getValue(quantile);
            block.sample(name, quantileLabels, isTimer ? value / NANOS_PER_SECOND : value);
        }
        double sum = Meters.sumSeconds((Metric) sampling);
        if (!Double.isNaN(sum)) {
            block.sample(name + "_sum", labels, sum);
        }
        if (sampling instanceof Counting counting) {
            block.sample(name + "_count", labels, (double) counting.getCount());
        }
    }

    private static void addHistogram(Map<String, MetricBlock> blocks, String encoded, LatencyHistogram histogram) {
        String name = nameOf(encoded);
        String labels = labelsOf(encoded);
        MetricBlock block = blocks.computeIfAbsent(name, n -> new MetricBlock(MetricNames.Type.HISTOGRAM));
        long[] counts = histogram.cumulativeCounts();
        for (int i = 0; i < counts.length; i++) {
            block.sample(name + "_bucket", withLabel(labels, "le", LatencyHistogram.BOUND_LABELS.get(i)), (double)
                    counts[i]);
        }
        block.sample(name + "_sum", labels, histogram.sumSeconds());
        block.sample(name + "_count", labels, (double) counts[counts.length - 1]);
    }

    private static void addFamily(Map<String, MetricBlock> blocks, Meters meters, String name, Meters.Family family) {
        MetricNames.Metric described = meters.describe(name);
        MetricNames.Type type = described == null ? MetricNames.Type.GAUGE : described.type();
        MetricBlock block = blocks.computeIfAbsent(name, n -> new MetricBlock(type));
        List<Sample> samples = new ArrayList<>();
        try {
            family.collect((value, labels) -> samples.add(new Sample(labelsOf(Meters.encoded(name, labels)), value)));
        } catch (RuntimeException e) {
            LOG.atDebug().addKeyValue("metric", name).setCause(e).log("Could not read a metric");
        }
        if (samples.size() > Meters.SERIES_MAX) {
            // The highest values stay, so that alerts still see the fullest pools.
            samples.sort(Comparator.comparingDouble(Sample::value).reversed());
            meters.countCapped(samples.size() - Meters.SERIES_MAX);
        }
        samples.stream().limit(Meters.SERIES_MAX).forEach(sample -> block.sample(name, sample.labels, sample.value));
    }

    private static String nameOf(String encoded) {
        int brace = encoded.indexOf('{');
        return ILLEGAL_IN_NAME
                .matcher(brace < 0 ? encoded : encoded.substring(0, brace))
                .replaceAll("_");
    }

    private static String labelsOf(String encoded) {
        int brace = encoded.indexOf('{');
        return brace < 0 ? "" : encoded.substring(brace + 1, encoded.length() - 1);
    }

    private static String withLabel(String labels, String key, String value) {
        return labels + (labels.isEmpty() ? "" : ",") + key + "=\"" + value + '"';
    }

    private static MetricNames.Type type(Metric metric) {
        if (metric instanceof Sampling) {
            return MetricNames.Type.SUMMARY;
        }
        return metric instanceof Gauge<?> || !(metric instanceof Counting) || metric instanceof Metered
                ? MetricNames.Type.GAUGE
                : MetricNames.Type.COUNTER;
    }

    private record Sample(String labels, double value) {}

    /** The samples of one metric name, which the format requires to be contiguous. */
    private static final class MetricBlock {
        private final MetricNames.Type type;
        private final List<String> lines = new ArrayList<>();

        MetricBlock(MetricNames.Type type) {
            this.type = type;
        }

        void sample(String name, String labels, double value) {
            lines.add(name + (labels.isEmpty() ? "" : "{" + labels + "}") + " " + number(value) + "\n");
        }

        void write(String name, MetricNames.@Nullable Metric described, StringBuilder out) {
            if (lines.isEmpty()) {
                return;
            }
            if (described != null) {
                String help = described.help().replace("\\", "\\\\").replace("\n", "\\n");
                out.append("# HELP ").append(name).append(' ').append(help).append('\n');
            }
            out.append("# TYPE ").append(name).append(' ').append(type.text()).append('\n');
            lines.forEach(out::append);
        }

        private static String number(double value) {
            if (Double.isInfinite(value)) {
                return value > 0 ? "+Inf" : "-Inf";
            }
            return value == Math.rint(value) && Math.abs(value) < 1e15
                    ? Long.toString((long) value)
                    : Double.toString(value);
        }
    }
}
