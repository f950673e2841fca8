package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A verification is begun by one request and asked after by others. */
final class VerifyHttpTest {
    private final HttpFixture http = new HttpFixture();

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void verification_isBegun_andItsReportIsThereWhenItIsDone() {
        http.pool("p", "10.0.0.0/24");
        http.allocate("a", "p");
        assertThat(http.get("/api/v1/verify").text("state")).isEqualTo("none");

        Answer begun = http.post("/api/v1/verify", "");
        assertThat(begun.status()).as(begun.body()).isEqualTo(202);
        assertThat(begun.header("Location")).isEqualTo("/api/v1/verify");

        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> !http.get("/api/v1/verify").text("state").equals("running"));
        JsonNode last = http.get("/api/v1/verify").json();
        assertThat(last.path("state").asText()).as("%s", last).isEqualTo("done");
        assertThat(last.at("/report/segments").asInt()).isEqualTo(5);
        assertThat(last.at("/report/rows").asInt()).isPositive();
        assertThat(last.at("/report/complete").asBoolean()).as("%s", last).isTrue();
    }

    @Test
    void segment_thatThereIsNot_isRefused_andLeavesTheLastReport() {
        Answer refused = http.post("/api/v1/verify", "{\"segments\":[77]}");

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text("field")).isEqualTo("segments");
        assertThat(http.get("/api/v1/verify").text("state")).isEqualTo("none");
    }
}
