package io.nexus.cli.bench.soak;

import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints the events and the periodic measurements of a soak test, each with the time since its start. Thread-safe. */
final class SoakLog {
    private final PrintWriter out;
    private final RequestStatistics statistics;
    private final SoakCluster cluster;
    private final Map<String, Double> uncommittedByNode = new HashMap<>();
    private long previousMillis;

    SoakLog(PrintWriter out, RequestStatistics statistics, SoakCluster cluster) {
        this.out = out;
        this.statistics = statistics;
        this.cluster = cluster;
    }

    void event(String text) {
        long seconds = statistics.nowMillis() / 1_000;
        out.println(String.format(Locale.ROOT, "%3d:%02d  %s", seconds / 60, seconds % 60, text));
        out.flush();
    }

    /** Prints the measurements since the previous call. */
    synchronized void measurements(int sessions) {
        long now = statistics.nowMillis();
        RequestStatistics.Counts counts = statistics.takeInterval();
        String resident = cluster.nodes().stream()
                .map(node -> SoakCluster.residentMib(node).map(String::valueOf).orElse("-"))
                .collect(Collectors.joining(" "));
        event(String.format(
                Locale.ROOT,
                "%,d sessions, %,.0f requests/s, %,d failed, %,d uncommitted, slowest %.2f s, resident MiB %s",
                sessions,
                counts.requests() * 1e3 / Math.max(1, now - previousMillis),
                counts.failed(),
                takeUncommitted(),
                counts.slowestMillis() / 1e3,
                resident));
        previousMillis = now;
    }

    /** Notes that the node's counters start from 0 again. */
    synchronized void onNodeKilled(String name) {
        uncommittedByNode.remove(name);
        event("Killed node " + name);
    }

    private long takeUncommitted() {
        Map<String, Double> current = cluster.uncommittedResponses();
        double added = current.entrySet().stream()
                .mapToDouble(node -> node.getValue() - uncommittedByNode.getOrDefault(node.getKey(), 0.0))
                .sum();
        uncommittedByNode.putAll(current);
        return Math.round(added);
    }
}
