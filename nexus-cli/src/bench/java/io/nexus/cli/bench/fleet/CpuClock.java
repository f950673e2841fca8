package io.nexus.cli.bench.fleet;

import com.sun.management.OperatingSystemMXBean;
import io.nexus.api.client.ClientSecurity;
import io.nexus.cluster.metrics.MetricNames;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the CPU time of this process and, from their metrics, of the nodes. A reading blocks for some milliseconds. */
public final class CpuClock {
    /** The name under which a reading lists this process. */
    public static final String CLIENT = "client";

    private final NodeMetrics metrics;

    public CpuClock(List<FleetNode> nodes, ClientSecurity security) {
        this.metrics = new NodeMetrics(nodes, security);
    }

    /** Returns CPU seconds by node name, with this process last. Nodes that do not respond are omitted. */
    public Map<String, Double> read() {
        Map<String, Double> seconds = new LinkedHashMap<>(metrics.read(MetricNames.PROCESS_CPU));
        seconds.put(CLIENT, ownSeconds());
        return seconds;
    }

    /** Returns the CPU seconds used between two readings, for the processes that appear in both. */
    public static Map<String, Double> between(Map<String, Double> before, Map<String, Double> after) {
        Map<String, Double> used = new LinkedHashMap<>();
        after.forEach((name, seconds) -> {
            Double earlier = before.get(name);
            if (earlier != null && seconds >= earlier) { // A lower value means that the node restarted.
                used.put(name, seconds - earlier);
            }
        });
        return used;
    }

    private static double ownSeconds() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getProcessCpuTime() / 1e9
                : 0;
    }
}
