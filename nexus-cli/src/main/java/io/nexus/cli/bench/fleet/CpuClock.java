package io.nexus.cli.bench.fleet;

import com.sun.management.OperatingSystemMXBean;
import io.nexus.api.client.ClientSecurity;
import io.nexus.api.metrics.MetricNames;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** Reads the CPU time of this process and, from their metrics, of the nodes. A reading blocks for some milliseconds. */
public final class CpuClock {
    /** The name under which a reading lists this process. */
    public static final String CLIENT = "client";

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final List<FleetNode> nodes;
    private final ClientSecurity security;
    private final HttpClient http;

    public CpuClock(List<FleetNode> nodes, ClientSecurity security) {
        this.nodes = List.copyOf(nodes);
        this.security = security;
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(TIMEOUT);
        security.newSslContext().ifPresent(builder::sslContext);
        this.http = builder.build();
    }

    /** Returns CPU seconds by node name, with this process last. Nodes that do not respond are omitted. */
    public Map<String, Double> read() {
        Map<String, Double> seconds = new LinkedHashMap<>();
        for (FleetNode node : nodes) {
            scrape(node).ifPresent(value -> seconds.put(node.name(), value));
        }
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

    private OptionalDouble scrape(FleetNode node) {
        if (node.http().isEmpty()) {
            return OptionalDouble.empty();
        }
        try {
            String scheme = security.isPlaintext() ? "http://" : "https://";
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(scheme + node.http() + "/metrics"))
                    .timeout(TIMEOUT);
            security.apiKey().ifPresent(key -> request.header("Authorization", "Bearer " + key));
            return parse(http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body());
        } catch (IOException e) {
            return OptionalDouble.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalDouble.empty();
        }
    }

    static OptionalDouble parse(String metrics) {
        String prefix = MetricNames.PROCESS_CPU + " ";
        return metrics.lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line ->
                        Double.parseDouble(line.substring(prefix.length()).strip()))
                .findFirst();
    }
}
