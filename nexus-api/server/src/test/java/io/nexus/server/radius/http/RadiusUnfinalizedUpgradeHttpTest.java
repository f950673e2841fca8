package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.config.RadiusClients;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.radius.transport.ClusterDecisions;
import io.nexus.server.radius.transport.UdpCaller;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests RADIUS in a cluster that has the sessions of old releases, and whose upgrade is not finalized yet. */
final class RadiusUnfinalizedUpgradeHttpTest extends RadiusHttpTestBase {
    private List<RadiusLine> running;

    @BeforeEach
    void startOldSessions() {
        RadiusOldSessions old = new RadiusOldSessions(http.cluster);
        running = List.of(
                old.upAtLevel0(line("ann", 1), "v4", "10.0.0.2"), old.upAtLevel1(line("bob", 2), "v4", "10.0.0.3"));
        http.cluster.passSeconds(60);
        http.cluster.router.featureLevel(FeatureLevel.LEVEL_1);
    }

    /** FreeRADIUS sends an Access-Reject for a status of 4xx, and nothing for 503. */
    @ParameterizedTest
    @ValueSource(strings = {"", "&reauthenticates=auto", "&reauthenticates=false", "&partial_login=admit"})
    void loginAndReauthentication_getNoResponseFromFreeRadius(String option) {
        for (RadiusLine line : List.of(line("new", 3), running.get(0), running.get(1))) {
            assertUnavailable(line.query("pool_id=v4,pd" + option).access());
        }
    }

    @Test
    void loginThatTheOneLinePolicyWouldRefuseWithoutACommand_isNotRejected() {
        RadiusLine secondLine = line("bob", 3).query("pool_id=pd&second_line=reject");
        http.cluster.router.featureLevel(FeatureLevel.HIGHEST);
        assertThat(secondLine.access().text("reason")).isEqualTo("SUBSCRIBER_LIMIT");
        http.cluster.router.featureLevel(FeatureLevel.LEVEL_1);

        assertUnavailable(secondLine.access());
    }

    @Test
    void loginAndReauthentication_getNoResponseFromTheProxy() {
        for (RadiusLine line : List.of(line("new", 3), running.get(0), running.get(1))) {
            assertDroppedByTheProxy(line.packet().attributes());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Start", "Stop", "Accounting-On", "Accounting-Off"})
    void accounting_isNotAcknowledged_andEndsNoLease(String type) {
        for (RadiusLine line : running) {
            Map<String, List<String>> report = new HashMap<>(line.packet().attributes());
            report.put("Acct-Status-Type", List.of(type));

            assertUnavailable(line.accounting(type));
            assertDroppedByTheProxy(report);
            assertThat(line.leased()).containsExactly(true);
        }
    }

    /** Some BNGs end a session whose accounting stays unanswered. */
    @Test
    void interimUpdateOfARunningSession_isAcknowledgedAsInAnOutage() {
        RadiusLine listedInItsLease = running.get(1);

        assertThat(listedInItsLease.accounting("Interim-Update").status()).isEqualTo(204);
        assertThat(listedInItsLease.leased()).containsExactly(true);
    }

    @Test
    void explanation_readsTheOldLeases_butBngsAreNotListedAsAbsent() {
        assertThat(http.get("/api/v1/explain?ip=10.0.0.2").body()).contains("ann");
        assertThat(http.get("/api/v1/explain?ip=10.0.0.3").body()).contains("bob");
        assertUnavailable(http.get("/api/v1/bngs", "Accept", "application/json"));
        assertUnavailable(http.get("/api/v1/radius/report", "Accept", "application/json"));
    }

    @Test
    void sessions_continueAfterTheUpgradeIsFinalized() {
        running.forEach(line -> line.accounting("Interim-Update"));

        http.cluster.router.featureLevel(FeatureLevel.HIGHEST);

        for (RadiusLine line : running) {
            String address = line.ip();
            assertThat(line.report("Interim-Update").login().ip()).isEqualTo(address);
        }
    }

    private static void assertUnavailable(Answer answer) {
        assertThat(answer.status()).as(answer.body()).isEqualTo(503);
        assertThat(answer.text("reason")).isEqualTo("UPGRADE_NOT_FINALIZED");
    }

    private void assertDroppedByTheProxy(Map<String, List<String>> attributes) {
        assertThat(sendToTheProxy(attributes))
                .isEqualTo(new UdpCaller.Result(Map.of(), Reason.UPGRADE_NOT_FINALIZED, true));
    }

    private UdpCaller.Result sendToTheProxy(Map<String, List<String>> attributes) {
        UdpCaller proxy = new UdpCaller(new ClusterDecisions(
                http.radius,
                http.cluster.accessControl(),
                Duration.ofSeconds(5),
                http.cluster.meters,
                "n1",
                () -> new RadiusClients(List.of())));
        return proxy.send(UdpCaller.client(List.of("v4"), "", "", ""), attributes, 0)
                .join();
    }
}
