package io.nexus.cli.bench.fleet;

import io.nexus.api.client.ClientSecurity;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** Reads metrics from the HTTP ports of the nodes. A reading blocks for some milliseconds. */
public final class NodeMetrics {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final List<FleetNode> nodes;
    private final HttpCalls http;

    public NodeMetrics(List<FleetNode> nodes, ClientSecurity security) {
        this.nodes = List.copyOf(nodes);
        this.http = new HttpCalls(security, TIMEOUT);
    }

    /** Returns the values of a metric without labels, by node name. Nodes that do not respond are omitted. */
    public Map<String, Double> read(String metric) {
        Map<String, Double> values = new LinkedHashMap<>();
        for (FleetNode node : nodes) {
            scrape(node, metric).ifPresent(value -> values.put(node.name(), value));
        }
        return values;
    }

    private OptionalDouble scrape(FleetNode node, String metric) {
        if (node.http().isEmpty()) {
            return OptionalDouble.empty();
        }
        return http.get(node, "/metrics")
                .handle((response, thrown) ->
                        response == null ? OptionalDouble.empty() : parse(response.body(), metric))
                .join();
    }

    static OptionalDouble parse(String metrics, String metric) {
        String prefix = metric + " ";
        return metrics.lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line ->
                        Double.parseDouble(line.substring(prefix.length()).strip()))
                .findFirst();
    }
}
