package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.server.local.HttpFixture;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code POST /sync} serves only a few large requests at a time, and that none keeps its permit for long.
 */
final class PageLimitHttpTest {
    private static final int PAGES_MAX = 8;
    private static final String PLAIN_CALL = "{\"gateway_id\": \"bng-1\", \"process_id\": \"1\"}";

    /** Only the size decides whether a request counts as a page. */
    private static final String PAGE = PLAIN_CALL + " ".repeat(10_000);

    private static final String HEAD = "POST /sync HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";

    @Test
    void pageBeyondTheLimit_isOverloadedUntilOthersAreAnswered_whilePlainCallsPass() throws IOException {
        try (HttpFixture http = new HttpFixture()) {
            http.pool("p", "10.0.0.0/24");
            CountDownLatch commit = new CountDownLatch(1);
            http.cluster.router.hold(commit);
            List<Socket> waiting = new ArrayList<>();
            try {
                for (int i = 0; i < PAGES_MAX; i++) {
                    waiting.add(submit(http, sized(PAGE)));
                }
                for (String request : List.of(sized(PAGE), chunked(PAGE))) {
                    assertThat(http.raw(request)).startsWith("HTTP/1.1 503").contains("OVERLOADED", "Retry-After: 1");
                }
                waiting.add(submit(http, sized(PLAIN_CALL)));
                waiting.add(submit(http, chunked(PLAIN_CALL)));
            } finally {
                commit.countDown();
            }

            for (Socket socket : waiting) {
                try (socket) {
                    assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                            .startsWith("HTTP/1.1 200");
                }
            }
            await().untilAsserted(() -> assertThat(http.raw(chunked(PAGE))).startsWith("HTTP/1.1 200"));
        }
    }

    @Test
    void stalledPage_isClosedWithoutAResponse_soThatTheClientRetries() {
        try (HttpFixture http = new HttpFixture(Duration.ofMillis(100))) {
            assertThat(http.raw(HEAD + "Content-Length: 300000\r\n\r\n" + PAGE)).isEmpty();
        }
    }

    /** Returns once the node has read the request and submitted its command. */
    private static Socket submit(HttpFixture http, String request) throws IOException {
        http.cluster.router.drainSubmitted();
        Socket socket = http.open(request);
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> !http.cluster.router.drainSubmitted().isEmpty());
        return socket;
    }

    private static String sized(String body) {
        return HEAD + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static String chunked(String body) {
        return HEAD + "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(body.length()) + "\r\n" + body
                + "\r\n0\r\n\r\n";
    }
}
