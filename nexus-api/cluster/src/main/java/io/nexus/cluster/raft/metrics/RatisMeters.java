package io.nexus.cluster.raft.metrics;

import io.nexus.cluster.metrics.LatencyHistogram;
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

    /**
     * Keeps the {@code server} registry of a running replica. Ratis 3.3.0 removes it when a leader steps down, but goes on
     * using it and never registers it again.
     */
    @Override
    public boolean remove(MetricRegistryInfo info) {
        RatisMeterGroup group = groups.get(info);
        if (group != null && info.getMetricsComponentName().equals("server") && isRunning(info.getPrefix())) {
            group.removeFollowerSeries();
            return false;
        }
        return groups.remove(info) != null;
    }

    /** A replica that closes removes its {@code leader_election} registry just before its {@code server} registry. */
    private boolean isRunning(String replica) {
        return groups.keySet().stream()
                .anyMatch(info -> info.getPrefix().equals(replica)
                        && info.getMetricsComponentName().equals("leader_election"));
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
