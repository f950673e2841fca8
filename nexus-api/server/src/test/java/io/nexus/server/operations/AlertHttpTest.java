package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DismissCollisions;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.rows.RowKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The alerts after real allocations and RADIUS accounting, as each role and scope sees them. */
final class AlertHttpTest {
    private static final String ALL_ADDRESSES = "\"all_addresses\":true";

    private final HttpFixture http = new HttpFixture();

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void group_isJudgedAsAWhole() {
        http.pool("first", "10.0.0.0/29", ALL_ADDRESSES);
        http.pool("second", "10.0.1.0/30", ALL_ADDRESSES);
        http.post("/api/v1/groups", "{\"id\":\"town\",\"pools\":[\"first\",\"second\"]}");

        fill("town", 0, 8);
        assertThat(headlines(alerts())).isEmpty();
        assertThat(alerts().get("full_pools")).isEmpty();

        fill("town", 8, 11);
        assertThat(headlines(alerts())).containsExactly("WARNING GROUP_NEARLY_FULL town");
        assertThat(alerts().get("nearly_full_pools")).map(JsonNode::asText).containsExactly("first", "second");

        fill("town", 11, 12);
        assertThat(headlines(alerts())).containsExactly("CRITICAL GROUP_FULL town");
        assertThat(commands(alerts()))
                .containsExactly(
                        "nexus pool create NEW_POOL --cidr=CIDR",
                        "nexus group update town first second NEW_POOL --if-revision=0");
        assertThat(headlines(alertsOf(Role.READER, "town"))).containsExactly("CRITICAL GROUP_FULL town");
        assertThat(alertsOf(Role.READER, "first").toString())
                .contains("POOL_FULL")
                .doesNotContain("town", "second");
    }

    @Test
    void poolWithAllAddressesOnRequest_raisesNoAlert_andGivesAGroupNoRoom() {
        http.pool("fixed", "10.0.0.0/31", ALL_ADDRESSES, "\"ttl\":180,\"on_request\":[\"10.0.0.0/31\"]");
        account("ann", "edge", "Start", "10.0.0.0");
        account("bob", "edge", "Start", "10.0.0.1");
        assertThat(RadiusLine.holder(http, "10.0.0.1")).isEqualTo("bob");
        assertThat(headlines(alerts())).isEmpty();

        http.pool("spare", "10.0.1.0/24", "\"on_request\":[\"10.0.1.0/24\"]");
        http.pool("open", "10.0.2.0/31", ALL_ADDRESSES);
        http.post("/api/v1/groups", "{\"id\":\"town\",\"pools\":[\"spare\",\"open\"]}");
        fill("town", 0, 2);
        assertThat(headlines(alerts())).containsExactly("CRITICAL GROUP_FULL town");
    }

    @Test
    void poolWithOnlyAddressesOnRequestLeft_isFull() {
        http.pool("mixed", "10.0.0.0/29", ALL_ADDRESSES, "\"ttl\":3600,\"on_request\":[\"10.0.0.4/30\"]");
        account("ann", "edge", "Start", "10.0.0.5");
        fill("mixed", 0, 3);
        assertThat(headlines(alerts())).isEmpty();

        fill("mixed", 3, 4);
        http.cluster.passSeconds(60);
        assertThat(headlines(alerts())).containsExactly("CRITICAL POOL_FULL mixed");
        assertThat(alerts().toString()).contains("Ranges on request cover 3.");
    }

