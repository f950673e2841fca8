package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.cluster.metrics.SessionRuleLog;
import io.nexus.server.local.HttpFixture;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an operator sees of the inferences about sessions. The pools request a report every minute. */
final class InferenceHttpTest {
    private static final String ANN = "10.0.0.1";
    private static final String BOB = "10.0.0.0";
    private static final String INTERIM = "Interim-Update";

    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void startSessions() {
        http.cluster.router.rules(new SessionRuleLog(http.cluster.meters));
        http.pool("homes", "10.0.0.0/31", "\"ttl\":180,\"all_addresses\":true,\"hold_seconds\":0");
        http.pool("shops", "10.0.1.0/24", "\"ttl\":180");
        http.cluster.passSeconds(7_200);
        report("ann", "Start", ANN, "east");
        report("bob", "Start", BOB, "west");
        http.cluster.passSeconds(60);
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void suspectAddress_isAvailableAfterItsWait_andExplained() {
        restart(",'Acct-Delay-Time':'0'");
        http.cluster.passSeconds(90);

        assertThat(get("/api/v1/pools/homes").toString()).contains("\"suspect\":2", "\"resting\":0");
        assertThat(get("/api/v1/pools/homes/usage").toString()).contains("\"held\":0,\"available\":2");
        assertThat(get("/api/v1/pools/homes/map").findValue("cells").findValuesAsText("free"))
                .isNotEmpty()
                .containsOnly("1");
        assertThat(alerts()).doesNotContain("POOL_");
        JsonNode unit = get("/api/v1/explain?subscriber_id=ann").at("/units/0");
        assertThat(unit.get("state").asText()).isEqualTo("SUSPECT");
        assertThat(unit.toString()).contains("\"suspect_cause\":\"RESTART\",\"suspect_bng\":\"edge\"");
        assertThat(unit.get("until_ms").asLong() - unit.get("since_ms").asLong())
                .isEqualTo(ExpiryLimits.DEFAULT.silenceMillis());
        assertThat(get("/api/v1/search?q=ann").findValuesAsText("id")).contains("ann");
        assertThat(get("/lookup?subscriber_id=ann").findValues("ip")).isEmpty();

        http.allocate("eve", "homes");
        assertThat(metrics())
                .contains("{event=\"inferred\",cause=\"RESTART\"} 2", "{event=\"reused\",cause=\"RESTART\"} 1");
    }

    @Test
    void undatedRestart_showsTheReservation() {
        restart("");

        assertThat(get("/api/v1/explain?ip=" + ANN)
                        .findValue("reserved_until_ms")
                        .asLong())
                .isEqualTo(http.cluster.clockMillis.get() + 90_000);
        assertThat(get("/api/v1/pools/homes/map").findValue("cells").findValuesAsText("held"))
                .containsExactly("1", "1");
    }

    @Test
    void restart_isOneEvent_andItsDisproofAlertsForAnHour() {
        restart("");
        restart("");
        assertThat(get("/api/v1/events?kind=BNG_RESTARTED&bng=edge").findValuesAsText("message"))
                .containsExactly("BNG edge sent Accounting-On or Accounting-Off, which ended 2 leases in pool homes.");

        report("ann", INTERIM, ANN, "east");
        assertThat(alerts()).contains("BNG_INFERENCE_DISPROVED", "BNG edge sent accounting for a session");
        assertThat(metrics())
                .contains("{event=\"disproved\",cause=\"RESTART\"} 1")
                .containsPattern("nexus_bng_inference_disproved.bng=.edge.* 1");

        http.cluster.passSeconds(3_600);
        assertThat(alerts()).doesNotContain("DISPROVED");
        assertThat(get("/api/v1/bngs").findValue("disproved_ms").asLong()).isPositive();
    }

    @Test
    void otherTenantOfTheBng_seesNothing() {
        restart("");
        report("ann", INTERIM, ANN, "east");
        report("cat", "Start", "10.0.1.5", "west");
        String key = http.cluster.access.key(
                "tenant", Role.READER, new Limits(List.of("shops"), List.of(), List.of(), Grants.NONE, ""));
        String[] tenant = {"Accept", "*/*", "Authorization", "Bearer " + key};

        assertThat(http.get("/api/v1/bngs", tenant).json().toString())
                .contains("\"paths\":[],\"unmeasured_sessions\":1,\"disproved_ms\":0");
        assertThat(http.get("/api/v1/alerts", tenant).json().get("alerts")).isEmpty();
        assertThat(http.get("/api/v1/events", tenant).json().get("events")).isEmpty();
        assertThat(http.get("/api/v1/search?q=bob", tenant).json().get("matches"))
                .isEmpty();
        assertThat(http.get("/api/v1/explain?subscriber_id=bob", tenant).body()).doesNotContain("SUSPECT");
    }

    @Test
    void silentPath_alertsUntilItsSessionsReportElsewhere() {
        report("ann", INTERIM, ANN, "east");
        for (int minute = 0; minute < 3; minute++) {
            report("bob", INTERIM, BOB, "west");
            assertThat(alerts()).doesNotContain("BNG_");
            http.cluster.passSeconds(60);
        }
        assertThat(alerts()).contains("BNG_PATH_SILENT", "BNG edge no longer sends accounting through server east");
        assertThat(metrics()).containsPattern("nexus_bng_silent_paths.bng=.edge.* 1");
        assertThat(get("/api/v1/bngs").findValuesAsText("silent")).containsExactly("true", "false");
        assertThat(obstacles().findValuesAsText("reason")).containsExactly("PATH_SILENT");

        report("ann", INTERIM, ANN, "west");
        assertThat(alerts()).doesNotContain("BNG_");

        http.cluster.passSeconds(600);
        assertThat(alerts()).contains("BNG_SILENT").doesNotContain("BNG_PATH_SILENT");
    }

    @Test
    void unmeasuredSession_isAnObstacleOnceItIsOverdue() {
        report("bob", INTERIM, BOB, "west");
        assertThat(get("/api/v1/bngs").findValuesAsText("unmeasured_sessions")).containsExactly("1");
        assertThat(obstacles()).isEmpty();

        http.cluster.passSeconds(60);
        report("bob", INTERIM, BOB, "west");
        report("cat", "Start", "10.0.1.5", "west");
        assertThat(obstacles().toString()).contains("UNMEASURED_SESSIONS", ": ann on 10.0.0.1 at edge.");

        report("ann", INTERIM, ANN, "east"); // late, so it measures nothing
        assertThat(obstacles().findValuesAsText("reason")).containsExactly("UNMEASURED_SESSIONS");

        http.cluster.passSeconds(60);
        report("ann", INTERIM, ANN, "east");
        assertThat(obstacles()).isEmpty();
    }

    @Test
    void suspendedExpiry_isShownWhileItLasts() {
        for (boolean isSuspended : List.of(true, false)) {
            http.cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, isSuspended));
            http.cluster.passSeconds(1);

            assertThat(get("/api/v1/bngs").get("expiry_suspended").asBoolean()).isEqualTo(isSuspended);
            assertThat(metrics()).contains("\nnexus_session_expiry_suspended " + (isSuspended ? 1 : 0));
        }
    }

    private JsonNode get(String path) {
        return http.get(path).json();
    }

    private JsonNode obstacles() {
        return get("/api/v1/radius/report").get("obstacles");
    }

    private String alerts() {
        http.cluster.bngMonitor.check();
        return get("/api/v1/alerts").toString();
    }

    private String metrics() {
        http.cluster.bngMonitor.check();
        return PrometheusText.write(http.cluster.meters);
    }

    private void restart(String more) {
        send("Accounting-On", more, "east");
    }

    private void report(String user, String type, String address, String path) {
        send(
                type,
                ",'User-Name':'%1$s','Acct-Session-Id':'%1$s','Framed-IP-Address':'%2$s'".formatted(user, address),
                path);
    }

    private void send(String type, String more, String server) {
        String packet = "{'NAS-Identifier':'edge','Acct-Status-Type':'" + type + "'" + more + "}";
        assertThat(http.post("/api/v1/radius/accounting?server=" + server, packet.replace('\'', '"'))
                        .status())
                .isEqualTo(204);
    }
}
