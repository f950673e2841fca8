package io.nexus.server.rules.pools;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pools that are changed while they are in use, over HTTP. */
final class PoolUpdateHttpTest {
    private final HttpFixture nexus = new HttpFixture();

    @BeforeEach
    void pool() {
        nexus.pool("p", "10.0.0.8/29", "\"dns\":[\"10.0.0.9\"]", "\"hold_seconds\":0");
    }

    @AfterEach
    void close() {
        nexus.close();
    }

    private Answer patch(String... fields) {
        return nexus.send("PATCH", "/api/v1/pools/p", "{" + String.join(",", fields) + "}");
    }

    /** Without its freshness, which only a read has. */
    private JsonNode read() {
        ObjectNode json = (ObjectNode) nexus.get("/api/v1/pools/p").json();
        assertThat(json.remove("as_of").path("position").asText()).startsWith("0.1.");
        return json;
    }

    @Test
    void patch_changesWhatIsGiven_andNothingElse() {
        JsonNode changed = patch("\"ttl\":600", "\"policy\":\"lowest\"", "\"metadata\":{\"site\":\"north\"}")
                .json();
        assertThat(changed.path("ttl").asLong()).isEqualTo(600);
        assertThat(changed.path("policy").asText()).isEqualTo("lowest");
        assertThat(changed.path("dns").path(0).asText()).isEqualTo("10.0.0.9");
        assertThat(changed.path("hold_seconds").asLong()).isZero();
        assertThat(read()).isEqualTo(changed);
        assertThat(nexus.allocate("a", "p").json().path("ttl").asLong()).isEqualTo(600);
        assertThat(patch("\"ttl\":600").json()).isEqualTo(read());
    }

    @Test
    void leaseTimeAndLength_areUnderstood_byWhateverNameADialectHasForThem() {
        assertThat(patch("\"default_ttl_seconds\":600").json().path("ttl").asLong())
                .isEqualTo(600);
        assertThat(patch("\"ttl_seconds\":700").json().path("ttl").asLong()).isEqualTo(700);
        assertThat(nexus.allocate("a", "p", "\"ttl_seconds\":800")
                        .json()
                        .path("ttl")
                        .asLong())
                .isEqualTo(800);
        nexus.pool("six", "2001:db8::/48", "\"prefix_length\":56", "\"default_ttl_seconds\":60");
        JsonNode six = nexus.get("/api/v1/pools/six").json();
        assertThat(six.path("prefix").asInt()).isEqualTo(56);
        assertThat(six.path("ttl").asLong()).isEqualTo(60);
    }