    @Test
    void fullPool_pointsToTheBngWhoseLeasesHaveStoppedReporting() {
        http.pool("homes", "10.0.0.0/31", ALL_ADDRESSES, "\"ttl\":180");
        account("ann", "edge", "Start", "10.0.0.0");
        account("bob", "edge", "Start", "10.0.0.1");
        http.cluster.bngMonitor.check();
        assertThat(commands(alerts()))
                .containsExactly(
                        "nexus pool update homes --cidr=WIDER_CIDR",
                        "nexus bng sync edge --space=default -- LIST_COMMAND");

        http.cluster.passSeconds(60);
        account("bob", "edge", "Interim-Update", "10.0.0.1");
        http.cluster.passSeconds(60); // an outage, after which ann has time to report
        for (int report = 0; report < 5; report++) {
            assertThat(alerts().toString()).doesNotContain("stopped receiving accounting, and");
            http.cluster.passSeconds(60);
            account("bob", "edge", "Interim-Update", "10.0.0.1");
        }
        assertThat(alerts().toString()).contains("1 lease has stopped receiving accounting");
        assertThat(commands(alerts()))
                .containsExactly(
                        "nexus bng sync edge --space=default -- LIST_COMMAND",
                        "nexus pool update homes --cidr=WIDER_CIDR");
        assertThat(alertsOf(Role.MONITOR, "homes").toString())
                .contains("POOL_FULL")
                .doesNotContain("edge");
    }

    @Test
    void newPoolOfAFullGroup_keepsTheBlockLength() {
        http.pool("first", "10.0.0.0/29", ALL_ADDRESSES, "\"block_length\":30");
        http.post("/api/v1/groups", "{\"id\":\"town\",\"pools\":[\"first\"]}");
        fill("town", 0, 8);

        assertThat(commands(alerts())).contains("nexus pool create NEW_POOL --cidr=CIDR --block-length=30");
    }

    @Test
    void drainingPool_givesAGroupNoRoom_andRaisesNoAlertOfItsOwn() {
        http.pool("open", "10.0.0.0/31", ALL_ADDRESSES);
        http.pool("old", "10.0.1.0/24", "\"draining\":true");
        http.post("/api/v1/groups", "{\"id\":\"town\",\"pools\":[\"old\",\"open\"]}");
        fill("town", 0, 2);

        assertThat(headlines(alerts())).containsExactly("CRITICAL GROUP_FULL town");
        assertThat(alerts().get("full_pools")).map(JsonNode::asText).containsExactly("open");
    }

    @Test
    void poolOutsideGroups_usesItsOwnThreshold_andTheWorstComesFirst() {
        http.pool("early", "10.0.0.0/30", ALL_ADDRESSES + ",\"thresholds\":[50]");
        http.pool("full", "10.0.1.0/31", ALL_ADDRESSES);
        fill("early", 0, 3);
        fill("full", 0, 2);

        assertThat(headlines(alerts())).containsExactly("CRITICAL POOL_FULL full", "WARNING POOL_NEARLY_FULL early");
    }

    @Test
    void holdsAndQuarantines_fillAPool_unlessANewSubscriberCanTakeTheAddress() {
        Map<String, String> policies = Map.of(
                "soft", "'hold_policy':'soft'",
                "strict", "'hold_policy':'strict'",
                "quarantine", "'hold_seconds':0,'quarantine_seconds':600",
                "both", "'hold_seconds':600,'quarantine_seconds':600");
        int subnet = 0;
        for (String pool : policies.keySet()) {
            http.pool(
                    pool,
                    "10.0." + subnet++ + ".0/31",
                    ALL_ADDRESSES,
                    policies.get(pool).replace('\'', '"'));
            fill(pool, 0, 2);
            release("user0", pool);
        }

        assertThat(headlines(alerts()))
                .containsExactly(
                        "CRITICAL POOL_FULL both", "CRITICAL POOL_FULL quarantine", "CRITICAL POOL_FULL strict");
        assertThat(alerts().findValuesAsText("advice"))
                .allMatch(advice -> advice.contains("1 address is withheld until "));
        assertThat(policies.keySet())
                .filteredOn(pool -> http.allocate("new", pool).status() < 300)
                .containsExactly("soft");
    }

