package io.nexus.server.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.server.radius.DroppedReports;
import io.nexus.server.radius.RadiusServices;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.transport.http.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;

/** A server over a cluster in the heap, and callers of it. */
public final class HttpFixture implements AutoCloseable {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    public final LocalCluster cluster = new LocalCluster();
    public final RadiusServices radius = RadiusServices.create(
            cluster.allocations,
            cluster.lookupService,
            cluster.pools,
            cluster.catalogue,
            new RadiusSessions(
                    cluster.records,
                    () -> Instant.ofEpochMilli(cluster.clockMillis.get()),
                    cluster.watches::watchesSessionRecords),
            () -> Instant.ofEpochMilli(cluster.clockMillis.get()),
            cluster.radiusCounters,
            new DroppedReports(() -> 0));
    public final HttpServer server;
    /** Takes the path and the body of a RADIUS request. A test may replace it to use another transport. */
    public BiFunction<String, String, Answer> radiusTransport = this::post;

    private final int port;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public HttpFixture() {
        this(Duration.ofSeconds(5));
    }

    public HttpFixture(Duration requestTimeout) {
        server = new HttpServer(
                new HttpServer.Settings(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 8, 64, requestTimeout, null),
                new HttpServer.Services(
                        cluster.allocations,
                        cluster.lookupService,
                        cluster.pools,
                        cluster.usage,
                        cluster.cluster,
                        cluster.alerts,
                        cluster.records,
                        cluster.keyspace,
                        cluster.search,
                        cluster.queries,
                        cluster.gateways,
                        cluster.sync,
                        cluster.bngs,
                        cluster.radiusReports,
                        cluster.watches,
                        cluster.events,
                        cluster.catalogue,
                        cluster.verifications,
                        radius),
                cluster.accessControl(),
                cluster.meters);
        server.start();
        port = server.port();
    }

    public int port() {
        return port;
    }

    /** An answer with its body as text and, where it is JSON, as a tree. */
    public record Answer(int status, HttpResponse<String> response) {
        public String body() {
            return response.body();
        }

        public JsonNode json() {
            assertThat(header("Content-Type")).startsWith("application/json");
            try {
                return MAPPER.readTree(response.body());
            } catch (JsonProcessingException e) {
                throw new AssertionError("not JSON: " + response.body(), e);
            }
        }

        public String text(String field) {
            return json().path(field).asText();
        }

        public String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }
    }

    public Answer get(String path, String... headers) {
        return send("GET", path, null, headers);
    }

    public Answer delete(String path, String... headers) {
        return send("DELETE", path, null, headers);
    }

    public Answer post(String path, String body, String... headers) {
        return send("POST", path, body, headers);
    }

    public Answer send(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path))
                .timeout(Duration.ofSeconds(30))
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            return new Answer(response.statusCode(), response);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** Sends the bytes as they are; the answer as text, up to the end of the connection. */
    public String raw(String request) {
        try (Socket socket = open(request)) {
            ByteArrayOutputStream answer = new ByteArrayOutputStream();
            socket.getInputStream().transferTo(answer);
            return answer.toString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends the bytes and leaves the connection open. */
    public Socket open(String request) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port());
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().flush();
        return socket;
    }

    public String rawGet(String path) {
        return raw(
                "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: gzip\r\nConnection: close\r\n\r\n");
    }

    public void pool(String id, String cidr, String... more) {
        List<String> fields = new java.util.ArrayList<>(List.of("\"id\":\"" + id + "\"", "\"cidr\":\"" + cidr + "\""));
        fields.addAll(List.of(more));
        assertThat(post("/api/v1/pools", "{" + String.join(",", fields) + "}").status())
                .isEqualTo(201);
    }

    public Answer allocate(String subscriber, String pool, String... more) {
        List<String> fields = new java.util.ArrayList<>(
                List.of("\"subscriber_id\":\"" + subscriber + "\"", "\"pool_id\":\"" + pool + "\""));
        fields.addAll(List.of(more));
        return post("/api/v1/allocations", "{" + String.join(",", fields) + "}");
    }

    public void stop() {
        server.close();
    }

    /** False once the server takes no more requests. */
    public boolean accepts() {
        try (Socket socket = open("GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")) {
            byte[] status = socket.getInputStream().readNBytes(12);
            return new String(status, StandardCharsets.US_ASCII).equals("HTTP/1.1 200");
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        server.close();
        cluster.close();
    }
}
