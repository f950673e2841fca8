package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the utilization and the address map of pools and pool groups, and the lists that a cell of a map leads to. */
final class UsageHttpTest {
    private final HttpFixture http = new HttpFixture();

    @AfterEach
    void close() {
        http.close();
    }

    private void allocate(String pool, String... addresses) {
        for (String ip : addresses) {
            assertThat(http.allocate("s-" + ip.replace('/', '-'), pool, "\"ip\":\"" + ip + "\"")
                            .status())
                    .isEqualTo(201);
        }
    }

    private void reserve(String pool, String... addresses) {
        for (String ip : addresses) {
            String body = "{\"ip\":\"" + ip + "\",\"subscriber_id\":\"s-" + ip + "\"}";
            assertThat(http.post("/api/v1/pools/" + pool + "/reservations", body)
                            .status())
                    .isEqualTo(201);
        }
    }

    private JsonNode cells(String path) {
        return http.get("/api/v1/pools/" + path).json().requiredAt("/pools/0/cells");
    }

    /** Returns the prefix, and the allocated, held, reserved, excluded and free counts. */
    private static String text(JsonNode cell) {
        return String.join(
                " ",
                Stream.of("prefix", "allocated", "held", "reserved", "excluded", "free")
                        .map(field -> cell.path(field).asText())
                        .toList());
    }

    @Test
    void map_countsEachAddressInOneState() {
        http.pool("p", "10.0.0.0/8");
        reserve("p", "10.0.0.5", "10.0.0.6");
        allocate("p", "10.0.0.2", "10.0.0.3", "10.0.0.6", "10.200.0.1");
        http.delete("/api/v1/allocations/s-10.0.0.3?pool_id=p");

        JsonNode cells = cells("p/map");
        assertThat(cells).hasSize(256);
        assertThat(text(cells.get(0))).isEqualTo("10.0.0.0/16 2 1 1 2 65530");
        assertThat(text(cells.get(200))).isEqualTo("10.200.0.0/16 1 0 0 0 65535");
        assertThat(cells("p/map?prefix=10.0.0.2/31"))
                .map(UsageHttpTest::text)
                .containsExactly("10.0.0.2/32 1 0 0 0 0", "10.0.0.3/32 0 1 0 0 0");

        http.cluster.passSeconds(3_601);
        assertThat(text(cells("p/map").get(0))).isEqualTo("10.0.0.0/16 2 0 1 2 65531");
    }

    @Test
    void suspectAddresses_areCountedInTheMap_andListed() {
        http.pool("p", "10.0.0.0/28");
        http.post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"p\"]}");
        allocate("p", "10.0.0.2");
        http.allocate("gone", "p", "\"ip\":\"10.0.0.5\"", "\"gateway_id\":\"bng-1\"", "\"ttl\":3600");
        http.delete("/api/v1/allocations/gone?pool_id=p");

