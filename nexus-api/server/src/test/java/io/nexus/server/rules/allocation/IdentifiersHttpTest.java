package io.nexus.server.rules.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.local.LocalCluster;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class IdentifiersHttpTest {
    private static final String ALLOCATIONS = "/api/v1/allocations";
    private static final String DASHES = "02-AA-00-00-00-01";
    private static final String COLONS = "02:aa:00:00:00:01";
    private static final String DOTS = "02aa.0000.0001";
    private static final List<String> NAMES = List.of(
            "0012345#0001@dsl.example",
            "+15550100@isp.example",
            "NORTH\\line7",
            "olt1 eth 1/1/3:100",
            "büro@isp.example",
            "bu\u0308ro@isp.example",
            "a b",
            "a+b",
            "a%2Bb",
            "%s?x=1&y;z",
            ".",
            "..",
            "😀",
            "\ufb01",
            "\uffff");

    private final HttpFixture nexus = new HttpFixture();

    @BeforeEach
    void createPools() {
        nexus.pool("p", "10.0.0.0/24", "\"ttl\":3600");
        nexus.pool("q", "10.1.0.0/24", "\"ttl\":3600");
    }

    @AfterEach
    void close() {
        nexus.close();
    }

    @Test
    void anyPrintableNameWorksInPathsAndQueries() {
        for (String name : NAMES) {
            String body = JsonNodeFactory.instance
                    .objectNode()
                    .put("pool_id", "p")
                    .put("subscriber_id", name)
                    .put("gateway_id", name)
                    .toString();
            assertThat(nexus.post(ALLOCATIONS, body).status()).as(name).isEqualTo(201);
        }
        for (String name : NAMES) {
            String path = ALLOCATIONS + "/" + encoded(name);
            assertThat(nexus.get(path).text("subscriber_id")).isEqualTo(name);
            assertThat(nexus.post(path + "/renew", "{}").text("subscriber_id")).isEqualTo(name);
            assertThat(nexus.get(ALLOCATIONS + "?gateway_id=" + encoded(name))
                            .json()
                            .findValuesAsText("subscriber_id"))
                    .containsExactly(name);
        }
        assertThat(nexus.get(ALLOCATIONS + "/a+b").text("subscriber_id")).isEqualTo("a+b");
        for (String name : NAMES) {
            assertThat(nexus.delete(ALLOCATIONS + "/" + encoded(name)).status())
                    .as(name)
                    .isEqualTo(204);
        }
    }

    @Test
    void pagingThroughRecordsReturnsEveryNameOnce() {
        NAMES.forEach(name -> nexus.send("PUT", "/api/v1/subscribers/" + encoded(name), "{}"));
        List<String> listed = new ArrayList<>();
        JsonNode page;
        do {
            String after = listed.isEmpty() ? "" : listed.get(listed.size() - 1);
            page = nexus.get("/api/v1/subscribers?limit=1&after=" + encoded(after))
                    .json();
            listed.add(page.at("/subscribers/0/id").asText());
        } while (page.path("more").asBoolean());
        assertThat(listed).containsExactlyInAnyOrderElementsOf(NAMES);
    }

    @Test
    void anUndecodableUriIsRejectedInsteadOfLosingItsFilter() {
        for (String suffix : List.of("?gateway_id=100%", "?gateway_id=K%F6ln", "/%u0078")) {
            assertThat(nexus.rawGet(ALLOCATIONS + suffix)).as(suffix).startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void everyOperationReachesAMacInAnotherNotation() {
        String ip = nexus.allocate(DASHES, "p").text("ip");

        Answer found = nexus.get(ALLOCATIONS + "/" + COLONS);
        assertThat(found.text("ip")).isEqualTo(ip);
        assertThat(found.text("subscriber_id")).isEqualTo(COLONS);
        assertThat(found.text("stored_subscriber_id")).isEqualTo(DASHES);
        assertThat(nexus.get(ALLOCATIONS + "/" + DASHES).json().has("stored_subscriber_id"))
                .isFalse();

        Answer repeated = nexus.allocate(DOTS, "p");
        assertThat(repeated.status()).isEqualTo(200);
        assertThat(repeated.text("ip")).isEqualTo(ip);
        assertThat(repeated.text("subscriber_id")).isEqualTo(DOTS);
        assertThat(nexus.post("/renew", inPool("02AA00000001"))
                        .json()
                        .at("/allocation/ip")
                        .asText())
                .isEqualTo(ip);
        assertThat(nexus.get("/api/v1/explain?subscriber_id=" + DOTS).body()).contains(ip);
        assertThat(nexus.delete(ALLOCATIONS + "/02aa00-000001").status()).isEqualTo(204);

        assertThat(nexus.get(ALLOCATIONS + "/" + DASHES).status()).isEqualTo(404);
        assertThat(nexus.allocate(COLONS, "p").text("ip"))
                .as("the held address")
                .isEqualTo(ip);
    }

    @Test
    void aMacKeepsOneSpellingAcrossPoolsAndGroups() {
        nexus.pool("r", "10.2.0.0/24");
        nexus.post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"q\",\"r\"]}");
        nexus.allocate(DASHES, "p");
        String ip = nexus.allocate(COLONS, "g").text("ip");

        assertThat(nexus.allocate(DOTS, "g").text("ip")).isEqualTo(ip);
        assertThat(nexus.get(ALLOCATIONS + "/" + DASHES + "?all=true")
                        .json()
                        .path("count")
                        .asInt())
                .isEqualTo(2);
    }

    @Test
    void aReservationForTheGivenSpellingIsHonoured() {
        nexus.allocate(DASHES, "p");
        nexus.post("/api/v1/pools/q/reservations", "{\"ip\":\"10.1.0.77\",\"subscriber_id\":\"" + COLONS + "\"}");
        assertThat(nexus.allocate(COLONS, "q").text("ip")).isEqualTo("10.1.0.77");
    }

    @Test
    void anExactMatchWinsAndARetriedReleaseSparesTheOtherSpelling() {
        nexus.allocate(DASHES, "p", "\"ip\":\"10.0.0.10\"");
        nexus.allocate(COLONS, "p", "\"ip\":\"10.0.0.20\"");
        assertThat(nexus.get(ALLOCATIONS + "/" + DASHES).text("ip")).isEqualTo("10.0.0.10");
        assertThat(nexus.get(ALLOCATIONS + "/" + COLONS).text("ip")).isEqualTo("10.0.0.20");

        String release = ALLOCATIONS + "/" + DASHES + "?pool_id=p&request_id=r";
        assertThat(nexus.delete(release).status()).isEqualTo(204);
        assertThat(nexus.delete(release).status()).isEqualTo(204);
        assertThat(nexus.get(ALLOCATIONS + "/" + COLONS).text("ip")).isEqualTo("10.0.0.20");
    }

    @Test
    void anAccountNumberIsNotTheMacWithTheSameDigits() {
        nexus.allocate("00:11:22:33:44:55", "p");
        assertThat(nexus.get(ALLOCATIONS + "/001122334455").status()).isEqualTo(404);
        assertThat(nexus.allocate("001122334455", "p").status()).isEqualTo(201);
    }

    @Test
    void aRealmInUpperCaseFindsTheNameWithTheRealmInLowerCase() {
        String ip = nexus.allocate("line1@isp.example", "p").text("ip");
        assertThat(nexus.get(ALLOCATIONS + "/line1@ISP.Example").text("ip")).isEqualTo(ip);
        assertThat(nexus.get(ALLOCATIONS + "/LINE1@isp.example").status()).isEqualTo(404);
        assertThat(nexus.post("/renew", inPool("line1@ISP.Example")).status()).isEqualTo(200);
        assertThat(nexus.post("/release", inPool("line1@ISP.Example")).status()).isEqualTo(200);
        assertThat(nexus.get(ALLOCATIONS + "/line1@isp.example").status()).isEqualTo(404);
    }

    @Test
    void macAndDuidFieldsTakeAnyNotation() {
        Answer first = nexus.allocate("a", "p", "\"mac\":\"02ABCDEF0102\"", "\"duid\":\"0x0003000A\"");
        assertThat(first.text("mac")).isEqualTo("02:ab:cd:ef:01:02");
        assertThat(nexus.allocate("a", "p", "\"duid\":\"00-03-00-0a\"").text("ip"))
                .isEqualTo(first.text("ip"));
    }

    @Test
    void aDuidOf130OctetsIsAccepted() {
        String duid = "ab".repeat(130);
        assertThat(nexus.allocate("a", "p", "\"duid\":\"" + duid + "\"").status())
                .isEqualTo(201);
        assertThat(nexus.get(ALLOCATIONS + "/a").text("duid")).isEqualTo(duid);
        assertThat(nexus.delete(ALLOCATIONS + "/a").status()).isEqualTo(204);
    }

    @Test
    void aRefusalIs422IfTheBngClientWouldUseAnAddressOfAnotherPool() {
        nexus.pool("full", "10.2.0.0/30");
        String taken = nexus.allocate("first", "full").text("ip");
        nexus.send("PATCH", "/api/v1/pools/q", "{\"draining\":true}");
        nexus.allocate("walled", "p");

        assertRefused(nexus.allocate("walled", "full"), 422, "POOL_EXHAUSTED");
        assertRefused(nexus.allocate("walled", "q"), 422, "POOL_DRAINING");
        assertRefused(nexus.allocate("new", "full"), 409, "POOL_EXHAUSTED");
        assertRefused(nexus.allocate("walled", "full", "\"ip\":\"" + taken + "\""), 409, "ADDRESS_TAKEN");
        String body = "{\"subscriber_id\":\"walled\",\"pool_id\":\"full\"}";
        assertRefused(nexus.post("/api/v1/offers", body), 409, "POOL_EXHAUSTED");
        assertRefused(nexus.post("/allocate", body), 409, "POOL_EXHAUSTED");

        int segment = nexus.get("/api/v1/pools/full").json().path("segment").asInt();
        LocalCluster.segments().forEach(other -> nexus.cluster.router.leaderless(other, other != segment));
        assertRefused(nexus.allocate("unknown", "full"), 422, "POOL_EXHAUSTED");
    }

    private static void assertRefused(Answer answer, int status, String reason) {
        assertThat(answer.text("reason")).isEqualTo(reason);
        assertThat(answer.status()).isEqualTo(status);
    }

    private static String inPool(String subscriber) {
        return "{\"subscriber_id\":\"" + subscriber + "\",\"pool_id\":\"p\"}";
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace(".", "%2E");
    }
}