    @Test
    void patch_growsThePool_andKeepsEveryAddress() {
        String kept = nexus.allocate("a", "p").text("ip");
        assertThat(patch("\"cidr\":\"10.0.0.0/28\"").status()).isEqualTo(200);
        assertThat(nexus.allocate("a", "p").text("ip")).isEqualTo(kept);
        assertThat(nexus.get("/api/v1/allocations/by-ip/" + kept).text("subscriber_id"))
                .isEqualTo("a");
        Set<String> given = new HashSet<>(Set.of(kept));
        for (int i = 0; i < 11; i++) { // network, broadcast, the first host, and what was the first host
            given.add(nexus.allocate("s" + i, "p").text("ip"));
        }
        assertThat(given).hasSize(12).doesNotContain("", "10.0.0.9");
        assertThat(nexus.allocate("late", "p").text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(nexus.post(
                                "/api/v1/pools",
                                "{\"id\":\"p\",\"cidr\":\"10.0.0.0/28\",\"dns\":[\"10.0.0.9\"],"
                                        + "\"exclusions\":[\"10.0.0.9\"],\"hold_seconds\":0}")
                        .status())
                .as("the same body as the pool has now")
                .isEqualTo(200);
    }

    @Test
    void patch_thatCannotBe_isRefusedByField() {
        nexus.pool("q", "10.0.0.0/29");
        assertRefused(patch("\"cidr\":\"10.0.1.0/29\""), 400, "cidr");
        assertRefused(patch("\"cidr\":\"10.0.0.0/28\""), 409, "cidr"); // would overlap q
        assertRefused(patch("\"prefix\":30"), 400, "prefix");
        assertRefused(patch("\"space\":\"other\""), 400, "space");
        assertRefused(patch("\"segment\":3"), 400, "segment");
        assertRefused(patch("\"gateway\":\"10.9.9.9\""), 400, "gateway");
        assertThat(nexus.send("PATCH", "/api/v1/pools/none", "{\"ttl\":1}").status())
                .isEqualTo(404);
    }

    private static void assertRefused(Answer answer, int status, String field) {
        assertThat(answer.status()).as(field).isEqualTo(status);
    }

    /** Gateways that run took the first host for theirs when they started. */
    @Test
    void gatewaysAddress_isNobodys_alsoWhenThePoolGrows() {
        nexus.pool("up", "10.5.0.12/30");
        Answer grown = nexus.send("PATCH", "/api/v1/pools/up", "{\"cidr\":\"10.5.0.8/29\"}");
        assertThat(grown.json().path("exclusions").path(0).asText()).isEqualTo("10.5.0.13");
        for (int i = 0; i < 4; i++) { // .10, .11, .12 and .14
            assertThat(nexus.allocate("up" + i, "up").text("ip")).isNotEqualTo("10.5.0.13");
        }
        assertThat(nexus.allocate("late", "up").text("reason")).isEqualTo("POOL_EXHAUSTED");
    }

    @Test
    void addressOfASubscriber_doesNotBecomeTheGateways() {
        nexus.pool("down", "10.6.0.0/28");
        nexus.allocate("a", "down", "\"ip\":\"10.6.0.9\"");
        Answer part = nexus.send("PATCH", "/api/v1/pools/down", "{\"cidr\":\"10.6.0.8/29\"}");
        assertThat(part.text("reason")).isEqualTo("ADDRESS_TAKEN");
        Answer named = nexus.send("PATCH", "/api/v1/pools/down", "{\"gateway\":\"10.6.0.9\"}");
        assertThat(named.text("reason")).isEqualTo("ADDRESS_TAKEN");

        nexus.delete("/api/v1/allocations/a");
        assertThat(nexus.send("PATCH", "/api/v1/pools/down", "{\"gateway\":\"10.6.0.9\"}")
                        .status())
                .isEqualTo(200);
        assertThat(nexus.allocate("b", "down", "\"ip\":\"10.6.0.1\"").text("reason"))
                .as("the first host, which was the gateway's until now")
                .isEqualTo("NOT_ALLOCATABLE");
    }

    @Test
    void draining_refusesNewcomers_untilThePoolCanBeDeleted() {
        nexus.allocate("a", "p");
        assertThat(patch("\"draining\":true").text("state")).isEqualTo("DRAINING");
        assertThat(nexus.allocate("b", "p").text("reason")).isEqualTo("POOL_DRAINING");
        assertThat(nexus.allocate("a", "p").status()).isEqualTo(200);
        assertThat(nexus.delete("/api/v1/pools/p").status()).isEqualTo(409);
        nexus.delete("/api/v1/allocations/a");
        assertThat(nexus.delete("/api/v1/pools/p").status()).isEqualTo(204);
    }

    @Test
    void exclusion_ofWhatIsInUse_holdsOnceItIsReleased() {
        String ip = nexus.allocate("a", "p").text("ip");
        assertThat(patch("\"exclusions\":[\"" + ip + "\"]").status()).isEqualTo(200);
        assertThat(nexus.allocate("a", "p").text("ip")).isEqualTo(ip);
        nexus.delete("/api/v1/allocations/a");
        assertThat(nexus.allocate("a", "p").text("ip")).isNotEqualTo(ip);
        assertThat(nexus.allocate("b", "p", "\"ip\":\"" + ip + "\"").text("reason"))
                .isEqualTo("NOT_ALLOCATABLE");
    }

    @Test
    void thresholdsBelowTheHysteresis_makeItSmaller() {
        assertThat(patch("\"thresholds\":[50,80]").status()).isEqualTo(200);
        Answer low = patch("\"thresholds\":[3,80]");
        assertThat(low.status()).as(low.body()).isEqualTo(200);
        assertThat(low.json().path("threshold_hysteresis").asInt()).isEqualTo(2);
    }
}
