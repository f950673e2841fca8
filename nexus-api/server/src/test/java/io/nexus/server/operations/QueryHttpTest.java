package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.v1.Allocation;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.service.ReadConsistency;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lists by pool, gateway, circuit and end, streams, and the release of a gateway, as scripts ask for them. */
class QueryHttpTest {
    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void allocations() {
        http.post("/api/v1/pools", "{\"id\":\"v4\",\"cidr\":\"10.0.0.0/24\"}");
        http.post("/api/v1/pools", "{\"id\":\"v6\",\"cidr\":\"2001:db8::/48\",\"prefix\":56}");
        for (int i = 0; i < 30; i++) {
            http.post(
                    "/api/v1/allocations",
                    "{\"pool_id\":\"" + (i < 25 ? "v4" : "v6") + "\",\"subscriber_id\":\"s" + i + "\",\"ttl\":"
                            + (i + 1) * 100 + ",\"gateway_id\":\"bng-" + i % 2 + "\",\"circuit_id\":\"1/" + i % 5
                            + "\"}");
        }
    }

    @AfterEach
    void close() {
        http.close();
    }

    private static int count(Answer answer) {
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json().path("answered_by").asText()).isNotEmpty();
        return answer.json().path("count").asInt();
    }

    @Test
    void pool_isListedPageByPage() {
        Set<String> told = new HashSet<>();
        String token = "";
        do {
            Answer page = http.get("/api/v1/pools/v4/allocations?page_size=7&page_token=" + token);
            page.json()
                    .path("allocations")
                    .forEach(one -> told.add(one.path("subscriber_id").asText()));
            assertThat(count(page)).isLessThanOrEqualTo(7);
            token = page.json().path("next_page_token").asText();
        } while (!token.isEmpty());

        assertThat(told).hasSize(25);
    }

    @Test
    void list_takesFilters() {
        assertThat(count(http.get("/api/v1/allocations?pool_id=v6"))).isEqualTo(5);
        assertThat(count(http.get("/api/v1/allocations"))).isEqualTo(30);
        assertThat(count(http.get("/api/v1/allocations?gateway_id=bng-1"))).isEqualTo(15);
        assertThat(count(http.get("/api/v1/allocations?circuit_id=1/3&pool_id=v4")))
                .isEqualTo(5);
        assertThat(count(http.get("/api/v1/allocations/expiring?within=500s"))).isEqualTo(5);
        assertThat(count(http.get("/api/v1/allocations/expiring?within=1h"))).isEqualTo(30);
        assertThat(count(http.get("/api/v1/pools/v4/allocations?within=10m"))).isEqualTo(6);
    }

    @Test
    void subscriber_calledExpiring_isFoundAsAnyOther() {
        http.post("/api/v1/allocations", "{\"pool_id\":\"v4\",\"subscriber_id\":\"expiring\"}");

        assertThat(http.get("/api/v1/allocations/expiring").text("subscriber_id"))
                .isEqualTo("expiring");
    }

    @Test
    void stream_hasOneAllocationALine() {
        Answer answer = http.get("/api/v1/allocations?format=jsonl");

        assertThat(answer.header("Content-Type")).startsWith("application/x-ndjson");
        assertThat(answer.body().lines()).hasSize(30).allMatch(line -> line.startsWith("{\"pool_id\":"));
    }

    @Test
    void stream_isATable_whereTheCallerAsksForOne() {
        Answer answer = http.get("/api/v1/pools/v4/allocations?gateway_id=bng-1", "Accept", "text/csv");

        assertThat(answer.header("Content-Type")).startsWith("text/csv");
        assertThat(answer.header("X-Nexus-Staleness-Ms")).isEqualTo("0");
        assertThat(answer.header("X-Nexus-Position")).startsWith("0.1.");
        List<String> lines = answer.body().lines().toList();
        assertThat(lines).hasSize(13);
        Set<String> ofThePool = Set.of("gateway", "dns", "space", "stored_subscriber_id");
        assertThat(lines.get(0).split(","))
                .as("the columns of an export")
                .containsExactlyElementsOf(Allocation.getDescriptor().getFields().stream()
                        .map(FieldDescriptor::getName)
                        .filter(name -> !ofThePool.contains(name))
                        .toList());
        assertThat(lines.get(1)).startsWith("v4,s").contains(",32,session,").contains(",ACTIVE,bng-1,");
        assertThat(lines).allMatch(line -> line.split(",", -1).length == 15);
        assertThat(http.get("/api/v1/pools/v4/allocations?gateway_id=bng-1&format=csv")
                        .body())
                .isEqualTo(answer.body());
        assertThat(http.get("/api/v1/allocations", "Accept", "text/csv, application/json")
                        .header("Content-Type"))
                .startsWith("application/json");
    }

    @Test
    void allocation_namesTheNodeThatDecidesAboutIt() {
        assertThat(http.get("/api/v1/allocations/s1").text("node_id"))
                .isEqualTo(http.get("/api/v1/pools/v4").text("node_id"))
                .isNotEmpty();
    }

    @Test
    void freshness_isDemandedOfWhateverIsRead() {
        http.post("/api/v1/pools", "{\"id\":\"young\",\"cidr\":\"10.7.0.0/24\"}");
        http.post("/api/v1/groups", "{\"id\":\"homes\",\"pools\":[\"young\"]}");
        Answer created = http.send("PUT", "/api/v1/isps/acme", "{\"pools\":[\"homes\"]}");
        String token = created.header("X-Nexus-Token");
        List<String> paths = List.of(
                "/api/v1/pools?",
                "/api/v1/pools/young?",
                "/api/v1/allocations?",
                "/api/v1/allocations?format=jsonl&",
                "/api/v1/allocations/expiring?within=1h&",
                "/api/v1/pools/young/allocations?",
                "/api/v1/pools/young/reservations?",
                "/api/v1/history/10.7.0.9?",
                "/api/v1/groups?",
                "/api/v1/groups/homes?",
                "/api/v1/isps?",
                "/api/v1/isps/acme?");
        for (int i = 0; i < paths.size(); i++) {
            String path = paths.get(i) + "owner=true&max_staleness_ms=" + (i + 1);
            assertThat(http.get(path, "X-Nexus-Token", token).status()).as(path).isEqualTo(200);
            ReadConsistency demand = http.cluster.lookups.lastDemand();
            assertThat(demand.token().encode()).as(path).isEqualTo(token);
            assertThat(demand.maxStalenessMillis()).as(path).isEqualTo(i + 1);
            assertThat(demand.linearizable()).as(path).isTrue();
        }
    }

    @Test
    void mistakes_areNamed() {
        assertThat(http.get("/api/v1/pools/none/allocations").status()).isEqualTo(404);
        assertThat(http.get("/api/v1/allocations?page_size=5000").status()).isEqualTo(400);
        assertThat(http.get("/api/v1/allocations?page_token=x").status()).isEqualTo(400);
        assertThat(http.get("/api/v1/allocations/expiring?within=soon").status())
                .isEqualTo(400);
        assertThat(http.get("/api/v1/allocations?format=xml").status()).isEqualTo(400);
        for (String path : List.of("/api/v1/allocations", "/api/v1/allocations/expiring")) {
            assertThat(http.get(path + "?within=4000d", "Accept", "application/json")
                            .text("field"))
                    .isEqualTo("within");
        }
        assertThat(http.get("/api/v1/pools/none/allocations?format=jsonl").status())
                .isEqualTo(404);
    }

    @Test
    void gateway_isReleased_inOnePoolOrInAll() {
        Answer one = http.post("/api/v1/gateways/bng-1/release", "{\"pool_id\":\"v6\"}");
        assertThat(one.json().path("released").asInt()).isEqualTo(3);
        Answer all = http.post("/api/v1/gateways/bng-1/release", "{\"request_id\":\"r\"}");
        assertThat(all.json().path("released").asInt()).isEqualTo(12);
        Answer again = http.post("/api/v1/gateways/bng-1/release", "{\"request_id\":\"r\"}");
        assertThat(again.json().path("released").asInt()).isEqualTo(12);

        assertThat(count(http.get("/api/v1/allocations?gateway_id=bng-1"))).isZero();
        assertThat(http.get("/api/v1/allocations/s1").status()).isEqualTo(404);
        assertThat(http.get("/api/v1/allocations/s0").status()).isEqualTo(200);
        assertThat(http.post("/api/v1/gateways/bng-1/release", "{\"pool_id\":\"none\"}")
                        .status())
                .isEqualTo(404);
    }
}
