package io.nexus.cli.bench.fleet;

import io.nexus.api.client.ClientSecurity;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Calls the HTTP ports of the nodes, with the run's TLS settings and API key. Thread-safe; never blocks. */
public final class HttpCalls {
    private final ClientSecurity security;
    private final Duration timeout;
    private final HttpClient http;

    public HttpCalls(ClientSecurity security, Duration timeout) {
        this.security = security;
        this.timeout = timeout;
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
        security.newSslContext().ifPresent(builder::sslContext);
        this.http = builder.build();
    }

    public CompletableFuture<HttpResponse<String>> get(FleetNode node, String path) {
        return http.sendAsync(request(node, path).build(), HttpResponse.BodyHandlers.ofString());
    }

    public CompletableFuture<HttpResponse<String>> post(FleetNode node, String path, String json) {
        HttpRequest request = request(node, path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(FleetNode node, String path) {
        String scheme = security.isPlaintext() ? "http://" : "https://";
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(scheme + node.http() + path)).timeout(timeout);
        security.apiKey().ifPresent(key -> request.header("Authorization", "Bearer " + key));
        return request;
    }
}