        assertThat(cells("p/map").get(5).path("suspect").asInt()).isEqualTo(1);
        JsonNode total = http.get("/api/v1/pools/g/map").json().path("total");
        assertThat(Stream.of("/suspect", "/not_allocatable", "/addresses/leased")
                        .map(field -> total.at(field).asInt()))
                .containsExactly(1, 3, 1);
        assertThat(http.get("/api/v1/pools/g/allocations?suspect=true").json().findValuesAsText("ip"))
                .containsExactly("10.0.0.5");
    }

    @Test
    void map_ofTheLargestIpv6Pool_hasBoundedCells() {
        http.pool("p", "2001:db8::/32", "\"prefix\":64");
        allocate("p", "2001:db8:ffff:ffff::/64");

        assertThat(text(cells("p/map").get(255))).isEqualTo("2001:db8:ff00::/40 1 0 0 0 16777215");
        assertThat(cells("p/map?prefix=2001:db8:ffff:ffff::1"))
                .map(UsageHttpTest::text)
                .containsExactly("2001:db8:ffff:ffff::/64 1 0 0 0 0");
    }

    @Test
    void mapAndLists_ofAPoolThatGrewDownwards_followTheAddresses() {
        http.pool("p", "10.0.1.0/24", "\"gateway\":\"10.0.1.1\"");
        allocate("p", "10.0.1.9");
        reserve("p", "10.0.1.20");
        assertThat(http.send("PATCH", "/api/v1/pools/p", "{\"cidr\":\"10.0.0.0/23\"}")
                        .status())
                .isEqualTo(200);
        allocate("p", "10.0.0.9", "10.0.0.10", "10.0.0.16");
        reserve("p", "10.0.0.20", "10.0.0.21");

        assertThat(text(cells("p/map").get(4))).isEqualTo("10.0.0.8/31 1 0 0 0 1");
        assertThat(text(cells("p/map").get(132))).isEqualTo("10.0.1.8/31 1 0 0 0 1");
        for (String list : List.of("allocations?prefix=10.0.0.0/28", "reservations?prefix=10.0.0.0/24")) {
            String path = "/api/v1/pools/p/" + list + "&page_size=1";
            Answer first = http.get(path);
            Answer second = http.get(path + "&page_token=" + first.text("next_page_token"));
            assertThat(Stream.of(first, second).flatMap(page -> page.json().findValuesAsText("ip").stream()))
                    .containsExactlyElementsOf(
                            list.startsWith("a")
                                    ? List.of("10.0.0.9", "10.0.0.10")
                                    : List.of("10.0.0.20", "10.0.0.21"));
            assertThat(second.text("next_page_token")).isEmpty();
        }
    }

    @Test
    void group_isJudgedAsAWhole_withoutTheRoomInDrainingPools() {
        http.pool("full", "10.0.0.0/31", "\"all_addresses\":true");
        http.pool("spare", "10.0.1.0/30", "\"all_addresses\":true");
        http.pool("old", "10.0.2.0/24", "\"all_addresses\":true", "\"draining\":true");
        http.post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"full\",\"spare\",\"old\"]}");
        allocate("full", "10.0.0.0", "10.0.0.1");
        allocate("spare", "10.0.1.2");

        Answer usage = http.get("/api/v1/pools/g/usage");
        assertThat(Stream.of("size", "allocated", "available").map(usage::text)).containsExactly("262", "3", "3");
        assertThat(usage.json().path("samples").findValuesAsText("allocated")).containsExactly("3");
        assertThat(http.get("/api/v1/pools/g/map").json().findValuesAsText("pool_id"))
                .containsExactly("full", "spare", "old");
        assertThat(http.get("/api/v1/pools/g/map?prefix=10.0.1.0/24").json().findValuesAsText("pool_id"))
                .containsExactly("spare");
    }

    @Test
    void limitedCredential_cannotTellAnotherTenantsPoolOrGroupFromNone() {
        http.pool("mine", "10.0.0.0/24");
        http.pool("theirs", "10.0.1.0/24");
        http.post("/api/v1/groups", "{\"id\":\"both\",\"pools\":[\"mine\",\"theirs\"]}");
        allocate("theirs", "10.0.1.7");
        String key = http.cluster.access.key(
                "tenant", Role.READER, new Limits(List.of("mine"), List.of(), List.of(), Grants.NONE, ""));
        String[] tenant = {"Accept", "*/*", "Authorization", "Bearer " + key};

        for (String route : List.of("/usage", "/map", "/map?prefix=10.9.0.0/24")) {
            Answer none = http.get("/api/v1/pools/none" + route, tenant);
            assertThat(none.status()).isEqualTo(403);
            for (String id : List.of("theirs", "both")) {
                assertThat(http.get("/api/v1/pools/" + id + route, tenant).body())
                        .isEqualTo(none.body().replace("none", id));
            }
        }
        assertThat(http.get("/api/v1/pools/mine/usage", tenant).text("size")).isEqualTo("253");
        assertThat(http.get("/api/v1/allocations?prefix=10.0.0.0/8", tenant).text("count"))
                .isEqualTo("0");
    }

    @Test
    void invalidInput_namesItsField() {
        http.pool("p", "10.0.0.0/24");

        for (String query : List.of(
                "map?prefix=x",
                "map?prefix=10.9.0.0/24",
                "map?prefix=2001:db8::/32",
                "allocations?prefix=10.0.0.0/33",
                "reservations?page_size=1001",
                "reservations?page_token=x")) {
            Answer answer = http.get("/api/v1/pools/p/" + query, "Accept", "*/*");
            assertThat(answer.status()).as(query).isEqualTo(400);
            assertThat(query).contains("?" + answer.text("field") + "=");
        }
        assertThat(http.get("/api/v1/pools/none/usage").status()).isEqualTo(404);
    }
}