    @Test
    void group_isFull_ifStrictHoldsTakeItsLastRoom() {
        http.pool("first", "10.0.0.0/31", ALL_ADDRESSES, "\"hold_policy\":\"strict\"");
        http.pool("second", "10.0.1.0/31", ALL_ADDRESSES);
        http.post("/api/v1/groups", "{\"id\":\"town\",\"pools\":[\"first\",\"second\"]}");
        fill("town", 0, 3);
        release("user0", "first");
        assertThat(headlines(alerts())).isEmpty();

        fill("town", 3, 4);
        assertThat(headlines(alerts())).containsExactly("CRITICAL GROUP_FULL town");
    }

    @Test
    void list_isLimitedPerKind_butNamesEveryFullPool() {
        for (int i = 0; i < 101; i++) {
            http.pool("p" + i, "10.0." + i + ".0/31", ALL_ADDRESSES);
            fill("p" + i, 0, 2);
        }

        JsonNode alerts = alerts();
        assertThat(alerts.get("alerts")).hasSize(100);
        assertThat(alerts.get("totals").get("POOL_FULL").asInt()).isEqualTo(101);
        assertThat(alerts.get("full_pools")).hasSize(101);
    }

    @Test
    void conflict_isCriticalWhileBothSessionsReport_andShowsEachCallerOnlyItsShare() {
        http.pool("homes", "10.0.0.0/24", "\"ttl\":180");
        http.pool("shops", "10.0.1.0/24");
        account("ann", "edge", "Start", "10.0.0.5");
        http.cluster.passSeconds(10);
        account("bob", "core", "Start", "10.0.0.5");
        assertThat(headlines(alerts())).containsExactly("WARNING ADDRESS_CONFLICT 10.0.0.5");

        http.cluster.passSeconds(50);
        account("ann", "edge", "Interim-Update", "10.0.0.5");
        assertThat(headlines(alerts())).containsExactly("CRITICAL ADDRESS_CONFLICT 10.0.0.5");
        assertThat(alerts().toString()).contains("ann at edge", "bob at core");
        assertThat(commands(alerts())).contains("nexus disconnect 10.0.0.5 --in-conflict");
        assertThat(alertsOf(Role.READER, "homes").toString())
                .contains("10.0.0.5")
                .doesNotContain("bob", "core");
        assertThat(alertsOf(Role.READER, "shops").toString()).doesNotContain("CONFLICT", "homes");
        assertThat(alertsOf(Role.MONITOR).toString())
                .contains("Pool homes has 1 address conflict")
                .doesNotContain("10.0.0.5", "bob");

        account("bob", "core", "Stop", "10.0.0.5");
        http.cluster.passSeconds(5);
        assertThat(headlines(alerts())).isEmpty();
    }

    @Test
    void conflictWithAnotherIspsSession_offersATenantNoDisconnect() {
        http.pool("homes", "10.0.0.0/24", "\"ttl\":180");
        http.pool("blue", "10.0.1.0/24");
        http.send("PUT", "/api/v1/isps/blue", "{\"realm\":\"blue.example\",\"pools\":[\"blue\"]}");
        account("ann", "edge", "Start", "10.0.0.5");
        http.cluster.passSeconds(10);
        account("bob@blue.example", "core", "Start", "10.0.0.5");
        http.cluster.passSeconds(50);
        account("ann", "edge", "Interim-Update", "10.0.0.5");

        assertThat(commands(alerts())).contains("nexus disconnect 10.0.0.5 --in-conflict");
        assertThat(alertsOf(Role.READER, "homes").toString())
                .contains("another ISP")
                .doesNotContain("nexus disconnect");
    }

    @Test
    void silentBng_isAWarningForThoseWhoMayListIt() {
        http.pool("homes", "10.0.0.0/24", "\"ttl\":180");
        http.pool("shops", "10.0.1.0/24");
        account("ann", "-x $y", "Start", "10.0.0.5");
        http.cluster.passSeconds(600);
        http.cluster.bngMonitor.check();

        assertThat(headlines(alerts())).containsExactly("WARNING BNG_SILENT -x $y");
        assertThat(commands(alerts()))
                .containsExactly("nexus bng show -- '-x $y'", "nexus release '--all-of-bng=-x $y' --if-silent");
        assertThat(headlines(alertsOf(Role.READER, "homes"))).hasSize(1);
        assertThat(headlines(alertsOf(Role.READER, "shops"))).isEmpty();
        assertThat(headlines(alertsOf(Role.MONITOR, "homes"))).isEmpty();
    }

