package io.nexus.server.service.pool;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.statemachine.model.PoolEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports utilization thresholds that a pool crosses. Every node counts a crossing, and the leader of the pool's
 * segment logs it. The crossing itself is part of the replicated state, so the watch event survives a leader crash that
 * loses the log line. Called on the replicas' writer threads; never blocks.
 */
public final class UtilizationAlerts implements StorePoolDirectory.CrossingListener {
    private static final Logger LOG = LoggerFactory.getLogger(UtilizationAlerts.class);
    /** The forecast gauge covers this many pools, those that will be full soonest. */
    private static final int FORECASTS_MAX = 100;

    private final Meters meters;
    private final RaftGroupView raftGroups;
    private final String selfId;

    public UtilizationAlerts(Meters meters, RaftGroupView raftGroups, String selfId) {
        this.meters = meters;
        this.raftGroups = raftGroups;
        this.selfId = selfId;
    }

    /** Registers the threshold and forecast gauges. */
    public void register(PoolDirectory pools) {
        meters.family(MetricNames.POOL_THRESHOLD, samples -> {
            for (PoolEntry entry : pools.all()) {
                PoolUsage usage = pools.usage(entry.instance());
                if (usage != null
                        && !entry.spec().terms().thresholds().percents().isEmpty()) {
                    samples.add(
                            usage.crossedThreshold() / 100.0,
                            "pool",
                            entry.spec().id());
                }
            }
        });
        meters.family(MetricNames.POOL_FULL, samples -> {
            List<Map.Entry<String, Long>> soonest = pools.all().stream()
                    .map(entry -> Map.entry(
                            entry.spec().id(), pools.forecast(entry.instance()).secondsToFull()))
                    .filter(forecast -> forecast.getValue() >= 0)
                    .sorted(Comparator.comparing(Map.Entry::getValue))
                    .limit(FORECASTS_MAX)
                    .toList();
            soonest.forEach(forecast -> samples.add((double) forecast.getValue(), "pool", forecast.getKey()));
        });
    }

    @Override
    public void crossed(PoolEntry pool, int from, int to, PoolUsage usage) {
        String direction = to > from ? "up" : "down";
        meters.counter(MetricNames.POOL_CROSSINGS, "pool", pool.spec().id(), "direction", direction)
                .inc();
        if (!selfId.equals(raftGroups.leader(pool.segment()))) {
            return;
        }
        LOG.atWarn()
                .addKeyValue("pool", pool.spec().id())
                .addKeyValue("direction", direction)
                .addKeyValue("threshold", to > from ? to : from)
                .addKeyValue("allocated", usage.allocated())
                .addKeyValue("size", usage.size())
                .log(to > from ? "Pool utilization rose above a threshold" : "Pool utilization fell below a threshold");
    }
}
