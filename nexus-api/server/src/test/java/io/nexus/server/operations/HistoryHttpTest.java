package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import java.time.Instant;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Who had an address, and when, over HTTP. */
final class HistoryHttpTest {
    private final HttpFixture nexus = new HttpFixture();

    @AfterEach
    void close() {
        nexus.close();
    }

    @Test
    void history_tellsWhoHadAnAddress_atATimeAndOverATime() {
        nexus.pool("p", "10.0.0.0/30");
        long start = nexus.cluster.clockMillis.get();
        String ip = nexus.allocate("a", "p", "\"gateway_id\":\"bng-1\"", "\"circuit_id\":\"eth 1/2, left\"")
                .text("ip");
        nexus.cluster.passSeconds(100);
        nexus.delete("/api/v1/allocations/a");
        nexus.cluster.passSeconds(50);
        nexus.allocate("b", "p");

        JsonNode first = only(at(ip, start + 99_999));
        assertThat(first.path("subscriber_id").asText()).isEqualTo("a");
        assertThat(first.path("gateway_id").asText()).isEqualTo("bng-1");
        assertThat(first.path("from").asText())
                .isEqualTo(Instant.ofEpochMilli(start).toString());
        assertThat(first.path("to").asText())
                .isEqualTo(Instant.ofEpochMilli(start + 100_000).toString());
        assertThat(first.path("reason").asText()).isEqualTo("released");
        assertThat(at(ip, start + 100_000).json().path("count").asInt()).isZero();
        assertThat(only(at(ip, start + 150_000)).path("subscriber_id").asText()).isEqualTo("b");
        assertThat(only(at(ip, start + 150_000)).has("to")).isFalse();
        assertThat(nexus.get("/api/v1/history/" + ip).json().path("count").asInt())
                .isEqualTo(2);
        assertThat(nexus.get("/api/v1/history/" + ip + "?to=" + Instant.ofEpochMilli(start + 150_000))
                        .json()
                        .path("count")
                        .asInt())
                .isEqualTo(1);
    }

    @Test
    void history_saysWhatItDoesNotKnow_insteadOfNobody() {
        nexus.pool("p", "10.0.0.0/30", "\"history_seconds\":60");
        String ip = nexus.allocate("a", "p").text("ip");
        nexus.delete("/api/v1/allocations/a");
        nexus.cluster.passSeconds(100);
        nexus.allocate("b", "p");
        JsonNode past = at(ip, nexus.cluster.clockMillis.get() - 99_000).json();
        assertThat(past.path("count").asInt()).isZero();
        assertThat(past.path("known_from").asText())
                .isEqualTo(Instant.ofEpochMilli(nexus.cluster.clockMillis.get() - 60_000)
                        .toString());
    }

    @Test
    void history_thatIsKeptLonger_beginsWithWhatWasKeptUntilThen() {
        nexus.pool("p", "10.0.0.0/30", "\"history_seconds\":60");
        String ip = nexus.allocate("a", "p").text("ip");
        nexus.cluster.passSeconds(500);
        long raised = nexus.cluster.clockMillis.get();
        assertThat(nexus.send("PATCH", "/api/v1/pools/p", "{\"history_seconds\":9000}")
                        .status())
                .isEqualTo(200);
        nexus.cluster.passSeconds(100);
        nexus.allocate("a", "p");
        assertThat(at(ip, raised).json().path("known_from").asText())
                .isEqualTo(Instant.ofEpochMilli(raised - 60_000).toString());
    }

    @Test
    void history_namesTheGatewayAndCircuitOfTheTime() {
        nexus.pool("p", "10.0.0.0/30", "\"ttl\":600");
        long start = nexus.cluster.clockMillis.get();
        String ip = nexus.allocate("a", "p", "\"gateway_id\":\"bng-1\"", "\"circuit_id\":\"1/2\"")
                .text("ip");
        nexus.cluster.passSeconds(100);
        String body = "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"gateway_id\":\"%s\",\"circuit_id\":\"7\"}";
        assertThat(nexus.post("/renew", body.formatted("bng-2")).status()).isEqualTo(200);
        nexus.cluster.passSeconds(100);
        assertThat(nexus.post("/renew", body.formatted("bng-2")).status()).isEqualTo(200);
        assertThat(nexus.post("/confirm", body.formatted("bng-3")).status()).isEqualTo(200);

        JsonNode first = only(at(ip, start + 99_999));
        assertThat(first.path("gateway_id").asText()).isEqualTo("bng-1");
        assertThat(first.path("reason").asText()).isEqualTo("moved");
        JsonNode second = only(at(ip, start + 100_000));
        assertThat(second.path("gateway_id").asText()).isEqualTo("bng-2");
        assertThat(second.path("circuit_id").asText()).isEqualTo("7");
        JsonNode last = only(at(ip, start + 200_000));
        assertThat(last.path("gateway_id").asText()).isEqualTo("bng-3");
        assertThat(last.has("to")).isFalse();
        assertThat(nexus.get("/api/v1/history/" + ip).json().path("count").asInt())
                .isEqualTo(3);
        assertThat(nexus.get("/api/v1/history/" + ip + "?format=csv").body()).contains(",bng-1,1/2,", ",moved\r\n");
    }

    private Answer at(String ip, long millis) {
        return nexus.get("/api/v1/history/" + ip + "?at=" + Instant.ofEpochMilli(millis));
    }