    @Test
    void limitedCredential_learnsOnlyOfItsOwnExpiry() {
        String tenant = expiringKey("tenant", Role.READER, "homes");
        expiringKey("edge", Role.BNG, "shops");

        assertThat(headlines(alerts()))
                .containsExactly("CRITICAL CREDENTIAL_EXPIRY edge", "WARNING CREDENTIAL_EXPIRY tenant");
        assertThat(headlines(alertsWith(tenant))).containsExactly("WARNING CREDENTIAL_EXPIRY tenant");
        assertThat(alertsWith(tenant).get("totals").get("CREDENTIAL_EXPIRY").asInt())
                .isEqualTo(1);
    }

    @Test
    void reservations_exhaustAPool_andAGroupOnlyAsAWhole() {
        http.pool("p", "10.0.0.0/30", ALL_ADDRESSES);
        for (int i = 0; i < 3; i++) {
            http.post(
                    "/api/v1/pools/p/reservations",
                    "{\"ip\":\"10.0.0." + i + "\",\"subscriber_id\":\"user" + i + "\"}");
        }
        fill("p", 0, 1);
        assertThat(headlines(alerts())).isEmpty();

        fill("p", 3, 4);
        assertThat(http.allocate("newcomer", "p").body()).contains("POOL_EXHAUSTED");
        assertThat(headlines(alerts())).containsExactly("CRITICAL POOL_FULL p");
        assertThat(alerts().toString()).contains("Static reservations cover 2.");

        http.pool("q", "10.0.1.0/31", ALL_ADDRESSES);
        http.post("/api/v1/groups", "{\"id\":\"town\",\"pools\":[\"p\",\"q\"]}");
        assertThat(headlines(alerts())).isEmpty();
        fill("town", 4, 6);
        assertThat(headlines(alerts())).containsExactly("CRITICAL GROUP_FULL town");
    }

    @Test
    void collision_showsEachCallerWhatItMayRead() {
        collide();
        http.pool("other", "10.0.1.0/24");
        http.cluster.router.reload();

        assertThat(headlines(alerts())).containsExactly("CRITICAL ADDRESS_COLLISION 10.0.0.0");
        assertThat(alerts().toString()).contains("allocation of user0", "user1 held");
        assertThat(alertsOf(Role.READER, "p").toString()).contains("10.0.0.0").doesNotContain("user");
        assertThat(alertsOf(Role.MONITOR).toString())
                .contains("POOL_COLLISIONS")
                .doesNotContain("10.0.0.0", "user");
        assertThat(headlines(alertsOf(Role.READER, "other"))).isEmpty();
    }

    @Test
    void collision_keepsTheAddressFromAThirdSubscriber_untilItIsDismissed() {
        collide();
        release("user1", "p");
        http.cluster.router.reload();
        http.cluster.passSeconds(2 * 86_400);
        fill("p", 2, 3);
        assertThat(RadiusLine.holder(http, "10.0.0.0")).isEmpty();
        assertThat(http.get("/api/v1/history/10.0.0.0").json().path("warnings").toString())
                .contains("SUSPECT", "until now");

        PoolEntry pool = http.cluster.directory.byId("p");
        http.cluster
                .router
                .submit(pool.segment(), 4, new DismissCollisions(pool.instance(), 0), LocalCluster.deadlineNanos())
                .join();
        http.cluster.passSeconds(2 * 86_400);
        fill("p", 3, 4);
        assertThat(RadiusLine.holder(http, "10.0.0.0")).isEqualTo("user3");
        assertThat(http.get("/api/v1/history/10.0.0.0").json().path("warnings").toString())
                .contains("SUSPECT")
                .doesNotContain("until now");
    }

