package io.nexus.cli.system;

import io.nexus.api.client.ClientSecurity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Looks up subscribers on a node's HTTP port, with the TLS settings and the API key of a gRPC client. Thread-safe. */
public final class HttpLookups {
    private final ClientSecurity security;
    private final Duration timeout;
    private final HttpClient client;

    public HttpLookups(ClientSecurity security, Duration timeout) {
        this.security = security;
        this.timeout = timeout;
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        security.newSslContext().ifPresent(builder::sslContext);
        this.client = builder.build();
    }

    public HttpResponse<String> get(String address, String subscriber) {
        return getPath(address, "/api/v1/allocations/" + subscriber);
    }

    /** Requests any path, such as {@code /ready}. */
    public HttpResponse<String> getPath(String address, String path) {
        String scheme = security.isPlaintext() ? "http://" : "https://";
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(scheme + address + path))
                .header("Accept", "application/json")
                .timeout(timeout);
        security.apiKey().ifPresent(key -> request.header("Authorization", "Bearer " + key));
        try {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