    private static JsonNode only(Answer answer) {
        assertThat(answer.json().path("count").asInt()).as(answer.body()).isEqualTo(1);
        return answer.json().path("tenures").path(0);
    }

    @Test
    void history_asCsv_quotesWhatNeedsIt() {
        nexus.pool("p", "10.0.0.0/30");
        String ip = nexus.allocate("a", "p", "\"circuit_id\":\"eth \\\"1\\\", left\"")
                .text("ip");
        Answer csv = nexus.get("/api/v1/history/" + ip + "?format=csv");
        assertThat(csv.header("Content-Type")).startsWith("text/csv");
        assertThat(csv.header("X-Nexus-Staleness-Ms")).isEqualTo("0");
        assertThat(csv.body().lines().toList())
                .hasSize(2)
                .element(1)
                .asString()
                .startsWith(ip + ",32,default,p,a,")
                .contains(",\"eth \"\"1\"\", left\",");
    }

    @Test
    void history_outlivesItsPool_andNamesWhatIsWrong() {
        nexus.pool("p", "10.0.0.0/30");
        String ip = nexus.allocate("a", "p").text("ip");
        nexus.cluster.passSeconds(5);
        nexus.delete("/api/v1/allocations/a");
        assertThat(nexus.delete("/api/v1/pools/p").status()).isEqualTo(204);
        nexus.pool("p", "10.0.0.0/29");
        assertThat(nexus.get("/api/v1/history/" + ip).json().path("count").asInt())
                .isEqualTo(1);
        for (String query :
                new String[] {"at=yesterday", "format=xml", "from=2026-03-01T10:00Z&to=2026-03-01T09:00Z"}) {
            assertThat(nexus.get("/api/v1/history/" + ip + "?" + query).status())
                    .as(query)
                    .isEqualTo(400);
        }
        assertThat(nexus.get("/api/v1/history/somewhere").status()).isEqualTo(400);
    }

    @Test
    void timeSpanThatEndsBeforeItBegins_isRefused_byTheNameThatWasGiven() {
        Answer answer = nexus.get(
                "/api/v1/history/10.0.0.2?from=2026-02-01T00:00:00Z&to=2026-01-01T00:00:00Z",
                "Accept",
                "application/json");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.text("field")).isEqualTo("to");
        assertThat(answer.text("error")).startsWith("to:");
    }

    @Test
    void csv_statesTheRetentionAndTimeWarningsOfJson_inHeaders() {
        nexus.pool("p", "10.0.0.0/30", "\"history_seconds\":60");
        String path = "/api/v1/history/" + nexus.allocate("a", "p").text("ip") + "?zone=UTC";
        for (String parameter : new String[] {"at", "from", "to"}) {
            String query = path + "&" + parameter + "=Mar+1+10:00:00";
            Answer json = nexus.get(query);
            Answer csv = nexus.get(query + "&format=csv");

            assertThat(csv.header("X-Nexus-Known-From")).isNotEmpty().isEqualTo(json.text("known_from"));
            assertThat(csv.header("X-Nexus-Time-Warnings"))
                    .contains("names no year")
                    .isEqualTo(timeWarnings(json));
            assertThat(csv.body()).contains(",from,to,reason\r\n");
        }
        assertThat(nexus.get(path + "&format=csv").header("X-Nexus-Time-Warnings"))
                .isEmpty();
    }

    @Test
    void changeWithinFiveMinutes_isAWarningInJsonAndCsv_withOrWithoutAHolder() {
        nexus.pool("p", "10.0.0.0/30");
        long start = nexus.cluster.clockMillis.get();
        String ip = nexus.allocate("jane", "p").text("ip");
        nexus.cluster.passSeconds(1_000);
        nexus.delete("/api/v1/allocations/jane");
        long end = start + 1_000_000;
        for (long near : new long[] {start - 300_000, start - 738, start + 300_000, end - 1, end, end + 300_000}) {
            assertThat(timeWarnings(ip, near))
                    .contains("began or ended within 5 minutes")
                    .doesNotContain("could not");
        }
        assertThat(timeWarnings(ip, start + 300_001)).isEmpty();
        for (long far : new long[] {start - 300_001, end + 300_001}) {
            assertThat(timeWarnings(ip, far)).isEqualTo("Holders from before Nexus served the pool are unknown.");
        }

        nexus.cluster.passSeconds(10);
        nexus.allocate("bob", "p");
        assertThat(timeWarnings(ip, end + 4_000))
                .contains("until " + Instant.ofEpochMilli(end), Instant.ofEpochMilli(end + 10_000) + " until now")
                .doesNotContain("jane", "bob");
    }

    /** Returns the header of the CSV form, after checking that the JSON form agrees. */
    private String timeWarnings(String ip, long millis) {
        String header = nexus.get("/api/v1/history/" + ip + "?format=csv&at=" + Instant.ofEpochMilli(millis))
                .header("X-Nexus-Time-Warnings");
        assertThat(header).isEqualTo(timeWarnings(at(ip, millis)));
        return header;
    }

    private static String timeWarnings(Answer answer) {
        StringJoiner text = new StringJoiner(" ");
        answer.json().path("time_warnings").forEach(warning -> text.add(warning.asText()));
        return text.toString();
    }
}