    @Test
    void collision_keepsTheAddressFromAThirdSubscriber_whileExpiryIsLate() {
        collide();
        fill("p", 2, 9);
        release("user1", "p");
        http.cluster.clockMillis.addAndGet(86_401_000);

        assertThat(http.allocate("third", "p").text("reason")).isEqualTo("POOL_EXHAUSTED");
    }

    /** Submits user0's former allocation twice, as two returning disks would, while user1 has the address. */
    private void collide() {
        http.pool("p", "10.0.0.0/29", ALL_ADDRESSES, "\"policy\":\"lowest\",\"hold_seconds\":0");
        PoolEntry pool = http.cluster.directory.byId("p");
        http.cluster
                .router
                .submit(
                        pool.segment(),
                        3,
                        new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, false)),
                        LocalCluster.deadlineNanos())
                .join();
        fill("p", 0, 1);
        Orphan lost = new Orphan(
                pool.instance(),
                0,
                http.cluster.store.segment(pool.segment()).get(RowKeys.allocation(pool.instance(), 0)));
        release("user0", "p");
        fill("p", 1, 2);
        for (int disk = 1; disk <= 2; disk++) {
            http.cluster
                    .router
                    .submit(
                            pool.segment(),
                            disk,
                            new Command.AdoptOrphans(0, List.of(lost), false),
                            LocalCluster.deadlineNanos())
                    .join();
        }
    }

    private String expiringKey(String name, Role role, String pool) {
        String key =
                http.cluster.access.key(name, role, new Limits(List.of(pool), List.of(), List.of(), Grants.NONE, ""));
        Credential created = http.cluster.access.credentials().stream()
                .filter(credential -> credential.name().equals(name))
                .findFirst()
                .orElseThrow();
        // Access control in these tests reads the system clock, and the alerts read the lease clock.
        long now = http.cluster.clockMillis.updateAndGet(lease -> Math.max(lease, System.currentTimeMillis()));
        http.cluster.access.put(created.withTimes(1, now + Duration.ofDays(1).toMillis(), 0));
        return key;
    }

    private void fill(String pool, int from, int to) {
        for (int i = from; i < to; i++) {
            assertThat(http.allocate("user" + i, pool).status()).isLessThan(300);
        }
    }

    private void release(String subscriber, String pool) {
        assertThat(http.delete("/api/v1/allocations/" + subscriber + "?pool_id=" + pool)
                        .status())
                .isLessThan(300);
    }

    private void account(String user, String bng, String type, String address) {
        String packet = "{'User-Name':'%1$s','Acct-Session-Id':'%1$s','NAS-Identifier':'%2$s',"
                + "'Acct-Status-Type':'%3$s','Framed-IP-Address':'%4$s'}";
        String json = packet.formatted(user, bng, type, address).replace('\'', '"');
        assertThat(http.post("/api/v1/radius/accounting", json).status()).isIn(204, 409);
    }

    private JsonNode alerts() {
        return http.get("/api/v1/alerts").json();
    }

    private JsonNode alertsOf(Role role, String... pools) {
        return alertsWith(http.cluster.access.key(
                "caller", role, new Limits(List.of(pools), List.of(), List.of(), Grants.NONE, "")));
    }

    private JsonNode alertsWith(String key) {
        HttpFixture.Answer answer = http.get("/api/v1/alerts", "Authorization", "Bearer " + key);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer.json();
    }

    private static List<String> headlines(JsonNode list) {
        List<String> headlines = new ArrayList<>();
        for (JsonNode alert : list.get("alerts")) {
            headlines.add(alert.get("severity").asText() + " "
                    + alert.get("kind").asText() + " " + alert.get("subject").asText());
        }
        return headlines;
    }

    private static List<String> commands(JsonNode list) {
        List<String> commands = new ArrayList<>();
        list.findValues("commands").forEach(lines -> lines.forEach(line -> commands.add(line.asText())));
        return commands;
    }
}
