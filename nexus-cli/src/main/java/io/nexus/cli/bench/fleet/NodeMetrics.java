package io.nexus.cli.bench.fleet;

import io.nexus.api.client.ClientSecurity;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** Reads metrics from the HTTP ports of the nodes. A reading blocks for some milliseconds. */
public final class NodeMetrics {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final List<FleetNode> nodes;
    private final ClientSecurity security;
    private final HttpClient http;

    public NodeMetrics(List<FleetNode> nodes, ClientSecurity security) {
        this.nodes = List.copyOf(nodes);
        this.security = security;
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(TIMEOUT);
        security.newSslContext().ifPresent(builder::sslContext);
        this.http = builder.build();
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
        try {
            String scheme = security.isPlaintext() ? "http://" : "https://";
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(scheme + node.http() + "/metrics"))
                    .timeout(TIMEOUT);
            security.apiKey().ifPresent(key -> request.header("Authorization", "Bearer " + key));
            return parse(
                    http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                            .body(),
                    metric);
        } catch (IOException e) {
            return OptionalDouble.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalDouble.empty();
        }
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
