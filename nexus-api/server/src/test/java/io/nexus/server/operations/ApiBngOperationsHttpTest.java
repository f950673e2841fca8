package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the list of BNGs, the alerts and the history show of BNGs on the API as time passes. */
final class ApiBngOperationsHttpTest {
    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void createPool() {
        http.pool("homes", "10.0.0.0/26", "\"ttl\":120");
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void silence_raisesAnAlertUntilTheBngIsReleased() {
        allocate("ann", "homes", "bng-1");
        assertThat(bngs().findValuesAsText("source")).containsExactly("API");
        assertThat(alertKinds()).isEmpty();

        pass(240);
        assertThat(alertKinds()).containsExactly("BNG_SILENT");
        assertThat(get("alerts"))
                .contains("It does not synchronize", "connection to the API")
                .doesNotContain("accounting");
        assertThat(explain("10.0.0.2")).contains("SILENT_BNG");
        assertThat(whoHas("10.0.0.2")).contains("SUSPECT");
        assertThat(get("radius/report")).doesNotContain("bng-1");

        ok(post("/api/v1/gateways/bng-1/release", "{}"));
        assertThat(alertKinds()).isEmpty();
        assertThat(bngs()).isEmpty();
    }

    @Test
    void silenceBeforeTheFirstSyncCall_doesNotClaimThatTheLeasesExpire() {
        ok(post("/allocate", "{'subscriber_id':'ann','pool_id':'homes','gateway_id':'bng-1','synchronizes':true}"));

        pass(130);
        assertThat(alertKinds()).containsExactly("BNG_SILENT");
        assertThat(get("alerts")).contains("no record of a SyncGateway call").doesNotContain("does not synchronize");
        assertThat(bngs().get(0).get("leases").asInt()).isEqualTo(1);
    }

    @Test
    void leaseThatACallingBngLetsExpire_causesNoAlertOrWarning() {
        allocate("ann", "homes", "bng-1");
        for (int i = 0; i < 12; i++) {
            allocate("bob", "homes", "bng-1");
            pass(40);
            assertThat(alertKinds()).isEmpty();
            assertThat(whoHas("10.0.0.2")).doesNotContain("SUSPECT");
            if (i == 3) {
                assertThat(explain("10.0.0.2")).contains("NOT_RENEWED");
            }
        }
    }

    @Test
    void bngThatCallsInAnotherPoolOrHasNothingToRenew_isNotSilent() {
        http.pool("shops", "10.0.1.0/24", "\"ttl\":3600");
        http.pool("fixed", "10.0.2.0/24");
        allocate("ann", "homes", "bng-1");
        allocate("joe", "fixed", "bng-2");
        pass(200);
        allocate("bob", "shops", "bng-1");
        pass(1800);
        assertThat(alertKinds()).isEmpty();

        pass(2000);
        assertThat(bngs().findValuesAsText("state")).containsExactly("SILENT", "REPORTING");
    }

    @Test
    void radiusBngWithAnApiAllocation_isOneBng() {
        http.pool("fixed", "10.0.2.0/24");
        allocate("joe", "fixed", "bng-1");
        ok(post(
                "/api/v1/radius/accounting",
                "{'User-Name':'ann','Acct-Session-Id':'1','NAS-Identifier':'bng-1',"
                        + "'Acct-Status-Type':'Start','Framed-IP-Address':'10.0.0.9'}"));
        pass(600);

        assertThat(bngs().findValuesAsText("state")).containsExactly("SILENT");
        ok(post("/api/v1/gateways/bng-1/release", "{}"));
        assertThat(bngs()).isEmpty();
    }

    @Test
    void reclaimOfATakenAddress_isAnAddressConflict() {
        http.pool("one", "10.0.1.1/32", "\"ttl\":120", "\"all_addresses\":true");
        JsonNode lease = allocate("ann", "one", "bng-1").get("allocation");
        pass(280);
        allocate("bob", "one", "bng-2");
        pass(10);
        assertThat(whoHas("10.0.1.1")).contains("bob", "SUSPECT");

        assertThat(post("/renew", "{'subscriber_id':'ann','pool_id':'one','in_use':" + lease + "}")
                        .body())
                .contains("ADDRESS_TAKEN");
        assertThat(alertKinds()).contains("ADDRESS_CONFLICT");
        assertThat(get("alerts")).contains("bob at bng-2", "ann at bng-1").doesNotContain("--in-conflict");
        assertThat(get("events")).contains("Two sessions use 10.0.1.1");
        assertThat(http.cluster
                        .meters
                        .counter(MetricNames.ADDRESS_CONFLICTS, "pool", "one")
                        .getCount())
                .isOne();
        assertThat(whoHas("10.0.1.1")).contains("\"bob\"", "\"ann\"");
        assertThat(explain("10.0.1.1")).contains("possibly still used by ann at bng-1");
        String key = http.cluster.access.key(
                "tenant", Role.READER, new Limits(List.of("one"), List.of(), List.of(), Grants.NONE, ""));
        assertThat(http.get("/api/v1/explain?ip=10.0.1.1", "Authorization", "Bearer " + key)
                        .body())
                .contains("possibly still used by another subscriber");

        pass(1801);
        assertThat(alertKinds()).doesNotContain("ADDRESS_CONFLICT");
    }

    @Test
    void releaseWithTheTokenOfAnEarlierGrant_keepsTheLease() {
        String earlier = allocate("ann", "homes", "bng-1").get("token").asText();
        String latest = allocate("ann", "homes", "bng-1").get("token").asText();

        String path = "/api/v1/allocations/ann?pool_id=homes&gateway_id=bng-1&token=";
        String fields = "'pool_id':'homes','gateway_id':'bng-1','token':'" + earlier + "'}";

        assertThat(http.delete(path + earlier).status()).isEqualTo(409);
        assertThat(post("/release", "{'subscriber_id':'ann'," + fields).body()).contains("GENERATION_CHANGED");
        assertThat(post("/api/v1/allocations/ann/decline", "{" + fields).body()).contains("GENERATION_CHANGED");
        assertThat(http.delete(path + "nonsense").status()).isEqualTo(400);
        ok(http.delete(path + latest));
        assertThat(explain("10.0.0.2")).doesNotContain("SUSPECT");
    }

    private JsonNode allocate(String subscriber, String pool, String bng) {
        return ok(post(
                        "/allocate",
                        "{'subscriber_id':'%s','pool_id':'%s','gateway_id':'%s'}".formatted(subscriber, pool, bng)))
                .json();
    }

    /** Advances with a leader's ticks, because a segment takes a long pause for an outage, during which no lease expires. */
    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            http.cluster.passSeconds(1);
            for (int segment = 1; segment <= LocalCluster.SEGMENTS; segment++) {
                http.cluster
                        .router
                        .submit(segment, 0, new Command.Tick(), LocalCluster.deadlineNanos())
                        .join();
            }
        }
    }

    private JsonNode bngs() {
        return http.get("/api/v1/bngs").json().get("bngs");
    }

    private List<String> alertKinds() {
        http.cluster.bngMonitor.check();
        return http.get("/api/v1/alerts").json().findValuesAsText("kind");
    }

    private String explain(String address) {
        return get("explain?ip=" + address);
    }

    private String whoHas(String address) {
        return get("history/" + address + "?at=" + Instant.ofEpochMilli(http.cluster.clockMillis.get() - 2_000));
    }

    private String get(String path) {
        return ok(http.get("/api/v1/" + path)).body();
    }

    private Answer post(String path, String json) {
        return http.post(path, json.replace('\'', '"'));
    }

    private static Answer ok(Answer answer) {
        assertThat(answer.status()).as(answer.body()).isLessThan(300);
        return answer;
    }
}
