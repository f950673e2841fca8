package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.events.RefusedRequest;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the lists of refusals and events after real requests. Each pool has two addresses. */
final class EventHttpTest {
    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void fillPools() {
        http.pool("a", "10.0.0.0/31", "\"ttl\":180,\"all_addresses\":true,\"thresholds\":[90]");
        http.pool("b", "10.0.1.0/31", "\"ttl\":180,\"all_addresses\":true,\"thresholds\":[90]");
        http.post("/api/v1/groups", "{\"id\":\"both\",\"pools\":[\"a\",\"b\"]}");
        List.of("a1", "a2", "b1", "b2")
                .forEach(user ->
                        assertThat(login(user, user.substring(0, 1)).status()).isEqualTo(200));
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void repeats_areOneEntryWithACount_andARemedy() {
        assertThat(subscribers("")).isEmpty();
        login("eve", "both");
        assertThat(subscribers("")).containsExactly("eve");
        http.cluster.passSeconds(60);
        login("eve", "both");

        JsonNode refusals = http.get("/api/v1/refusals").json().get("refusals");

        assertThat(refusals).hasSize(1);
        JsonNode refusal = refusals.get(0);
        assertThat(Stream.of("count", "bng", "pool_id", "reason", "remedy")
                        .map(name -> refusal.get(name).asText()))
                .containsExactly("2", "edge", "both", "POOL_EXHAUSTED", "nexus group show both");
        assertThat(refusal.get("last_at_ms").asLong()
                        - refusal.get("first_at_ms").asLong())
                .isEqualTo(60_000);
    }

    @Test
    void filters_selectBySubscriberBngPoolAndTime() {
        http.allocate("02:AB:00:0D:EF:01", "a");
        assertThat(subscribers("?subscriber=02ab.000d.ef01")).containsExactly("02:ab:00:0d:ef:01");
        http.cluster.passSeconds(60);
        login("eve", "both");
        http.allocate("fay", "absent");

        assertThat(subscribers("?since=30s")).containsExactly("fay", "eve");
        assertThat(subscribers("?subscriber=02-00-00-00-00-09")).containsExactly("eve");
        assertThat(subscribers("?bng=192.0.2.1")).containsExactly("eve");
        assertThat(subscribers("?pool=b")).containsExactly("eve");
        assertThat(subscribers("?pool=both")).hasSize(2);
        assertThat(http.get("/api/v1/refusals?limit=1").body()).contains("NO_SUCH_POOL", "\"truncated\":true");
    }

    @Test
    void subscriberFilter_needsNeitherTheCaseNorTheRealm() {
        List.of("Jane@isp.example", "janet@isp.example").forEach(user -> login(user, "a"));

        assertThat(subscribers("?subscriber=jane")).containsExactly("Jane@isp.example");
        assertThat(subscribers("?subscriber=jane@isp.example")).containsExactly("Jane@isp.example");
        assertThat(subscribers("?subscriber=jane@isp")).isEmpty();
    }

    @Test
    void dualStackLogin_blamesThePoolThatFailed_evenIfItIsAdmitted() {
        http.pool("v6", "2001:db8::/48", "\"ttl\":180,\"prefix\":56");

        assertThat(login("eve", "v6,a&partial_login=reject").status()).isEqualTo(409);
        assertThat(login("fay", "v6,a&partial_login=admit").status()).isEqualTo(200);

        assertThat(subscribers("?pool=a")).containsExactly("fay", "eve");
        assertThat(http.get("/api/v1/refusals?subscriber=fay").body()).contains("continued without this address");
    }

    @Test
    void limitedCredential_seesItsPoolsAndItsOwnRequests() {
        String[] red = tenant("red", "a");
        String[] blue = tenant("blue", "b");
        login("eve", "a");
        login("fay", "both");
        http.post("/api/v1/allocations", "{\"subscriber_id\":\"stray\",\"pool_id\":\"b\"}", red);

        JsonNode own = http.get("/api/v1/refusals", red).json();

        assertThat(own.findValuesAsText("subscriber_id")).containsExactly("stray", "eve");
        assertThat(own.findValuesAsText("message")).containsExactly("", "");
        assertThat(own.findValuesAsText("pool_id")).containsExactly("", "a");
        assertThat(subscribers("", blue)).isEmpty();
        assertThat(http.get("/api/v1/refusals?pool=a", blue).status()).isEqualTo(403);
        assertThat(http.get("/api/v1/events", blue).json().findValuesAsText("pool_id"))
                .containsExactly("b");
    }

    @Test
    void limitedCredential_seesNoSubscriberOfAForeignRealm() {
        http.send("PUT", "/api/v1/isps/blue", "{\"name\":\"Blue\",\"realm\":\"blue.example\",\"pools\":[\"b\"]}");
        login("eve@Blue.example", "a");
        http.allocate("fay@blue.example", "a");
        login("gil@elsewhere.example", "a");

        assertThat(subscribers("?pool=a")).hasSize(3);
        assertThat(subscribers("", tenant("red", "a"))).containsExactly("gil@elsewhere.example");
    }

    @Test
    void floodBetweenTwoUpdates_leavesRoomForOtherSenders() {
        RefusedRequest guess = new RefusedRequest(
                "guess", List.of(), List.of("edge"), "b", "", RefusedRequest.UPSTREAM_REJECT, "", Scope.ALL);
        for (int i = 0; i < 20_000; i++) {
            http.cluster.allocations.refusals().add("flooding client", () -> guess);
        }
        login("eve", "a");

        assertThat(subscribers("")).containsExactly("eve", "guess");
    }

    @Test
    void laterPoolWithTheSameId_inheritsNoRefusals() {
        http.allocate("eve", "later");
        assertThat(subscribers("")).containsExactly("eve");

        http.pool("later", "10.0.2.0/24", "\"ttl\":180");

        assertThat(subscribers("", tenant("new", "later"))).isEmpty();
    }

    @Test
    void flood_displacesNeitherAnotherPoolNorAnotherReason() {
        login("eve", "a");
        login("fay", "b");
        for (int i = 0; i < 10_000; i++) {
            RefusedRequest refused = new RefusedRequest(
                    "guess-" + i, List.of(), List.of("edge"), "b", "", RefusedRequest.UPSTREAM_REJECT, "", Scope.ALL);
            http.cluster.allocations.refusals().add(refused);
            if (i % 2_000 == 0) {
                subscribers("?limit=1"); // a read empties the queue
            }
        }

        assertThat(subscribers("?pool=a")).containsExactly("eve");
        assertThat(subscribers("?subscriber=fay")).hasSize(1);
        assertThat(subscribers("?subscriber=guess-9999")).hasSize(1);
        assertThat(subscribers("?subscriber=guess-5000")).isEmpty();
    }

    @Test
    void events_listThresholds_andEachConflictOnce() {
        String address =
                http.get("/lookup?subscriber_id=a1").json().findValue("ip").asText();
        report("a1", "edge", "Start", address);
        report("intruder", "core", "Start", address);
        report("intruder", "core", "Interim-Update", address);

        assertThat(http.get("/api/v1/events?pool=a").json().findValuesAsText("message"))
                .containsExactly(
                        "Two sessions use " + address + " in pool a.", "Pool a reached 90 %: 2 of 2 are allocated.");
        assertThat(http.get("/api/v1/events?kind=threshold_exceeded").json().findValuesAsText("pool_id"))
                .containsExactly("b", "a");
    }

    @Test
    void invalidParameters_areNamed() {
        Map.of(
                        "events?kind=party",
                        "kind",
                        "events?since=31d",
                        "since",
                        "refusals?limit=1001",
                        "limit",
                        "refusals?pool=%20",
                        "pool",
                        "refusals?subscriber=" + "x".repeat(257),
                        "subscriber")
                .forEach((query, field) -> assertThat(http.get("/api/v1/" + query, "Accept", "application/json")
                                .text("field"))
                        .isEqualTo(field));
    }

    private String[] tenant(String name, String pool) {
        String key = http.cluster.access.key(
                name, Role.BNG, new Limits(List.of(pool), List.of(), List.of(), Grants.NONE, ""));
        return new String[] {"Content-Type", "application/json", "Authorization", "Bearer " + key};
    }

    private List<String> subscribers(String query, String... headers) {
        return http.get("/api/v1/refusals" + query, headers).json().findValuesAsText("subscriber_id");
    }

    private Answer login(String user, String pools) {
        String more = ",'NAS-IP-Address':'192.0.2.1','Calling-Station-Id':'02:00:00:00:00:09'";
        return http.post("/api/v1/radius/access?pool_id=" + pools, packet(user, "edge", more));
    }

    private void report(String user, String bng, String type, String address) {
        http.post(
                "/api/v1/radius/accounting",
                packet(user, bng, ",'Acct-Status-Type':'%s','Framed-IP-Address':'%s'".formatted(type, address)));
    }

    private static String packet(String user, String bng, String more) {
        return "{'User-Name':'%1$s','Acct-Session-Id':'%1$s','NAS-Identifier':'%2$s'%3$s}"
                .formatted(user, bng, more)
                .replace('\'', '"');
    }
}
