package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.client.ClientSecurity;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Sends packets to the RADIUS routes over HTTPS, as {@code rlm_rest} does. The nodes take turns. */
final class HttpsRadiusTransport implements RadiusTransport {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration RETRY_DELAY = Duration.ofMillis(10);

    private final List<String> nodes;
    private final String pool;
    private final String key;
    private final HttpClient client;
    private int requests;

    /** The nodes are HTTP addresses, and the settings have TLS and an API key. */
    HttpsRadiusTransport(List<String> nodes, String pool, ClientSecurity security) {
        this.nodes = nodes;
        this.pool = pool;
        this.key = security.apiKey().orElseThrow();
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(security.newSslContext().orElseThrow())
                .build();
    }

    @Override
    public Accept logIn(Map<String, String> attributes) throws IOException, InterruptedException {
        JsonNode reply = JSON.readTree(post("access?pool_id=" + pool, attributes));
        return new Accept(
                reply.requiredAt("/reply:Framed-IP-Address/value/0").asText(),
                reply.requiredAt("/reply:Class/value/0").asText());
    }

    @Override
    public void report(Map<String, String> attributes) throws IOException, InterruptedException {
        post("accounting", attributes);
    }

    /** Like FreeRADIUS, it asks the next node after a connection error or a 5xx status. Like a BNG, it retransmits. */
    private String post(String route, Map<String, String> attributes) throws IOException, InterruptedException {
        String body = JSON.writeValueAsString(attributes);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        String error = "";
        while (System.nanoTime() < deadline) {
            String node = nodes.get(requests++ % nodes.size());
            HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + node + "/api/v1/radius/" + route))
                    .header("Authorization", "Bearer " + key)
                    .header("Content-Type", "application/json")
                    .timeout(TIMEOUT)
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            try {
                HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() < 500) {
                    assertThat(response.statusCode())
                            .as("%s answers %s with %s", node, body, response.body())
                            .isLessThan(300);
                    return response.body();
                }
                error = response.body();
            } catch (IOException e) {
                error = e.toString();
            }
            LockSupport.parkNanos(RETRY_DELAY.toNanos());
        }
        throw new AssertionError("No node served " + body + ": " + error);
    }
}
