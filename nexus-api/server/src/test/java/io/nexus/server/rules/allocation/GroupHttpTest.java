package io.nexus.server.rules.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pool groups over HTTP: where one pool is full the next serves, and the answer says which. */
final class GroupHttpTest {
    private final HttpFixture nexus = new HttpFixture();

    @BeforeEach
    void group() {
        nexus.pool("first", "10.0.0.0/30", "\"hold_seconds\":3600"); // one address: the other is the gateway
        nexus.pool("second", "10.0.1.0/29", "\"hold_seconds\":3600"); // five
        nexus.pool("third", "10.0.2.0/30", "\"hold_seconds\":3600"); // one
        Answer created = nexus.post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"first\",\"second\",\"third\"]}");
        assertThat(created.status()).isEqualTo(201);
    }

    @AfterEach
    void close() {
        nexus.close();
    }

    private String poolOf(String subscriber) {
        Answer answer = nexus.allocate(subscriber, "g");
        assertThat(answer.status()).as(answer.body()).isBetween(200, 201);
        return answer.text("pool_id");
    }

    @Test
    void pools_areOfDifferentSegments_orThisTestsLess() {
        Set<Integer> segments = new HashSet<>();
        for (String pool : new String[] {"first", "second", "third"}) {
            segments.add(
                    nexus.get("/api/v1/pools/" + pool).json().path("segment").asInt());
        }
        assertThat(segments.size()).isGreaterThan(1);
    }

    @Test
    void full_isFollowedByTheNext_andAtLastTheGroupIsFull() {
        assertThat(poolOf("a")).isEqualTo("first");
        for (int i = 0; i < 5; i++) {
            assertThat(poolOf("b" + i)).isEqualTo("second");
        }
        assertThat(poolOf("c")).isEqualTo("third");
        Answer full = nexus.allocate("late", "g");
        assertThat(full.status()).isEqualTo(409);
        assertThat(full.text("reason")).isEqualTo("POOL_EXHAUSTED");
        JsonNode group = nexus.get("/api/v1/groups/g").json();
        assertThat(group.path("allocated").asLong()).isEqualTo(7);
        assertThat(group.path("size").asLong()).isEqualTo(7);
    }

    @Test
    void repeated_givesTheSame_alsoInALaterPool_andAfterAnEarlierHasRoomAgain() {
        poolOf("a");
        Answer once = nexus.allocate("b", "g");
        assertThat(once.status()).isEqualTo(201);
        assertThat(nexus.send("DELETE", "/api/v1/allocations/a?pool_id=g", "").status())
                .isEqualTo(204);
        Answer again = nexus.allocate("b", "g");
        assertThat(again.status()).isEqualTo(200);
        assertThat(again.text("ip")).isEqualTo(once.text("ip"));
    }

    @Test
    void held_inALaterPool_isHonouredOverAFreshAddressInAnEarlierOne() {
        poolOf("a");
        String had = nexus.allocate("b", "g").text("ip");
        assertThat(nexus.send("DELETE", "/api/v1/allocations/b?pool_id=g", "").status())
                .isEqualTo(204);
        assertThat(nexus.send("DELETE", "/api/v1/allocations/a?pool_id=g", "").status())
                .isEqualTo(204);
        Answer back = nexus.allocate("b", "g");
        assertThat(back.status()).isEqualTo(201);
        assertThat(back.text("ip")).isEqualTo(had);
        assertThat(back.json().has("state")).as("not only offered").isFalse();
    }

    @Test
    void whatWasGivenByThePoolItself_isGivenAgainByTheGroup() {
        String had = nexus.allocate("d", "second").text("ip");
        Answer byGroup = nexus.allocate("d", "g");
        assertThat(byGroup.status()).isEqualTo(200);
        assertThat(byGroup.text("ip")).isEqualTo(had);
        String other = nexus.allocate("e", "third").text("ip");
        assertThat(nexus.allocate("e", "g").text("ip")).isEqualTo(other);
    }

    @Test
    void certainAddress_isAskedOfThePoolThatHasIt() {
        Answer asked =
                nexus.post("/api/v1/allocations", "{\"subscriber_id\":\"x\",\"pool_id\":\"g\",\"ip\":\"10.0.1.5\"}");
        assertThat(asked.status()).isEqualTo(201);
        assertThat(asked.text("ip")).isEqualTo("10.0.1.5");
        Answer taken =
                nexus.post("/api/v1/allocations", "{\"subscriber_id\":\"x\",\"pool_id\":\"g\",\"ip\":\"10.0.1.6\"}");
        assertThat(taken.text("reason")).isEqualTo("ADDRESS_TAKEN");
        Answer outside =
                nexus.post("/api/v1/allocations", "{\"subscriber_id\":\"y\",\"pool_id\":\"g\",\"ip\":\"10.9.1.6\"}");
        assertThat(outside.status()).isEqualTo(400);
        assertThat(outside.text("field")).isEqualTo("ip");
    }

    @Test
    void lookupRenewOfferConfirmAndRelease_goByTheGroupToo() {
        poolOf("a");
        Answer offered = nexus.post("/api/v1/offers", "{\"subscriber_id\":\"b\",\"pool_id\":\"g\",\"ttl\":30}");
        assertThat(offered.text("state")).isEqualTo("offered");
        assertThat(offered.text("pool_id")).isEqualTo("second");
        Answer confirmed = nexus.post("/api/v1/allocations/b/confirm", "{\"pool_id\":\"g\",\"ttl\":600}");
        assertThat(confirmed.status()).as(confirmed.body()).isEqualTo(200);
        assertThat(confirmed.text("ip")).isEqualTo(offered.text("ip"));
        assertThat(confirmed.json().has("state")).isFalse();
        Answer found = nexus.get("/api/v1/allocations/b?pool_id=g");
        assertThat(found.text("ip")).isEqualTo(offered.text("ip"));
        Answer renewed = nexus.post("/renew", "{\"subscriber_id\":\"b\",\"pool_id\":\"g\",\"ttl_seconds\":1200}");
        assertThat(renewed.status()).as(renewed.body()).isEqualTo(200);
        Answer released = nexus.post("/release", "{\"subscriber_id\":\"b\",\"pool_id\":\"g\",\"request_id\":\"r1\"}");
        assertThat(released.status()).as(released.body()).isEqualTo(200);
        assertThat(nexus.get("/api/v1/allocations/b?pool_id=g").status()).isEqualTo(404);
        assertThat(nexus.allocate("b", "g").text("ip")).isEqualTo(offered.text("ip"));
        Answer late = nexus.post("/release", "{\"subscriber_id\":\"b\",\"pool_id\":\"g\",\"request_id\":\"r1\"}");
        assertThat(late.status()).as(late.body()).isIn(200, 404);
        assertThat(nexus.get("/api/v1/allocations/b?pool_id=g").status())
                .as("a release that comes again frees nothing that was given since")
                .isEqualTo(200);
    }

    @Test
    void change_mayDependOnTheRevision_andCreatesNothing() {
        String pools = "{\"pools\":[\"second\",\"first\"]}";
        Answer none = nexus.send("PUT", "/api/v1/groups/g", pools, "If-None-Match", "*");
        assertThat(none.status()).isEqualTo(400);
        assertThat(none.text("field")).isEqualTo("If-None-Match");
        assertThat(nexus.send("PUT", "/api/v1/groups/g", pools, "If-Match", "\"7\"")
                        .status())
                .isEqualTo(412);
        String revision = nexus.get("/api/v1/groups/g").header("ETag");
        assertThat(nexus.send("PUT", "/api/v1/groups/g", pools, "If-Match", revision)
                        .status())
                .isEqualTo(200);
        assertThat(nexus.send("PUT", "/api/v1/groups/other", pools).status()).isEqualTo(404);
    }

    @Test
    void idsAreOfOneNameSpace_andAPoolInAGroupIsNotDeleted() {
        assertThat(nexus.post("/api/v1/pools", "{\"id\":\"g\",\"cidr\":\"10.5.0.0/24\"}")
                        .text("reason"))
                .isEqualTo("POOL_EXISTS");
        Answer refused = nexus.send("DELETE", "/api/v1/pools/third", "");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(nexus.send("PUT", "/api/v1/groups/g", "{\"pools\":[\"second\",\"first\"]}")
                        .status())
                .isEqualTo(200);
        assertThat(nexus.send("DELETE", "/api/v1/pools/third", "").status()).isEqualTo(204);
        assertThat(poolOf("z")).isEqualTo("second");
        assertThat(nexus.send("DELETE", "/api/v1/groups/g", "").status()).isEqualTo(204);
        assertThat(nexus.get("/api/v1/groups/g").status()).isEqualTo(404);
        assertThat(nexus.allocate("q", "g").text("reason")).isEqualTo("NO_SUCH_POOL");
        assertThat(nexus.get("/api/v1/allocations/z").status()).as("kept").isEqualTo(200);
    }

    @Test
    void groupsId_standsForItsPools_whereManyAllocationsAreMeant() {
        String[] there = {"\"gateway_id\":\"bng-1\""};
        for (int i = 0; i < 4; i++) {
            assertThat(nexus.allocate("s" + i, "g", there).status()).isEqualTo(201);
        }
        nexus.pool("other", "10.0.3.0/29");
        nexus.allocate("elsewhere", "other", there);
        JsonNode list = nexus.get("/api/v1/allocations?pool_id=g&page_size=3").json();
        assertThat(list.path("count").asInt()).isEqualTo(3);
        String next = list.path("next_page_token").asText();
        assertThat(nexus.get("/api/v1/allocations?pool_id=g&page_token=" + next)
                        .json()
                        .path("count")
                        .asInt())
                .isEqualTo(1);

        Answer released = nexus.post("/api/v1/gateways/bng-1/release", "{\"pool_id\":\"g\"}");
        assertThat(released.json().path("released").asInt()).as(released.body()).isEqualTo(4);
        assertThat(nexus.get("/api/v1/allocations?gateway_id=bng-1")
                        .json()
                        .path("count")
                        .asInt())
                .isEqualTo(1);
    }

    @Test
    void deletion_doesNotDependOnARevision_andSaysSo() {
        Answer refused =
                nexus.send("DELETE", "/api/v1/groups/g", "", "If-Match", "\"9\"", "Accept", "application/json");
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text("field")).isEqualTo("If-Match");
        assertThat(nexus.get("/api/v1/groups/g").status()).isEqualTo(200);
    }
}
