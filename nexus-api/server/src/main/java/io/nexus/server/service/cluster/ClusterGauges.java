package io.nexus.server.service.cluster;

import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.service.cluster.ClusterService.NodeStatus;
import io.nexus.server.service.cluster.ClusterService.SegmentStatus;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.storage.NodeStore;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Registers the gauges for pools, nodes, segments and the store. Each is computed when it is scraped. */
public final class ClusterGauges {
    /** Several heartbeat intervals, so that a short delay does not count as the loss of a leader. */
    private static final long LEADER_CONFIRMATION_MAX_MILLIS = 5_000;

    private ClusterGauges() {}

    public static void register(Meters meters, ClusterService cluster, PoolDirectory pools, NodeStore store) {
        meters.family(MetricNames.POOL_UTILIZATION, samples -> {
            for (PoolEntry entry : pools.all()) {
                PoolUsage usage = pools.usage(entry.instance());
                if (usage != null && usage.size() > 0) {
                    samples.add(usage.utilization(), "pool", entry.spec().id());
                }
            }
        });
        meters.gauge(MetricNames.CLUSTER_PEERS, () -> cluster.nodes().size());
        meters.family(
                MetricNames.CLUSTER_PEER_STATUS,
                samples -> cluster.nodes()
                        .forEach(node -> samples.add(
                                gaugeValue(node.liveness().state()),
                                "peer",
                                node.node().name())));
        meters.family(
                MetricNames.LINK_BROKEN,
                samples -> cluster.linkFailures()
                        .forEach(failure -> samples.add(
                                1,
                                "from",
                                failure.from(),
                                "to",
                                failure.to(),
                                "port",
                                failure.port().name().toLowerCase(Locale.ROOT))));
        meters.family(
                MetricNames.HASHRING_POOLS,
                samples -> poolsByLeader(cluster).forEach((leader, count) -> samples.add(count, "owner", leader)));
        meters.gauge(MetricNames.READY, () -> cluster.readiness().ready() ? 1 : 0);
        meters.gauge(MetricNames.WRITABLE, () -> cluster.readiness().writable() ? 1 : 0);
        meters.family(
                MetricNames.BUILD_INFO,
                samples -> samples.add(1, "version", cluster.status().version()));
        meters.gauge(
                MetricNames.SEGMENTS_LED,
                () -> cluster.status().segments().stream()
                        .filter(segment -> segment.role().equals("owner"))
                        .count());
        meters.family(
                MetricNames.SEGMENT_SEQ,
                samples -> cluster.status()
                        .segments()
                        .forEach(segment ->
                                samples.add((double) segment.seq(), "segment", Integer.toString(segment.segment()))));
        meters.family(
                MetricNames.SEGMENT_STALENESS,
                samples -> cluster.status()
                        .segments()
                        .forEach(segment -> samples.add(
                                segment.stalenessMillis() < 0 ? Double.NaN : segment.stalenessMillis() / 1e3,
                                "segment",
                                Integer.toString(segment.segment()))));
        meters.family(
                MetricNames.SEGMENT_HAS_LEADER,
                samples -> cluster.status().segments().stream()
                        .filter(segment -> !segment.condition().equals(ClusterService.UNUSED))
                        .forEach(segment -> samples.add(
                                hasLeader(segment) ? 1 : 0, "segment", Integer.toString(segment.segment()))));
        meters.gauge(MetricNames.STORE_SIZE, () -> store.figures().diskBytes());
        meters.gauge(MetricNames.STORE_UNFLUSHED, () -> store.figures().unflushedBytes());
        meters.gauge(MetricNames.STORE_MERGES, () -> store.figures().merges());
        meters.gauge(MetricNames.STORE_SLOWED, () -> store.figures().slowed() ? 1 : 0);
        meters.gauge(MetricNames.STORE_SUBSCRIBERS, store::subscribersInMemory);
    }

    /** Uses the staleness, because a node remembers the last leader's name after that leader has lost its quorum. */
    private static boolean hasLeader(SegmentStatus segment) {
        return segment.stalenessMillis() >= 0 && segment.stalenessMillis() <= LEADER_CONFIRMATION_MAX_MILLIS;
    }

    /** Counts the pools that each node leads, including nodes that lead none. */
    private static Map<String, Integer> poolsByLeader(ClusterService cluster) {
        Map<String, String> names = cluster.nodes().stream()
                .map(NodeStatus::node)
                .collect(Collectors.toMap(NodeEntry::nodeId, NodeEntry::name, (a, b) -> a));
        Map<String, Integer> counts = new TreeMap<>();
        names.values().forEach(name -> counts.put(name, 0));
        cluster.hashring().segments().stream()
                .filter(segment -> Objects.nonNull(segment.leader()))
                .forEach(segment -> counts.merge(
                        names.getOrDefault(segment.leader(), segment.leader()),
                        segment.pools().size(),
                        Integer::sum));
        return counts;
    }

    private static double gaugeValue(State state) {
        return switch (state) {
            case UP -> 1;
            case SUSPECT -> 0.5;
            case DOWN -> 0;
        };
    }
}
