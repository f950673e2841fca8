package io.nexus.server.rules.pools;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** ISP configurations over HTTP. */
final class IspHttpTest {
    private final HttpFixture nexus = new HttpFixture();

    @AfterEach
    void close() {
        nexus.close();
    }

    private Answer put(String id, String body) {
        return nexus.send("PUT", "/api/v1/isps/" + id, body);
    }

    @Test
    void isp_isWrittenReadListedAndDeleted() {
        nexus.pool("homes", "10.0.0.0/24", "\"hold_seconds\":0");
        Answer written = put(
                "acme",
                "{\"name\":\"Acme\",\"realm\":\"ACME.example\",\"pools\":[\"homes\"],\"dns\":[\"192.0.2.53\"],"
                        + "\"radius_attributes\":{\"Session-Timeout\":\"86400\"}}");
        assertThat(written.status()).as(written.body()).isEqualTo(201);
        assertThat(written.header("ETag")).isEqualTo("\"1\"");
        Answer read = nexus.get("/api/v1/isps/acme");
        assertThat(read.text("realm")).isEqualTo("acme.example");
        assertThat(read.json().path("radius_attributes").path("Session-Timeout").asText())
                .isEqualTo("86400");
        assertThat(read.json().path("as_of").path("staleness_ms").asLong()).isZero();
        assertThat(read.header("X-Nexus-Position")).startsWith("0.1.");
        assertThat(nexus.get("/api/v1/isps").json().path("count").asInt()).isEqualTo(1);
        assertThat(nexus.send("DELETE", "/api/v1/pools/homes", "").status()).isEqualTo(409);
        assertThat(nexus.send("DELETE", "/api/v1/isps/acme", "").status()).isEqualTo(204);
        assertThat(nexus.get("/api/v1/isps/acme").status()).isEqualTo(404);
        assertThat(nexus.send("DELETE", "/api/v1/pools/homes", "").status()).isEqualTo(204);
    }

    @Test
    void whatIsWrong_isRefusedByField() {
        assertThat(put("acme", "{\"pools\":[\"none\"]}").text("field")).isEqualTo("pools");
        assertThat(put("acme", "{\"realm\":\"a b\"}").text("field")).isEqualTo("realm");
        assertThat(put("acme", "{\"dns\":[\"x\"]}").text("field")).isEqualTo("dns");
        assertThat(put("acme", "{\"radius_attributes\":{\"a b\":\"x\"}}").text("field"))
                .isEqualTo("radius_attributes");
        assertThat(put("a%20b", "{}").status()).isEqualTo(400);
        put("acme", "{\"realm\":\"acme.example\"}");
        Answer taken = put("other", "{\"realm\":\"acme.example\"}");
        assertThat(taken.status()).isEqualTo(409);
        assertThat(taken.text("reason")).isEqualTo("REALM_TAKEN");
    }
}
