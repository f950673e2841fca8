package io.nexus.server.rules.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a subscriber would be given in a pool or group now, or why nothing; and the wish for a length. */
final class OutlookHttpTest {
    private final HttpFixture nexus = new HttpFixture();

    @AfterEach
    void close() {
        nexus.close();
    }

    private JsonNode outlook(String subscriber, String pool, String... more) {
        String query = "?subscriber_id=" + subscriber + "&pool_id=" + pool + String.join("", more);
        Answer answer = nexus.get("/api/v1/explain" + query);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer.json().path("outlooks").path(0);
    }

    private void assertRefused(JsonNode outlook, String reason) {
        assertThat(outlook.path("reason").asText()).as(outlook.toString()).isEqualTo(reason);
        assertThat(outlook.path("granted").asBoolean()).isFalse();
        assertThat(outlook.path("why").asText()).isNotEmpty();
        assertThat(outlook.path("next").asText()).isNotEmpty().doesNotContain("release addresses");
    }

    private void assertGranted(JsonNode outlook, String prospect, String ip) {
        assertThat(outlook.path("prospect").asText()).as(outlook.toString()).isEqualTo(prospect);
        assertThat(outlook.path("granted").asBoolean()).isTrue();
        assertThat(outlook.path("ip").asText()).isEqualTo(ip);
        assertThat(outlook.path("next").asText()).isEmpty();
    }

    @Test
    void outlook_saysWhatAnAllocateWouldBeGiven_andGivesNothing() {
        nexus.pool("p", "10.0.0.0/29", "\"hold_seconds\":600");
        assertGranted(outlook("a", "p"), "NEXT_FREE", "10.0.0.2");
        assertGranted(outlook("a", "p"), "NEXT_FREE", "10.0.0.2");
        assertGranted(outlook("a", "p", "&ip=10.0.0.5"), "REQUESTED", "10.0.0.5");
        assertThat(nexus.get("/api/v1/allocations/a").status()).isEqualTo(404);
        assertThat(nexus.allocate("a", "p").text("ip")).isEqualTo("10.0.0.2");
        assertGranted(outlook("a", "p"), "HELD_ALREADY", "10.0.0.2");
        nexus.delete("/api/v1/allocations/a?pool_id=p");
        assertGranted(outlook("a", "p"), "RETURNED", "10.0.0.2");
        nexus.post("/api/v1/pools/p/reservations", "{\"ip\":\"10.0.0.4\",\"mac\":\"02:00:00:00:00:07\"}");
        assertGranted(outlook("b", "p", "&mac=02:00:00:00:00:07"), "RESERVED", "10.0.0.4");
    }

    @Test
    void outlook_saysWhyNothingWouldBeGiven_andWhatToDo() {
        nexus.pool("p", "10.0.0.0/30", "\"subscriber_limit\":1", "\"hold_policy\":\"strict\"", "\"hold_seconds\":600");
        assertThat(nexus.get("/api/v1/explain?subscriber_id=a&pool_id=none").status())
                .isEqualTo(404);
        nexus.post("/api/v1/pools/p/reservations", "{\"ip\":\"10.0.0.2\",\"subscriber_id\":\"vip\"}");
        assertRefused(outlook("a", "p", "&ip=10.0.0.2"), "ADDRESS_RESERVED");
        assertRefused(outlook("a", "p"), "POOL_EXHAUSTED");
        nexus.delete("/api/v1/pools/p/reservations/10.0.0.2");
        nexus.allocate("a", "p");
        assertRefused(outlook("a", "p", "&duid=0003"), "SUBSCRIBER_LIMIT");
        assertRefused(outlook("b", "p"), "POOL_EXHAUSTED");
        nexus.delete("/api/v1/allocations/a?pool_id=p");
        JsonNode held = outlook("b", "p");
        assertRefused(held, "POOL_EXHAUSTED");
        assertThat(held.path("why").asText())
                .contains("p is exhausted: 0 leased, 0 reserved and 1 withheld", "1 address is withheld until ");
        nexus.send("PATCH", "/api/v1/pools/p", "{\"draining\":true}");
        assertRefused(outlook("b", "p"), "POOL_DRAINING");
    }

    /* --------------- lengths --------------- */

    private void group() {
        nexus.pool("long", "2001:db8:1::/60", "\"prefix\":62");
        nexus.pool("short", "2001:db8:2::/48", "\"prefix\":52");
        nexus.pool("middle", "2001:db8:3::/48", "\"prefix\":56");
        Answer created = nexus.post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"long\",\"short\",\"middle\"]}");
        assertThat(created.status()).as(created.body()).isEqualTo(201);
    }

    private String poolOf(String subscriber, int length) {
        Answer answer = nexus.allocate(subscriber, "g", "\"prefix\":" + length);
        assertThat(answer.status()).as(answer.body()).isBetween(200, 201);
        return answer.text("pool_id");
    }

    @Test
    void length_choosesAmongThePoolsOfAGroup_nearestLongerFirst_andWhoHasSomethingKeepsIt() {
        group();
        assertThat(poolOf("a", 0)).isEqualTo("long");
        assertThat(poolOf("b", 56)).isEqualTo("middle");
        assertThat(poolOf("c", 52)).isEqualTo("short");
        assertThat(poolOf("d", 53)).isEqualTo("middle");
        assertThat(poolOf("e", 64)).isEqualTo("long");
        assertThat(poolOf("b", 62)).as("has one").isEqualTo("middle");
        List<String> order = nexus.get("/api/v1/explain?subscriber_id=x&pool_id=g&prefix=56")
                .json()
                .path("outlooks")
                .findValuesAsText("pool_id");
        assertThat(order).containsExactly("middle", "long", "short");
    }

    @Test
    void length_ofOnePool_isWhatItHandsOut_andNonsenseIsNamed() {
        group();
        Answer given = nexus.allocate("a", "middle", "\"prefix\":60");
        assertThat(given.json().path("prefix").asInt()).isEqualTo(56);
        nexus.pool("four", "10.0.0.0/29");
        for (Answer refused : List.of(
                nexus.allocate("b", "middle", "\"prefix\":129"),
                nexus.allocate("b", "g", "\"prefix\":-1"),
                nexus.allocate("b", "four", "\"prefix\":56"))) {
            assertThat(refused.status()).isEqualTo(400);
            assertThat(refused.text("field")).isEqualTo("prefix");
        }
        Answer inShort = nexus.post("/allocate", "{\"subscriber_id\":\"b\",\"pool_id\":\"g\",\"prefix_length\":300}");
        assertThat(inShort.text("field")).isEqualTo("prefix_length");
    }
}
