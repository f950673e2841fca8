package io.nexus.cli.system.nemesis;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.system.HttpLookups;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.util.Locale;

/** Reads what a node tells a load balancer and Prometheus about its disk. */
final class HealthProbe {
    private static final String GAUGE = "nexus_disk_stalled";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpLookups http;

    /**
     * A node's signals at about one moment.
     *
     * @param ready the status code of {@code /ready}
     * @param reasons the reasons in its body
     * @param writable the status code of {@code /writable}
     * @param stalledGauge the value of {@code nexus_disk_stalled}, or NaN if the node has no such metric
     */
    record Signals(int ready, String reasons, int writable, double stalledGauge) {
        boolean showStall() {
            return ready == 503
                    && reasons.toLowerCase(Locale.ROOT).contains("disk")
                    && writable == 503
                    && stalledGauge == 1;
        }

        boolean showHealth() {
            return ready == 200 && writable == 200 && stalledGauge == 0;
        }
    }

    HealthProbe(Lab lab) {
        this.http = new HttpLookups(lab.adminSecurity(), Patience.ofSeconds(10));
    }

    Signals signals(LabNode node) {
        HttpResponse<String> ready = ready(node);
        return new Signals(
                ready.statusCode(), reasons(ready), get(node, "/writable").statusCode(), stalledGauge(node));
    }

    HttpResponse<String> ready(LabNode node) {
        return get(node, "/ready");
    }

    private static String reasons(HttpResponse<String> ready) {
        try {
            return JSON.readTree(ready.body()).path("reasons").toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private double stalledGauge(LabNode node) {
        return get(node, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(GAUGE + " ") || line.startsWith(GAUGE + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElse(Double.NaN);
    }

    private HttpResponse<String> get(LabNode node, String path) {
        try {
            return http.getPath(node.process().httpAddress(), path);
        } catch (UncheckedIOException e) {
            throw new AssertionError(node.name() + " does not answer " + path + ": " + e.getCause(), e);
        }
    }
}
