package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Checks how the unchanged FreeRADIUS configuration treats each HTTP status. A stub takes the place of the three nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RadiusPolicySystemTest {
    private static final Map<String, String> PACKET = Map.of(RadiusLine.USER, "jane@acme.example");

    private final Queue<Integer> statuses = new ConcurrentLinkedQueue<>();
    private HttpServer stub;
    private RadiusServer server;

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        RadiusServer.requireInstalled();
        stub = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        stub.createContext("/", this::respond);
        stub.start();
        String address = "127.0.0.1:" + stub.getAddress().getPort();
        server = new RadiusServer(dir, RadiusServer.SHIPPED, List.of(address, address, address), "", Map.of());
    }

    @AfterAll
    void stop() {
        if (server != null) {
            server.close();
        }
        if (stub != null) {
            stub.stop(0);
        }
    }

    @Test
    void reportThatEveryNodeDenies_staysUnacknowledged() throws IOException {
        respondWith(503, 403, 429);

        server.assertIgnoresReport(PACKET, "status 429");

        assertThat(statuses).isEmpty();
        assertThat(server.log()).contains("status 503", "status 403");
    }

    @Test
    void deniedPacket_goesToTheNextNode() {
        for (int denial : List.of(401, 403, 408, 429, 503)) {
            respondWith(denial, 204, 500);
            assertThat(server.accounting("Interim-Update", PACKET).code()).isEqualTo("Accounting-Response");
            assertThat(statuses).as("responses left after %d", denial).containsExactly(500);

            respondWith(denial, denial, 204);
            assertThat(server.access(PACKET).isAccept())
                    .as("login after %d", denial)
                    .isTrue();
            assertThat(statuses).isEmpty();
        }
    }

    @Test
    void refusal_isFinal_evenAfterADenial() {
        respondWith(429, 409, 204);
        assertThat(server.accounting("Interim-Update", PACKET).code()).isEqualTo("Accounting-Response");
        assertThat(statuses).containsExactly(204);

        respondWith(401, 409, 204);
        assertThat(server.access(PACKET).code()).isEqualTo("Access-Reject");
        assertThat(statuses).containsExactly(204);
    }

    @Test
    void loginThatEveryNodeDenies_isRejected() {
        respondWith(401, 401, 401);

        assertThat(server.access(PACKET).code()).isEqualTo("Access-Reject");
    }

    private void respondWith(Integer... inOrder) {
        statuses.clear();
        statuses.addAll(List.of(inOrder));
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            int status = statuses.remove();
            if (status == 204) {
                exchange.sendResponseHeaders(status, -1);
                return;
            }
            byte[] body = ("{\"error\":\"status " + status + "\"}").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
