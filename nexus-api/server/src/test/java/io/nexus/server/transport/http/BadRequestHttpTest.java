package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What requests get that are wrong, too large or never end, and what is nearly so. */
final class BadRequestHttpTest {
    private final HttpFixture nexus = new HttpFixture();

    @AfterEach
    void close() {
        nexus.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/lookup",
                "/lookup?subscriber_id=a&ip=10.0.0.1",
                "/lookup?subscriber_id=a%0Ab",
                "/lookup?ip=10.0.0.999",
                "/lookup?subscriber_id=a&max_staleness_ms=soon",
                "/lookup?subscriber_id=a&max_staleness_ms=-1",
                "/lookup?subscriber_id=a&max_staleness_ms=0",
                "/lookup?subscriber_id=a&max_staleness_ms=",
                "/lookup?subscriber_id=a&token=",
                "/lookup?subscriber_id=a&owner",
                "/lookup?subscriber_id=a&owner=perhaps",
                "/api/v1/allocations/a%09b",
                "/api/v1/allocations/a?all=1",
                "/api/v1/pools/%C3%A9",
                "/api/v1/pools?space=a%20b"
            })
    void badQuery_is400WithTheField(String path) {
        Answer answer = nexus.get(path, "Accept", "application/json");
        assertThat(answer.status()).as(answer.body()).isEqualTo(400);
        assertThat(answer.text("reason")).isEqualTo("INVALID_FIELD");
        assertThat(answer.text("field")).isNotEmpty();
    }

    @Test
    void badToken_is400() {
        for (String token : List.of("nonsense", "")) {
            Answer answer = nexus.get("/lookup?subscriber_id=a", "X-Nexus-Token", token, "Accept", "application/json");
            assertThat(answer.status()).as(token).isEqualTo(400);
            assertThat(answer.text("field")).isEqualTo("token");
        }
    }

    @Test
    void unknownRoute_is404_wrongMethodIs405() {
        Answer nowhere = nexus.get("/nowhere", "Accept", "application/json");
        assertThat(nowhere.status()).isEqualTo(404);
        assertThat(nowhere.text("reason")).isEqualTo("NO_SUCH_ROUTE");
        assertThat(nexus.get("/nowhere").body()).isEmpty();
        Answer wrong = nexus.get("/allocate", "Accept", "application/json");
        assertThat(wrong.status()).isEqualTo(405);
        assertThat(wrong.header("Allow")).isEqualTo("POST");
        assertThat(wrong.text("reason")).isEqualTo("METHOD_NOT_ALLOWED");
        assertThat(nexus.send("PUT", "/api/v1/pools/p", "{}").header("Allow"))
                .contains("GET")
                .contains("DELETE");
        assertThat(nexus.send("PATCH", "/health", "{}").status()).isEqualTo(405);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/api/v1/pools/%00", "/api/v1/pools/%zz", "/api/v1/pools/%ff", "/api/v1/pools/a\\b"})
    void impossiblePath_is400WithoutTheInside(String path) {
        String answer = nexus.rawGet(path);
        assertThat(answer).startsWith("HTTP/1.1 400").doesNotContain("jetty").doesNotContain("Exception");
    }

    @Test
    void notHttp_andTooLongHeaders_areRefused() {
        assertThat(nexus.raw("\u0016\u0003\u0001 hello\r\n\r\n"))
                .startsWith("HTTP/1.1 400")
                .doesNotContain("jetty");
        assertThat(nexus.raw("GET /health HTTP/1.1\r\nHost: localhost\r\nX-A: " + "y".repeat(9_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431");
        assertThat(nexus.get("/health").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "~~ | body",
                "nonsense | body",
                "[] | body",
                "\"text\" | body",
                "null | body",
                "{\"subscriber_id\":\"a\" | body",
                "{\"subscriber_id\":\"a\",\"pool_id\":\"p\"} trailing | body",
                "{\"subscriber_id\":\"a\",\"subscriber_id\":\"b\",\"pool_id\":\"p\"} | body",
                "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"ttl\":NaN} | body",
                "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"ttl\":1"
                        + "00000000000000000000000000000000000000000} | body",
                "{\"subscriber_id\":7,\"pool_id\":\"p\"} | subscriber_id",
                "{\"subscriber_id\":\"\",\"pool_id\":\"p\"} | subscriber_id",
                "{\"pool_id\":\"p\"} | subscriber_id",
                "{\"subscriber_id\":null,\"pool_id\":\"p\"} | subscriber_id",
                "{\"subscriber_id\":[\"a\"],\"pool_id\":\"p\"} | subscriber_id",
                "{\"subscriber_id\":\"a\\u0000b\",\"pool_id\":\"p\"} | subscriber_id",
                "{\"subscriber_id\":\"a\\ud800\",\"pool_id\":\"p\"} | subscriber_id",
                "{\"subscriber_id\":\"a\",\"pool_id\":{}} | pool_id",
                "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"ttl\":\"60\"} | ttl",
                "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"ttl\":1.5} | ttl",
                "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"ttl\":99999999999999999999} | ttl",
                "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"iaid\":-1} | iaid",
                "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"iaid\":4294967296} | iaid",
                "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"alloc_type\":\"forever\"} | alloc_type",
                "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"ip\":\"10.0.0.256\"} | ip"
            })
    void badBody_is400WithTheField(String body, String field) {
        nexus.pool("p", "10.0.0.0/24");
        Answer answer = nexus.post("/api/v1/allocations", body);
        assertThat(answer.status()).as(answer.body()).isEqualTo(400);
        assertThat(answer.text("field")).as(answer.body()).isEqualTo(field);
        assertThat(answer.text("reason")).isEqualTo("INVALID_FIELD");
        assertThat(answer.body()).doesNotContain("com.fasterxml").doesNotContain("Exception");
    }

    @Test
    void deepBody_is400AtOnce() {
        String deep = "{\"subscriber_id\":" + "[".repeat(100_000);
        assertThat(nexus.post("/api/v1/allocations", deep).status()).isEqualTo(400);
        String deepUnknown = "{\"other\":" + "[".repeat(200) + "]".repeat(200) + "}";
        assertThat(nexus.post("/api/v1/allocations", deepUnknown).status()).isEqualTo(400);
    }

    @Test
    void unknownFields_ofWhatGatewaysAskFor_areIgnored() {
        nexus.pool("p", "10.0.0.0/24");
        assertThat(nexus.allocate("a", "p", "\"session\":{\"vlan\":[1,2]}").status())
                .isEqualTo(201);
    }

    @Test
    void tooLargeBody_is413() {
        Answer answer = nexus.post("/api/v1/pools", "{\"id\":\"" + "x".repeat(1 << 20) + "\"}");
        assertThat(answer.status()).isEqualTo(413);
        assertThat(answer.text("reason")).isEqualTo("MESSAGE_TOO_LARGE");
        String chunk = "10000\r\n" + " ".repeat(0x10000) + "\r\n";
        assertThat(nexus.raw("POST /allocate HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
                        + chunk.repeat(17)))
                .as("without a length in advance")
                .startsWith("HTTP/1.1 413");
    }

    @Test
    void oneMebibyteBody_isRead() {
        nexus.pool("p", "10.0.0.0/24");
        String filler = "\"filler\":\"" + "x".repeat((1 << 20) - 100) + "\"";
        assertThat(nexus.allocate("a", "p", filler).status()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void stalledBodies_leaveOthersAlone(int sent) throws IOException {
        nexus.pool("p", "10.0.0.0/24");
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 30; i++) {
                stalled.add(nexus.open("POST /allocate HTTP/1.1\r\nHost: localhost\r\nContent-Length: 50000\r\n\r\n"
                        + " ".repeat(sent)));
            }
            for (int i = 0; i < 20; i++) {
                assertThat(nexus.get("/health").status()).isEqualTo(200);
                assertThat(nexus.allocate("s" + i, "p").status()).isEqualTo(201);
            }
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }
}
