package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.radius.transport.DropCause;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The RADIUS report after real accounting. Sessions report every minute, and the node has run for two hours. */
final class RadiusReportHttpTest {
    private static final String START = "Start";
    private static final String INTERIM = "Interim-Update";

    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void createPool() {
        http.pool("homes", "10.0.0.0/25", "\"ttl\":180");
        http.cluster.passSeconds(7_200);
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void verdict_becomesSafeAfterOneIntervalWithoutNewSessions() {
        assertThat(obstacles("1h")).containsExactly("NO_ACCOUNTING");

        account("ann", INTERIM, "10.0.0.5");
        account("bob", START, "10.0.0.6");
        assertThat(obstacles("1h")).containsExactly("PERIOD_TOO_SHORT", "UNKNOWN_SESSIONS");

        for (int minute = 0; minute < 2; minute++) {
            http.cluster.passSeconds(60);
            account("ann", INTERIM, "10.0.0.5");
            account("bob", INTERIM, "10.0.0.6");
        }
        assertThat(report("1h").get("bngs").toString())
                .contains("\"bng\":\"edge\"", "\"reports\":6,\"interim_updates\":5,\"first_seen_in_interim\":1");
        assertThat(obstacles("1h")).containsExactly("UNKNOWN_SESSIONS");
        assertThat(obstacles("10s")).containsExactly("PERIOD_TOO_SHORT");
        assertThat(obstacles("3h")).contains("NODE_RESTARTED");
        assertThat(obstacles("90s")).isEmpty();
        assertThat(report("90s").get("safe_to_cut_over").asBoolean()).isTrue();

        http.cluster.passSeconds(170);
        assertThat(obstacles("200s")).containsExactly("BNG_NOT_REPORTING");
    }

    @Test
    void reusedAddressAfterALostStop_isNoLastingConflict() {
        account("ann", START, "10.0.0.5");
        http.cluster.passSeconds(10);
        account("bob", START, "10.0.0.5");
        http.cluster.passSeconds(60);
        account("bob", INTERIM, "10.0.0.5");

        assertThat(report("1h").findValuesAsText("state")).containsExactly("HOLDER_SILENT");
        assertThat(obstacles("1h")).doesNotContain("CONFLICTS", "UNRECORDED_REPORTS", "UNKNOWN_SESSIONS");
    }

    @Test
    void twoSessionsThatReport_areALastingConflictUntilOneStops() {
        for (String leaver : List.of("ann", "bob")) {
            String address = leaver.equals("ann") ? "10.0.0.5" : "10.0.0.6";
            account("ann" + address, START, address);
            account("bob" + address, START, address);
            http.cluster.passSeconds(60);
            account("ann" + address, INTERIM, address);

            JsonNode conflict = report("1h").get("conflicts").get(0);
            assertThat(conflict.get("state").asText()).isEqualTo("LASTING");
            assertThat(conflict.findValuesAsText("subscriber_id")).containsExactly("ann" + address, "bob" + address);
            assertThat(obstacles("1h")).contains("CONFLICTS");

            account(leaver + address, "Stop", address);
            assertThat(report("1h").findValuesAsText("state")).containsOnly("ENDED");
        }
    }

    @Test
    void sessionOnAnAllocationOfTheApi_isALastingConflict() {
        http.allocate("server", "homes", "\"ip\":\"10.0.0.5\"");
        account("bob", START, "10.0.0.5");

        assertThat(report("1h").findValuesAsText("state")).containsExactly("LASTING");
    }

    @Test
    void uncoveredAddresses_getCommandsThatAvoidExistingPools() {
        for (String address : List.of("10.0.0.130", "10.0.0.140", "100.64.0.9", "100.64.1.200")) {
            account("user" + address, START, address);
        }
        send("", "cat", START, "'Delegated-IPv6-Prefix':'2001:db8:0:7::/64','Framed-IPv6-Prefix':'fe80::/64'");
        send("?space=vrf-1", "dan", START, "'Framed-IP-Address':'10.0.0.9'");

        assertThat(report("1h").get("pool_commands"))
                .map(JsonNode::asText)
                .containsExactly(
                        "nexus pool create pool-10-0-0-0 --range 10.0.0.130-10.0.0.140 --ttl 3600",
                        "nexus pool create pool-100-64-0-0 --cidr 100.64.0.0/23 --ttl 3600",
                        "nexus pool create pool-2001-db8 --cidr 2001:db8::/56 --prefix-length 64"
                                + " --radius-attribute Delegated-IPv6-Prefix --ttl 3600",
                        "nexus pool create pool-10-0-0-0-2 --cidr 10.0.0.0/24 --space=vrf-1 --ttl 3600");

        http.pool("late", "100.64.0.0/23");
        assertThat(report("1h").get("uncovered").findValuesAsText("first"))
                .containsExactly("10.0.0.130", "2001:db8:0:7::/64", "10.0.0.9");
        assertThat(obstacles("1h")).contains("UNCOVERED_ADDRESSES", "UNLEASED_ADDRESSES");
    }

    @Test
    void prefixOfAnotherLength_leasesEachPrefixOfThePoolThatItOverlaps_untilItsStop() {
        http.pool("wide", "2001:db8::/48", "\"prefix_length\":56");
        String part = "'Delegated-IPv6-Prefix':'2001:db8:0:110::/60'";
        String several = "'Delegated-IPv6-Prefix':'2001:db8:0:400::/54'";
        send("", "ann", START, part);
        send("", "bob", START, several);
        send("", "bob", INTERIM, several);

        assertThat(leasedPrefixes("wide"))
                .containsExactlyInAnyOrder(
                        "2001:db8:0:100::",
                        "2001:db8:0:400::",
                        "2001:db8:0:500::",
                        "2001:db8:0:600::",
                        "2001:db8:0:700::");
        assertThat(obstacles("1h")).doesNotContain("UNRECORDED_REPORTS");

        send("", "ann", "Stop", part);
        send("", "bob", "Stop", several);
        assertThat(leasedPrefixes("wide")).isEmpty();

        send("", "cat", START, "'Delegated-IPv6-Prefix':'2001:db8::/48'");
        assertThat(http.get("/api/v1/allocations?pool_id=wide&page_size=1000")
                        .json()
                        .findValuesAsText("ip"))
                .hasSize(256);
    }

    private List<String> leasedPrefixes(String pool) {
        return http.get("/api/v1/allocations?pool_id=" + pool).json().findValuesAsText("ip");
    }

    @Test
    void addressOfAPoolWithoutALease_isUnrecorded() {
        http.pool("wide", "2001:db8::/32", "\"prefix_length\":56");
        send("", "ann", START, "'Delegated-IPv6-Prefix':'2001:db8:100::/40'");
        assertThat(report("1h").findValue("last_failure").asText()).contains("pool wide allocates /56");

        http.post("/api/v1/pools/homes/reservations", "{\"ip\":\"10.0.0.5\",\"subscriber_id\":\"carol\"}");
        account("bob", START, "10.0.0.5");
        assertThat(report("1h").findValue("last_failure").asText()).contains("reserved");
        assertThat(report("1h").findValue("unrecorded").asInt()).isEqualTo(2);
        assertThat(obstacles("1h")).contains("UNRECORDED_REPORTS");
    }

    @Test
    void prefixThatIsTooLargeToLease_isUnrecordedBesideALeaseOfThePool() {
        http.pool("wide", "2001:db8::/32", "\"prefix_length\":56");
        send("", "ann", START, "'Delegated-IPv6-Prefix':'2001:db8:100::/40','Framed-IPv6-Prefix':'2001:db8::/56'");

        assertThat(obstacles("1h")).contains("UNRECORDED_REPORTS");
    }

    @Test
    void reportThatIsOlderThanALease_isUnrecordedUnlessItsSessionIsKnown() {
        String delayed = "'Acct-Delay-Time':'600','Framed-IP-Address':";
        account("ann", START, "10.0.0.5");
        send("", "ann", INTERIM, delayed + "'10.0.0.5'");
        assertThat(obstacles("1h")).doesNotContain("UNRECORDED_REPORTS");

        send("", "bob", INTERIM, delayed + "'10.0.0.6'");
        assertThat(leasedPrefixes("homes")).containsExactly("10.0.0.5");
        assertThat(obstacles("1h")).contains("UNRECORDED_REPORTS");
    }

    @Test
    void bngThatReportsNoAddress_isAnObstacle() {
        send("", "ann", START, "'NAS-Port':'1'");
        assertThat(obstacles("1h")).containsExactly("BNG_WITHOUT_LEASES");

        send("", "ann", INTERIM, "'NAS-Port':'1'");
        assertThat(obstacles("1h")).containsExactly("BNG_WITHOUT_LEASES");
    }

    @Test
    void verdict_coversMoreBngsThanTheirListShows() {
        http.pool("many", "10.1.0.0/21", "\"ttl\":180");
        for (int i = 1; i <= 1_001; i++) {
            String packet = "{'User-Name':'u%1$d','Acct-Session-Id':'1','NAS-Identifier':'b%1$d',"
                    + "'Acct-Status-Type':'Start','Framed-IP-Address':'10.1.%2$d.%3$d'}";
            http.post(
                    "/api/v1/radius/accounting",
                    packet.formatted(i, i / 200, 1 + i % 200).replace('\'', '"'));
        }

        assertThat(report("1h").get("obstacles").findValuesAsText("message"))
                .singleElement()
                .asString()
                .contains("Not every session had to send accounting", "and 996 more");
    }

    @Test
    void drops_haveAdvice_andOnlyLoginsInShadowModeAreHarmless() {
        http.cluster.radiusCounters.received("192.0.2.1");
        http.cluster.radiusCounters.dropped("192.0.2.1", DropCause.SHADOW_MODE.label());
        assertThat(report("1h").findValuesAsText("advice")).containsExactly(DropCause.SHADOW_MODE.advice());
        assertThat(obstacles("1h")).doesNotContain("DROPS");

        http.cluster.radiusCounters.dropped("192.0.2.2", DropCause.UNKNOWN_SOURCE.label());
        assertThat(report("1h").findValuesAsText("advice"))
                .anyMatch(advice -> advice.contains("add its address to `networks`"));
        assertThat(report("1h").get("obstacles"))
                .filteredOn(obstacle -> obstacle.get("reason").asText().equals("DROPS"))
                .singleElement()
                .asString()
                .doesNotContain("doctor");
    }

    @Test
    void limitedCredential_andBadPeriods_areRefused() {
        assertThat(http.get("/api/v1/radius/report?since=31d", "Accept", "*/*").body())
                .contains("30 days");
        assertThat(http.get("/api/v1/radius/report?since=soon").status()).isEqualTo(400);

        String key = http.cluster.access.key(
                "tenant", Role.READER, new Limits(List.of("homes"), List.of(), List.of(), Grants.NONE, ""));

        assertThat(http.get("/api/v1/radius/report", "Authorization", "Bearer " + key)
                        .status())
                .isEqualTo(403);
    }

    private JsonNode report(String since) {
        return http.get("/api/v1/radius/report?since=" + since).json();
    }

    private List<String> obstacles(String since) {
        return report(since).get("obstacles").findValuesAsText("reason");
    }

    private void account(String user, String type, String address) {
        send("", user, type, "'Framed-IP-Address':'" + address + "'");
    }

    private void send(String query, String user, String type, String addresses) {
        String packet =
                "{'User-Name':'%1$s','Acct-Session-Id':'%1$s','NAS-Identifier':'edge','Acct-Status-Type':'%2$s',%3$s}"
                        .formatted(user, type, addresses);
        assertThat(http.post("/api/v1/radius/accounting" + query, packet.replace('\'', '"'))
                        .status())
                .isIn(204, 409);
    }
}
