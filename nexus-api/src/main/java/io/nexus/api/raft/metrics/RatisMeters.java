package io.nexus.api.raft.metrics;

import io.nexus.api.metrics.LatencyHistogram;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.util.TimeDuration;

/**
 * Replaces the metrics implementation of Ratis, whose reservoirs cost a third of the time of a batch, with plain
 * counters and sums that are read on demand. Ratis finds this class through the service loader and creates one instance
 * for the JVM. Thread-safe.
 */
public final class RatisMeters extends MetricRegistries {
    /** More registries than 64 Raft groups with five replicas need. */
    private static final int MAX_REGISTRIES = 1_024;

    /** The fsync histogram of each running node, by node id. It outlives the node's Raft groups, which come and go. */
    private static final Map<String, LatencyHistogram> FSYNC_HISTOGRAMS = new ConcurrentHashMap<>();

    private final Map<MetricRegistryInfo, RatisMeterGroup> groups = new ConcurrentHashMap<>();

    /** Called by the service loader. */
    public RatisMeters() {}

    /** Returns the current samples of a node's Raft groups, omitting values that cannot be read. */
    static List<RatisMeterGroup.Sample> samples(String nodeId) {
        List<RatisMeterGroup.Sample> samples = new ArrayList<>();
        if (MetricRegistries.global() instanceof RatisMeters meters) {
            meters.groups.values().stream()
                    .filter(group -> group.nodeId().equals(nodeId))
                    .forEach(group -> group.collect(samples));
        }
        return samples;
    }

    static void addFsyncHistogram(String nodeId, LatencyHistogram histogram) {
        FSYNC_HISTOGRAMS.put(nodeId, histogram);
    }

    static void removeFsyncHistogram(String nodeId, LatencyHistogram histogram) {
        FSYNC_HISTOGRAMS.remove(nodeId, histogram);
    }

    @Override
    public void clear() {
        groups.clear();
    }

    @Override
    public RatisMetricRegistry create(MetricRegistryInfo info) {
        RatisMeterGroup known = groups.get(info);
        if (known != null) {
            return known;
        }
        RatisMeterGroup created = new RatisMeterGroup(info, FSYNC_HISTOGRAMS::get);
        if (groups.size() >= MAX_REGISTRIES) {
            return created; // works, but is not exported
        }
        RatisMeterGroup raced = groups.putIfAbsent(info, created);
        return raced == null ? created : raced;
    }

    @Override
    public boolean remove(MetricRegistryInfo info) {
        return groups.remove(info) != null;
    }

    @Override
    public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
        return Optional.ofNullable(groups.get(info));
    }

    @Override
    public Set<MetricRegistryInfo> getMetricRegistryInfos() {
        return Set.copyOf(groups.keySet());
    }

    @Override
    public Collection<RatisMetricRegistry> getMetricRegistries() {
        return List.copyOf(groups.values());
    }

    @Override
    public void addReporterRegistration(
            Consumer<RatisMetricRegistry> reporterRegistration, Consumer<RatisMetricRegistry> stopReporter) {
        // There are no reporters: samples are read on demand.
    }

    @Override
    public void enableJmxReporter() {
        // There are no reporters.
    }

    @Override
    public void enableConsoleReporter(TimeDuration consoleReportRate) {
        // There are no reporters.
    }
}
