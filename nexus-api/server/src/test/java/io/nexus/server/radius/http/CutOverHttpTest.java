package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.net.InetAddresses;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.server.config.ClientsFiles;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClientEntries;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.radius.transport.ClusterDecisions;
import io.nexus.server.radius.transport.UdpCaller;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves BNGs from an old allocator to Nexus and back. Like pppd, they send no MAC address and report every minute. */
final class CutOverHttpTest {
    private static final String FIRST = "192.0.2.1";
    private static final String SECOND = "192.0.2.2";
    private static final String START = "Start";
    private static final String INTERIM = "Interim-Update";
    private static final String ALERT = "POOL_TWO_ALLOCATORS";

    private final HttpFixture http = new HttpFixture();
    private RadiusClient shadow = entry(RadiusClient.Mode.SHADOW, "homes");
    private RadiusClient proxy = entry(RadiusClient.Mode.PROXY, "homes");
    private final UdpCaller caller = new UdpCaller(new ClusterDecisions(
            http.radius,
            http.cluster.accessControl(),
            Duration.ofSeconds(30),
            http.cluster.meters,
            "nexus-0",
            () -> new RadiusClients(List.of(proxy))));

    @BeforeEach
    void createPool() {
        http.pool("homes", "10.0.0.0/24", "\"ttl\":180");
        http.cluster.passSeconds(7_200);
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void steps_followABngToNexusAndBack() {
        copy(FIRST, "ann", START, "10.0.0.5");
        copy(SECOND, "bob", START, "10.0.0.6");
        http.cluster.passSeconds(60);
        copy(FIRST, "ann", INTERIM, "10.0.0.5");
        copy(SECOND, "bob", INTERIM, "10.0.0.6");
        assertThat(steps()).containsExactly("SHADOW []", "SHADOW []");
        assertThat(report().get("safe_to_cut_over").asBoolean()).isTrue();
        assertThat(report().get("blind_spots").toString()).contains("Framed-Pool", "Message-Authenticator");

        share("10.0.0.128-10.0.0.254");
        String address = dial(FIRST, "cat");
        copy(SECOND, "dan", START, "10.0.0.200");
        assertThat(steps()).containsExactly("MOVING [COPY_NEEDED]", "SHADOW []");
        assertThat(report().get("safe_to_cut_over").asBoolean()).isFalse();

        copy(FIRST, "ann", "Stop", "10.0.0.5");
        assertThat(steps()).containsExactly("MOVED []", "SHADOW []");
        copy(FIRST, "eve", START, "10.0.0.201");
        assertThat(steps()).containsExactly("MOVING_BACK [NODES_NEEDED]", "SHADOW []");
        direct(FIRST, "cat", "Stop", address);
        assertThat(steps()).containsExactly("SHADOW []", "SHADOW []");
    }

    @Test
    void learntUsersWithoutAPool_blockTheirBng() {
        http.pool("six", "2001:db8::/48", "\"prefix_length\":56");
        for (String[] pools : new String[][] {{}, {"homes", "typo"}, {"six"}, {"{NAS-Identifier}"}}) {
            http.cluster.passSeconds(3_601);
            shadow = entry(RadiusClient.Mode.SHADOW, pools);
            copy(FIRST, "ann", INTERIM, "10.0.0.5"); // its proxy entry has a pool
            copy(SECOND, "bob", INTERIM, "10.0.0.6");
            assertThat(steps()).map(step -> step.contains("NO_POOL")).containsExactly(false, true);
        }
    }

    @Test
    void exemptUser_needsNoPool(@TempDir Path dir) throws IOException {
        shadow = ClientsFiles.oneEntry(
                        dir,
                        "networks: 203.0.113.9, mode: shadow, no_address: [ann]",
                        Map.of("secret_file", "a-long-enough-test-secret"))
                .find(InetAddresses.forString("203.0.113.9"));
        copy(SECOND, "ann", START, "10.0.0.5");
        assertThat(steps().get(0)).doesNotContain("NO_POOL");
        copy(SECOND, "bob", START, "10.0.0.6");
        assertThat(steps().get(0)).contains("NO_POOL");
    }

    @Test
    void loginsWithoutAnAddress_areCounted_unlessTheyNeedNone() {
        http.cluster.radiusCounters.allocators().register(http.cluster.meters, CompletableFuture::new);
        proxy = entry(RadiusClient.Mode.PROXY);
        send(proxy, FIRST, "root", "Service-Type=Administrative-User");
        send(proxy, FIRST, "ann", "reply:Framed-IP-Address=198.51.100.1");
        send(proxy, FIRST, "bob", "reply:Framed-Pool=local");
        assertThat(steps()).isEmpty();

        send(proxy, FIRST, "cat");
        send(proxy, FIRST, "dan@unknown.example");
        assertThat(report().get("obstacles").toString())
                .contains("LOGINS_WITHOUT_ADDRESS", "dan@unknown.example at " + FIRST);
        assertThat(PrometheusText.write(http.cluster.meters)).contains("nexus_radius_logins_without_address_total 2");
    }

    @Test
    void bngThatMovesBack_blamesNoRunningNodeForALostStop() {
        String ann = dial(FIRST, "ann");
        String bob = dial(FIRST, "bob");
        http.cluster.passSeconds(58);
        direct(FIRST, "ann", INTERIM, ann);
        direct(FIRST, "bob", INTERIM, bob);
        for (int minute = 0; minute < 6; minute++) {
            http.cluster.passSeconds(59);
            copy(FIRST, "ann", INTERIM, ann);
            http.cluster.bngMonitor.check();
        }

        assertThat(alerts())
                .contains("has stopped sending accounting for 1 session", "which is up", "nexus bng sync " + FIRST)
                .doesNotContainIgnoringCase("repair");
    }

    @Test
    void bngWithCopiedAndDirectSessions_isOneRow_andNotSilentWhenTheCopyStops() {
        copy(FIRST, "ann", START, "10.0.0.5");
        http.cluster.passSeconds(60);
        copy(FIRST, "ann", INTERIM, "10.0.0.5");
        String address = dial(FIRST, "bob");
        for (int minute = 0; minute < 6; minute++) {
            http.cluster.passSeconds(60);
            direct(FIRST, "bob", INTERIM, address);
        }
        http.cluster.bngMonitor.check();

        assertThat(http.get("/api/v1/bngs").json().findValuesAsText("state")).containsExactly("REPORTING");
        assertThat(alerts()).contains("BNG_PATH_SILENT").doesNotContain("BNG_SILENT", ALERT);
        assertThat(RadiusLine.holder(http, "10.0.0.5")).isEqualTo("ann");

        String release = "/api/v1/gateways/" + FIRST + "/release";
        assertThat(http.post(release, "{}").body()).contains("both copied and direct");
        assertThat(RadiusLine.holder(http, address)).isEqualTo("bob");
        http.cluster.passSeconds(600);
        assertThat(http.post(release, "{}").status())
                .as("once the BNG is silent")
                .isEqualTo(200);
    }

    @Test
    void shareWithoutRoom_alertsAndBlocksTheCutOver() {
        share("10.0.0.0/24");
        copy(SECOND, "ann", START, "10.0.0.200");
        assertThat(alerts() + steps()).doesNotContain("_FULL");

        share("10.0.0.22-10.0.0.255");
        for (int user = 0; user < 19; user++) {
            dial(FIRST, "user" + user);
        }
        assertThat(alerts() + steps()).contains("POOL_NEARLY_FULL", "1 of 20").doesNotContain("SHARE_FULL");
        http.post("/api/v1/pools/homes/reservations", "{\"ip\":\"10.0.0.21\",\"subscriber_id\":\"static\"}");
        assertThat(alerts() + steps()).contains("POOL_FULL", "nexus pool share homes", "SHARE_FULL");

        share("10.0.0.0/24");
        assertThat(steps().get(0)).contains("MOVED", "SHARE_FULL");
    }

    @Test
    void fullOldShare_alertsAndBlocksTheCutOver_whileABngUsesIt() {
        share("10.0.0.252-10.0.0.255");
        http.post("/api/v1/pools/homes/reservations", "{\"ip\":\"10.0.0.252\",\"subscriber_id\":\"static\"}");
        dial(FIRST, "ann");
        copy(SECOND, "bob", START, "10.0.0.253");
        http.cluster.bngMonitor.check();
        assertThat(alerts() + steps()).doesNotContain("OLD_SHARE_FULL");

        copy(SECOND, "cat", START, "10.0.0.254");
        assertThat(alerts()).contains("OLD_SHARE_FULL", "nexus pool share homes");
        assertThat(steps().get(1)).contains("OLD_SHARE_FULL");

        copy(SECOND, "cat", "Stop", "10.0.0.254");
        assertThat(alerts() + steps()).doesNotContain("OLD_SHARE_FULL");

        copy(SECOND, "dan", START, "10.0.0.254");
        assertThat(alerts()).contains("OLD_SHARE_FULL");
        dial(SECOND, "eve");
        assertThat(alerts() + steps()).as("once the last BNG has moved").doesNotContain("OLD_SHARE_FULL");
    }

    @Test
    void report_namesTheRecommendedAttributesThatEachBngLacks() {
        http.pool("six", "2001:db8::/48", "\"prefix_length\":56");
        Map<String, List<String>> complete = new HashMap<>();
        Stream.of("User-Name", "NAS-Identifier", "Acct-Session-Id", "ADSL-Agent-Circuit-Id")
                .forEach(name -> complete.put(name, List.of("full")));
        complete.put("NAS-IP-Address", List.of("192.0.2.3"));
        complete.putAll(caller.send(entry(RadiusClient.Mode.PROXY, "homes", "six"), complete, 0)
                .join()
                .attributes());
        complete.putAll(Map.of("Acct-Status-Type", List.of(INTERIM), "Acct-Delay-Time", List.of("0")));
        caller.send(proxy, complete, 0).join();
        assertThat(missingAttributes()).isEmpty();

        complete.remove("Delegated-IPv6-Prefix");
        caller.send(proxy, complete, 0).join();
        complete.keySet().removeAll(List.of("Framed-IP-Address", "User-Name"));
        caller.send(proxy, complete, 0).join();
        dial(FIRST, "ann");
        send(proxy, FIRST, "root", "Service-Type=Administrative-User");
        send(shadow, SECOND, "bob", "Acct-Status-Type=Start", "Acct-Delay-Time=0", "ADSL-Agent-Circuit-Id=olt");

        assertThat(missingAttributes())
                .containsExactly(
                        "192.0.2.1 ACCT_DELAY_TIME 0 1",
                        "192.0.2.1 CIRCUIT_ID 1 1",
                        "192.0.2.1 CLASS 0 1",
                        "192.0.2.1 NAS_IDENTIFIER 1 1",
                        "192.0.2.2 NAS_IDENTIFIER 0 1",
                        "full (192.0.2.3) ADDRESS 0 1",
                        "full (192.0.2.3) FURTHER_ADDRESS 0 1",
                        "full (192.0.2.3) USER_NAME 0 1");
        http.cluster.passSeconds(3_601);
        assertThat(missingAttributes()).isEmpty();
    }

    @Test
    void redial_keepsALearntAddress_afterItsStopOrWithItsMacAddress() {
        String mac = "Calling-Station-Id=02:aa:00:00:00:01";
        send(shadow, FIRST, "ann", "Acct-Status-Type=Start", "Framed-IP-Address=10.0.0.50", mac);
        copy(FIRST, "bob", START, "10.0.0.60");
        copy(FIRST, "bob", "Stop", "10.0.0.60");
        copy(FIRST, "cat", START, "10.0.0.70");

        assertThat(send(proxy, FIRST, "ann", "Acct-Session-Id=2", mac)).isEqualTo("10.0.0.50");
        assertThat(send(proxy, FIRST, "bob", "Acct-Session-Id=3")).isEqualTo("10.0.0.60");
        assertThat(send(proxy, FIRST, "cat", "Acct-Session-Id=4"))
                .startsWith("10.0.0.")
                .isNotEqualTo("10.0.0.70");
    }

    @Test
    void twoAllocators_alertAtTheFirstLogin_andOnlyThePoolsTenant() {
        copy(SECOND, "ann", INTERIM, "10.0.0.5");
        assertThat(alerts()).doesNotContain(ALERT);
        dial(FIRST, "bob");
        assertThat(alerts()).contains(ALERT, "nexus pool share homes").doesNotContain("ADDRESS_CONFLICT");
        String key = http.cluster.access.key(
                "tenant", Role.READER, new Credential.Limits(List.of("other"), List.of(), List.of(), Grants.NONE, ""));
        assertThat(http.get("/api/v1/alerts", "Authorization", "Bearer " + key).body())
                .contains("alerts")
                .doesNotContain(ALERT);
    }

    @Test
    void dividedPool_alertsOnlyIfTheOldAllocatorLeavesItsShare() {
        copy(SECOND, "ann", START, "10.0.0.5");
        dial(FIRST, "bob");
        assertThat(alerts()).contains(ALERT);

        share("10.0.0.128-10.0.0.254");
        dial(FIRST, "cat");
        copy(SECOND, "dan", START, "10.0.0.200");
        http.post("/api/v1/pools/homes/reservations", "{\"ip\":\"10.0.0.99\",\"subscriber_id\":\"static\"}");
        copy(SECOND, "static", START, "10.0.0.99");
        copy(FIRST, "late", START, send(proxy, FIRST, "late")); // Nexus has served this login
        assertThat(alerts()).doesNotContain(ALERT);

        copy(SECOND, "eve", START, "10.0.0.100");
        copy(SECOND, "fay", START, "10.0.0.201");
        assertThat(alerts()).contains(ALERT, "10.0.0.100");
    }

    @Test
    void forecast_countsNewSessionsButNotLearntOnes() {
        int pool = http.cluster.catalogueDirectory.byId("homes").instance();
        for (int host = 5; host < 10; host++) {
            copy(FIRST, "user" + host, INTERIM, "10.0.0." + host);
        }
        assertThat(http.cluster.catalogueDirectory.forecast(pool).perHourNow()).isZero();

        copy(FIRST, "ann", START, "10.0.0.20");
        http.cluster.passSeconds(60);
        copy(FIRST, "ann", INTERIM, "10.0.0.20");
        copy(FIRST, "user5", INTERIM, "10.0.0.5");
        assertThat(http.cluster.catalogueDirectory.forecast(pool).perHourNow()).isPositive();
    }

    @Test
    void addresses_leaveTheShareOnlyWithAConfirmation() {
        http.pool("flats", "10.7.0.0/24", "\"shared_range\":\"10.7.0.128/25\"");
        for (String range : List.of("", "10.7.0.192/26", "10.7.0.0/25")) {
            assertThat(http.send("PATCH", "/api/v1/pools/flats", "{\"shared_range\":\"" + range + "\"}")
                            .text("error"))
                    .contains("take_share");
        }
        assertThat(http.send("PATCH", "/api/v1/pools/flats", "{\"shared_range\":\"\",\"take_share\":true}")
                        .status())
                .isEqualTo(200);
    }

    private void share(String range) {
        assertThat(http.send("PATCH", "/api/v1/pools/homes", "{\"take_share\":true,\"shared_range\":\"" + range + "\"}")
                        .status())
                .isEqualTo(200);
    }

    private String alerts() {
        http.cluster.passSeconds(5); // the lifetime of a survey
        return http.get("/api/v1/alerts").body();
    }

    private JsonNode report() {
        return http.get("/api/v1/radius/report").json();
    }

    private List<String> missingAttributes() {
        return report().findParents("attribute").stream()
                .map(row -> row.get("bng").asText() + " " + row.get("attribute").asText() + " " + row.get("logins")
                        + " " + row.get("reports"))
                .toList();
    }

    private List<String> steps() {
        return report().findParents("step").stream()
                .map(bng -> bng.get("step").asText() + " "
                        + bng.get("blocked_by").toString().replace("\"", ""))
                .toList();
    }

    private String dial(String bng, String user) {
        String address = send(proxy, bng, user);
        direct(bng, user, START, address);
        return address;
    }

    private void copy(String bng, String user, String type, String address) {
        send(shadow, bng, user, "Acct-Status-Type=" + type, "Framed-IP-Address=" + address);
    }

    private void direct(String bng, String user, String type, String address) {
        send(proxy, bng, user, "Acct-Status-Type=" + type, "Framed-IP-Address=" + address);
    }

    /** Sends a packet one second later, and returns the address in the response. */
    private String send(RadiusClient entry, String bng, String user, String... pairs) {
        http.cluster.passSeconds(1);
        Map<String, List<String>> attributes = new HashMap<>();
        attributes.put("User-Name", List.of(user));
        attributes.put("Acct-Session-Id", List.of(user));
        attributes.put("NAS-IP-Address", List.of(bng));
        attributes.put("Packet-Src-IP-Address", List.of(entry.mode() == RadiusClient.Mode.PROXY ? bng : "203.0.113.9"));
        Stream.of(pairs).map(pair -> pair.split("=", 2)).forEach(pair -> attributes.put(pair[0], List.of(pair[1])));
        UdpCaller.Result result = caller.send(entry, attributes, 0).join();
        assertThat(result.refusal()).isNull();
        return String.join("", result.attributes().getOrDefault("Framed-IP-Address", List.of()));
    }

    private static RadiusClient entry(RadiusClient.Mode mode, String... pools) {
        return RadiusClientEntries.of(
                mode.name(),
                List.of(AddressText.parseAddress(FIRST).get()),
                new SharedSecret(new byte[] {1}),
                mode,
                List.of(),
                List.of(pools),
                "",
                "",
                "",
                false,
                false,
                0);
    }
}
