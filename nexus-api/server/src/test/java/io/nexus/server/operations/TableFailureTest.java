package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.v1.ListingRequest;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.sync.ListingService;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the operator sees of a table that has failed, and of a pool that the tables leave out. The period is a minute. */
final class TableFailureTest {
    private static final String OVERDUE = "BNG_TABLE_OVERDUE";
    private static final String LEFT_OUT = "POOL_WITHOUT_TABLES";

    private final SyncOperator nexus = new SyncOperator();
    private final HttpFixture http = nexus.http;
    private final ListingService listings =
            new ListingService(http.cluster.router, http.cluster.sync, http.cluster.bngs);

    @BeforeEach
    void createPools() {
        http.pool("v4", "10.0.0.0/29", "\"ttl\":3600");
        http.pool("other", "10.1.0.0/29", "\"ttl\":3600");
    }

    @AfterEach
    void close() {
        nexus.close();
    }

    @Test
    void overdueBng_hasItsLastGoodTableAndItsLastFailure() {
        new RadiusLine(http, "ann", 1).up();
        sendTable("v4");
        fail("bng-1", "An earlier reason", Scope.ALL);
        nexus.pass(60);
        fail("bng-1", "Host key changed", Scope.ALL);
        assertThat(nexus.alertKinds()).doesNotContain(OVERDUE);
        assertThat(http.get("/api/v1/bngs").json().at("/bngs/0/tables").asText())
                .isEqualTo("ON_TIME");

        nexus.pass(160);

        assertThat(http.get("/api/v1/bngs").json().at("/bngs/0/tables").asText())
                .isEqualTo("OVERDUE");

        assertThat(nexus.alert(OVERDUE)).contains("The last good table was begun at 2", "Z: Host key changed");
        JsonNode tables = tables("bng-1").get(0);
        assertThat(tables.toString())
                .contains("\"opted_in\":true", "\"period_seconds\":60", "\"overdue\":true", "Host key changed");
        assertThat(tables.path("last_table_ms").asLong())
                .isPositive()
                .isLessThan(tables.path("last_failure_ms").asLong());

        sendTable("v4");
        nexus.pass(220);
        assertThat(nexus.alert(OVERDUE))
                .as("a good table has followed the failure")
                .doesNotContain("Host key");
    }

    @Test
    void firstTableThatFails_raisesTheAlert_untilATableIsAcceptedOrTheTimerStops() {
        List.of("bng-1", "bng-2", "bng-3").forEach(bng -> fail(bng, "No route to host", Scope.ALL));
        assertThat(tables("bng-1").toString()).contains("\"opted_in\":false", "No route to host");

        sendTable("v4");
        ListingRequest optOut = ListingRequest.newBuilder()
                .setBng("bng-2")
                .setPoolId("v4")
                .setStep("OPT_OUT")
                .build();
        assertThat(listings.apply(optOut, LocalCluster.deadline()).join().getOptedIn())
                .isTrue();

        assertThat(nexus.alert(OVERDUE)).contains("BNG bng-3 is not opted in", "No route to host");
        assertThat(http.get("/metrics").body())
                .containsPattern("nexus_bng_table_overdue\\{[^}]*bng=\"bng-3\"[^}]*} 1")
                .doesNotContain("No route");
        nexus.pass(190);
        assertThat(nexus.alertKinds()).doesNotContain(OVERDUE);
    }

    @Test
    void reason_becomesOneLineOfLimitedLength() {
        fail("bng-1", "\u001b[2Jone\r\ntwo\u202e " + "\ud83d\ude00".repeat(5_000), Scope.ALL);

        String reason = tables("bng-1").at("/0/last_failure").asText();
        assertThat(reason).startsWith("[2Jone two \ud83d\ude00").endsWith("\ud83d\ude00...");
        assertThat(reason.codePoints()).hasSize(TableFailureRow.REASON_LENGTH_MAX);
    }

    @Test
    void reason_reachesNeitherAnotherScopeNorTheRoleMonitor() {
        fail("bng-1", "from the operator", Scope.ALL);
        fail("bng-1", "from the tenant", scopeOf("other"));

        assertThat(nexus.getAsTenant("v4", "alerts") + nexus.getAsTenant("v4", "bngs?name_or_address=bng-1"))
                .doesNotContain("from the", "bng-1");
        assertThat(nexus.getAsTenant("other", "alerts"))
                .contains("from the tenant")
                .doesNotContain("from the operator");
        assertThat(nexus.getAsTenant("other", "bngs?name_or_address=bng-1")).contains("from the tenant");
        String monitor = http.cluster.access.key("monitor", Role.MONITOR, Limits.NONE);
        assertThat(http.get("/api/v1/alerts", "Authorization", "Bearer " + monitor)
                        .body())
                .contains(OVERDUE)
                .doesNotContain("from the");
    }

    @Test
    void failuresOfOneScope_displaceOnlyItsOwn() {
        fail("bng-1", "from the operator", Scope.ALL);
        IntStream.range(0, 1_030).forEach(i -> fail("name-" + i, "from the tenant", scopeOf("v4")));

        assertThat(http.cluster.directory.tableFailures()).hasSize(1_025);
        assertThat(tables("bng-1").toString()).contains("from the operator");
    }

    @Test
    void sessionsInAPoolWithoutTheBngsTables_raiseAnAlert() {
        new RadiusLine(http, "ann", 1).up();
        new RadiusLine(http, "bob", 2).query("pool_id=other").up();
        new RadiusLine(http, "joe", 3)
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .up();
        assertThat(nexus.alertKinds()).doesNotContain(LEFT_OUT);

        sendTable("v4");

        assertThat(nexus.alert(LEFT_OUT))
                .contains("BNG bng-1 has sessions in pool other", "timer's file", "nexus pool show other");
        assertThat(http.get("/metrics").body()).containsPattern("nexus_bng_table_overdue\\{[^}]*bng=\"bng-1\"[^}]*} 1");
        assertThat(nexus.getAsTenant("other", "alerts")).doesNotContain(LEFT_OUT);
        sendTable("other");
        assertThat(nexus.alertKinds()).doesNotContain(LEFT_OUT);
    }

    private Scope scopeOf(String pool) {
        return Scope.of(
                new Limits(List.of(pool), List.of(), List.of(), Grants.NONE, ""),
                http.cluster.directory,
                http.cluster.catalogueDirectory.catalogueDirectory());
    }

    private JsonNode tables(String bng) {
        return http.get("/api/v1/bngs?name_or_address=" + bng).json().path("tables");
    }

    private void fail(String bng, String reason, Scope scope) {
        ListingRequest request = ListingRequest.newBuilder()
                .setStep("NOTE_FAILURE")
                .setBng(bng)
                .setPoolId("v4")
                .setPeriodSeconds(60)
                .setFailure(reason)
                .build();
        listings.apply(request, http.cluster.contexts.create(scope, LocalCluster.deadlineNanos()))
                .join();
    }

    private void sendTable(String pool) {
        nexus.pass(1);
        ListingRequest.Builder request =
                ListingRequest.newBuilder().setBng("bng-1").setPoolId(pool);
        request.setToken(listings.compare(request.build(), LocalCluster.deadline())
                .join()
                .getToken());
        listings.apply(request.setPeriodSeconds(60).setStep("COUNT_TABLE").build(), LocalCluster.deadline())
                .join();
        nexus.pass(1);
    }
}
