package io.nexus.server.rules.pools;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.local.LocalCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pools that shrink while they are in use, over HTTP. */
final class PoolShrinkHttpTest {
    private final HttpFixture nexus = new HttpFixture();

    @BeforeEach
    void pool() {
        nexus.pool("p", "10.0.0.0/28", "\"policy\":\"lowest\"", "\"hold_seconds\":0");
    }

    @AfterEach
    void close() {
        nexus.close();
    }

    private Answer cidr(String cidr) {
        return nexus.send("PATCH", "/api/v1/pools/p", "{\"cidr\":\"" + cidr + "\"}");
    }

    private boolean end() {
        return nexus.cluster
                .shrinking
                .tryComplete(nexus.cluster.directory.byId("p"), LocalCluster.deadline())
                .join();
    }

    @Test
    void patch_toAPart_waitsForWhoIsInTheRest_andThenTheRestIsFree() {
        assertThat(nexus.allocate("low", "p").text("ip")).isEqualTo("10.0.0.2");
        JsonNode shrinking = cidr("10.0.0.8/29").json();
        assertThat(shrinking.path("cidr").asText()).isEqualTo("10.0.0.0/28");
        assertThat(shrinking.path("state").asText()).isEqualTo("SHRINKING");
        assertThat(shrinking.path("size").asInt()).isEqualTo(5);
        assertThat(shrinking.path("utilization").asDouble()).isZero();
        assertThat(shrinking.path("shrinking").path("cidr").asText()).isEqualTo("10.0.0.8/29");
        assertThat(shrinking.path("shrinking").path("allocated").asInt()).isEqualTo(1);
        assertThat(nexus.allocate("low", "p").text("ip")).isEqualTo("10.0.0.2");
        assertThat(nexus.allocate("new", "p").text("ip")).isEqualTo("10.0.0.10");
        assertThat(end()).isFalse();
        String other = "{\"id\":\"q\",\"cidr\":\"10.0.0.0/29\"}";
        assertThat(nexus.post("/api/v1/pools", other).text("reason")).isEqualTo("POOL_OVERLAPS");

        nexus.cluster.clockMillis.addAndGet(5_000);
        nexus.delete("/api/v1/allocations/low");
        assertThat(end()).isTrue();
        JsonNode shrunk = nexus.get("/api/v1/pools/p").json();
        assertThat(shrunk.path("cidr").asText()).isEqualTo("10.0.0.8/29");
        assertThat(shrunk.path("state").asText()).isEqualTo("ACTIVE");
        assertThat(nexus.post("/api/v1/pools", other).status()).isEqualTo(201);
        assertThat(nexus.allocate("other", "q").text("ip")).isEqualTo("10.0.0.2");
        assertThat(nexus.get("/api/v1/allocations/by-ip/10.0.0.2").text("subscriber_id"))
                .isEqualTo("other");
        assertThat(nexus.get("/api/v1/allocations/by-ip/10.0.0.10").text("subscriber_id"))
                .isEqualTo("new");
        assertThat(nexus.get("/api/v1/history/10.0.0.2").json().path("count").asInt())
                .as("who had it before is known")
                .isEqualTo(2);
    }

    @Test
    void patch_backToAllOfIt_callsItOff() {
        cidr("10.0.0.8/29");
        assertThat(cidr("10.0.0.0/28").text("state")).isEqualTo("ACTIVE");
        assertThat(nexus.allocate("low", "p").text("ip")).isEqualTo("10.0.0.2");
    }

    @Test
    void patch_toAPartThatCouldBeNoPool_isRefusedByField() {
        assertThat(nexus.send("PATCH", "/api/v1/pools/p", "{\"gateway\":\"10.0.0.1\"}")
                        .status())
                .isEqualTo(200);
        Answer refused = cidr("10.0.0.8/29");
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.body()).contains("gateway", "10.0.0.1 is not inside 10.0.0.8/29");
        assertThat(cidr("10.0.0.0/32").status()).isEqualTo(400);
    }
}
