package io.nexus.api.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the direct routes with their servlet form, which a chunked body selects. */
final class DirectRoutesTest {
    private static final String JANE = "{\"subscriber_id\":\"jane\",\"pool_id\":\"v4\"}";
    private static final String LOGIN =
            "{\"User-Name\":\"joe\",\"Acct-Session-Id\":\"1\",\"Acct-Status-Type\":\"Start\"}";

    @Test
    void bothLayersGiveTheSameResponsesAndMetrics() {
        try (HttpFixture direct = withPool();
                HttpFixture servlet = withPool()) {
            String[][] requests = {
                {"POST /api/v1/allocations", JANE, "201"},
                {"POST /allocate", JANE, "200"},
                {"POST /allocate", "{", "400"},
                {"POST /allocate", JANE.replace("v4", "missing"), "404"},
                {"POST /api/v1/allocations/jane/renew?pool_id=v%34", "{\"ttl\":600}", "200"},
                {"POST /api/v1/allocations/jane/renew?pool_id", "{}", "400"},
                {"POST /api/v1/allocations/jane/renew?", "{}", "200"},
                {"DELETE /api/v1/allocations/jane?pool=v4", "{}", "400"},
                {"DELETE /api/v1/allocations/jane?pool_id=%zz", "{}", "400"},
                {"DELETE /api/v1/allocations/jane", "{}", "204"},
                {"POST /api/v1/radius/access?pool_id=v4&class=maybe", LOGIN, "400"},
                {"POST /api/v1/radius/access?pool_id=v4", LOGIN, "200"},
                {"POST /api/v1/radius/accounting", LOGIN, "204"}
            };
            for (String[] request : requests) {
                String body = request[1];
                String chunked = "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(body.length()) + "\r\n"
                        + body + "\r\n0\r\n\r\n";
                String response = direct.raw(head(request[0]) + length(body) + body);
                assertThat(response).as(request[0]).startsWith("HTTP/1.1 " + request[2]);
                assertThat(lines(response)).as(request[0]).isEqualTo(lines(servlet.raw(head(request[0]) + chunked)));
            }
            assertThat(requestCounts(direct)).isNotEmpty().isEqualTo(requestCounts(servlet));
        }
    }

    @Test
    void bodiesThatArriveLate_occupyNoThread() throws IOException {
        try (HttpFixture http = withPool()) {
            List<Socket> waiting = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                waiting.add(http.open(head("POST /allocate") + length(JANE)));
            }
            assertThat(http.accepts()).isTrue();
            for (Socket socket : waiting) {
                try (socket) {
                    socket.getOutputStream().write(JANE.getBytes(StandardCharsets.UTF_8));
                    assertThat(socket.getInputStream().readAllBytes())
                            .asString()
                            .startsWith("HTTP/1.1 200");
                }
            }
        }
    }

    @Test
    void unknownPoolOfALogin_namesTheQueryParameter() {
        try (HttpFixture http = withPool()) {
            assertThat(http.raw(head("POST /api/v1/radius/access?pool_id=missing") + length(LOGIN) + LOGIN))
                    .contains("\"field\":\"pool_id\"");
        }
    }

    @Test
    void truncatedBody_allocatesNothing() throws IOException {
        try (HttpFixture http = withPool();
                Socket socket = http.open(head("POST /allocate") + length(JANE + " ") + JANE)) {
            socket.shutdownOutput();
            assertThat(socket.getInputStream().readAllBytes())
                    .asString()
                    .startsWith("HTTP/1.1 400")
                    .contains("could not be read");
            assertThat(requestCounts(http)).anyMatch(line -> line.contains("/allocate"));
            assertThat(http.get("/api/v1/allocations/jane").status()).isEqualTo(404);
        }
    }

    private static HttpFixture withPool() {
        HttpFixture http = new HttpFixture();
        http.pool("v4", "10.0.0.0/24");
        return http;
    }

    private static String head(String request) {
        return request + " HTTP/1.1\r\nHost: nexus\r\nConnection: close\r\n";
    }

    private static String length(String body) {
        return "Content-Length: " + body.length() + "\r\n\r\n";
    }

    private static List<String> lines(String response) {
        return response.lines()
                .filter(line -> !line.matches("(Date|Content-Length):.*"))
                .sorted()
                .toList();
    }

    private static List<String> requestCounts(HttpFixture http) {
        return http.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.matches("nexus_(http|radius)_requests.*"))
                .sorted()
                .toList();
    }
}
