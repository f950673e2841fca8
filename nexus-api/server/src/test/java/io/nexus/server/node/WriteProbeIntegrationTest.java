package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.nexus.server.local.LocalNodes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The probes of a node that loses its peers: it stays in service for lookups, and says that it cannot write. */
class WriteProbeIntegrationTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void nodeWithoutAQuorum_staysReady_butIsNotWritable(@TempDir Path directory) throws Exception {
        try (LocalNodes nodes = new LocalNodes(3, directory)) {
            await().atMost(LIMIT).until(() -> get(nodes, "/writable").statusCode() == 200);
            assertThat(get(nodes, "/ready").body()).contains("\"writable\":true");
            assertThat(nodes.metric(0, "nexus_writable")).isEqualTo(1);
            assertThat(grpcHealth(nodes, "writable")).isEqualTo(ServingStatus.SERVING);

            await().atMost(LIMIT).until(() -> get(nodes, "/connected").statusCode() == 200);
            assertThat(grpcHealth(nodes, "connected")).isEqualTo(ServingStatus.SERVING);

            nodes.stop(1);
            nodes.stop(2);
            await().atMost(LIMIT).until(() -> get(nodes, "/writable").statusCode() == 503);

            assertThat(get(nodes, "/writable").body()).contains("no contact with a leader");
            assertThat(get(nodes, "/health").statusCode()).isEqualTo(200);
            HttpResponse<String> ready = get(nodes, "/ready");
            assertThat(ready.statusCode()).isEqualTo(200);
            assertThat(ready.body()).contains("\"writable\":false", "lost contact with the leaders of segments");
            assertThat(nodes.metric(0, "nexus_writable")).isZero();
            assertThat(nodes.metric(0, "nexus_ready")).isEqualTo(1);
            assertThat(grpcHealth(nodes, "writable")).isEqualTo(ServingStatus.NOT_SERVING);
            assertThat(get(nodes, "/connected").body()).contains("\"connected\":false", "no contact with a leader");
            assertThat(grpcHealth(nodes, "connected")).isEqualTo(ServingStatus.NOT_SERVING);
            assertThat(nodes.metric(0, "nexus_link_broken"))
                    .as("a stopped node has no links, so the series is absent")
                    .isEqualTo(-1);
            assertThat(grpcHealth(nodes, "ready")).isEqualTo(ServingStatus.SERVING);

            nodes.start(1);
            await().atMost(LIMIT).until(() -> get(nodes, "/writable").statusCode() == 200);
        }
    }

    private HttpResponse<String> get(LocalNodes nodes, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + (nodes.grpcPort(0) + 1) + path);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static ServingStatus grpcHealth(LocalNodes nodes, String service) {
        ManagedChannel channel = Grpc.newChannelBuilder(nodes.grpcAddress(0), InsecureChannelCredentials.create())
                .build();
        try {
            return HealthGrpc.newBlockingStub(channel)
                    .check(HealthCheckRequest.newBuilder().setService(service).build())
                    .getStatus();
        } finally {
            channel.shutdownNow();
        }
    }
}
