package io.nexus.cli.system.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A Prometheus process on loopback. Its data and log go into the directory of its configuration file. */
final class PrometheusServer implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client = HttpClient.newHttpClient();
    private final String address;
    private final Process process;

    PrometheusServer(Path config, int port) throws IOException {
        address = "127.0.0.1:" + port;
        process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + config.resolveSibling("data"),
                        "--web.listen-address=" + address)
                .redirectErrorStream(true)
                .redirectOutput(config.resolveSibling("prometheus.log").toFile())
                .start();
    }

    /** Runs an instant query, and returns one element for each series. */
    List<JsonNode> query(String expression) throws IOException, InterruptedException {
        List<JsonNode> series = new ArrayList<>();
        get("query?query=" + URLEncoder.encode(expression, UTF_8)).get("result").forEach(series::add);
        return series;
    }

    /** Returns the health of each rule: {@code ok}, {@code err}, or {@code unknown} before its first evaluation. */
    List<String> ruleHealth() throws IOException, InterruptedException {
        return get("rules").findValuesAsText("health");
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + path))
                        .timeout(Duration.ofSeconds(30))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
        return JSON.readTree(response.body()).get("data");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
