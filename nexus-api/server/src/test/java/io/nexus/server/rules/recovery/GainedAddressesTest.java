package io.nexus.server.rules.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.ListingRequest;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusHttpTestBase;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.rules.sync.SyncCaller;
import io.nexus.server.service.sync.ListingService;
import io.nexus.statemachine.model.FeatureLevel;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who has to vouch for an address after lost writes. Pool p has five addresses, and its sessions report every minute. */
class GainedAddressesTest extends RadiusHttpTestBase {
    private static final String WAITS = "SEGMENT_RECOVERING";
    private static final String ADDRESS = "Framed-IP-Address";
    private int users;

    @BeforeEach
    void createPool() {
        http.pool("p", "10.1.0.0/29", "\"ttl\":180");
    }

    private void repair(String pool, String action) {
        http.cluster.passSeconds(1);
        assertThat(http.post("/api/v1/pools/" + pool + "/repair", "{\"action\":\"" + action + "\"}")
                        .status())
                .isEqualTo(200);
        http.cluster.router.reload();
        http.cluster.passSeconds(1);
    }

    /** Only another pool has lost writes, and it serves again. */
    private void distrustCluster() {
        repair("v4", "learn");
        repair("v4", "resume");
    }

    private void change(String settings) {
        assertThat(http.send("PATCH", "/api/v1/pools/p", "{" + settings + "}").status())
                .isEqualTo(200);
        http.cluster.router.reload();
    }

    private RadiusLine user(String pool) {
        return line("user" + ++users, users).query("pool_id=" + pool);
    }

    /** Returns the addresses that newcomers get until the pool refuses one. */
    private List<String> fill(String pool) {
        return Stream.generate(() -> user(pool))
                .takeWhile(line -> line.access().status() == 200)
                .map(RadiusLine::ip)
                .toList();
    }

    private HttpFixture.Answer allocate(String pool, String more) {
        return http.post(
                "/api/v1/allocations",
                "{\"pool_id\":\"" + pool + "\",\"subscriber_id\":\"api" + ++users + "\"" + more + "}");
    }

    @Test
    void billing_getsNoAddressOfThePoolsChoice_untilTheOperatorResumesIt() {
        http.pool("shops", "10.2.0.0/29");
        allocate("shops", "");
        repair("shops", "learn");

        for (int days : new int[] {0, 2, 30}) {
            http.cluster.passSeconds(days * 86_400L);
            assertThat(allocate("shops", "").body()).contains(WAITS, "nexus pool resume shops --accept-risk");
        }
        assertThat(http.get("/api/v1/alerts").body()).contains("chooses no address for clients without a BNG");
        assertThat(http.get("/api/v1/allocations/api1").status()).isEqualTo(200);
        assertThat(allocate("shops", ",\"ip\":\"10.2.0.6\"").text("ip")).isEqualTo("10.2.0.6");

        repair("shops", "resume");
        assertThat(allocate("shops", "").status()).isEqualTo(201);
        assertThat(http.get("/api/v1/alerts").body()).doesNotContain("POOL_LEARNING");
    }

    @Test
    void radiusPool_resumesByItself_butNotForBilling_whoseFirstRefusalRaisesAnAlert() {
        RadiusLine running = user("p").up();
        repair("p", "learn");
        pass(4, 60, running);

        assertThat(user("p").access().status()).isEqualTo(200);
        assertThat(http.get("/api/v1/alerts").body()).doesNotContain("POOL_LEARNING");

        assertThat(allocate("p", "").text("reason")).isEqualTo(WAITS);
        http.cluster.router.reload();
        assertThat(http.get("/api/v1/alerts").body()).contains("Pool p chooses no address for clients without a BNG");

        repair("p", "resume");
        assertThat(http.get("/api/v1/alerts").body()).doesNotContain("POOL_LEARNING");
    }

    /** Billing's customer may be online, so that a BNG uses the lease, or have an address that is configured by hand. */
    @ParameterizedTest
    @CsvSource({"permanent, nobody", "permanent, radius", "permanent, api", "session, nobody", "session, radius"})
    void poolThatBillingShares_givesNoNewcomerAnAddress_untilTheOperatorResumesIt(String type, String usedBy) {
        repair("p", "learn"); // raises the segment to feature level 6
        repair("p", "complete");
        String ttl = type.equals("session") ? ",\"ttl\":86400" : "";
        allocate("p", ",\"alloc_type\":\"" + type + "\"" + ttl);
        RadiusLine running = user("p").up();
        if (usedBy.equals("radius")) {
            running = line("api1", 99).query("pool_id=p").up();
        } else if (usedBy.equals("api")) {
            http.post("/api/v1/allocations", "{\"pool_id\":\"p\",\"subscriber_id\":\"api1\",\"gateway_id\":\"bng-9\"}");
        }
        repair("p", "learn");
        assertThat(http.get("/api/v1/alerts").body()).contains("such as billing", "nexus pool resume p --accept-risk");
        assertThat(http.send("DELETE", "/api/v1/allocations/api1", null).status())
                .isLessThan(300);
        RadiusLine reporting = usedBy.equals("radius") ? user("p").with(ADDRESS, "10.1.0.6") : running;
        pass(8, 60, reporting);

        assertThat(http.get("/api/v1/pools/p").body()).contains("AVOIDING");
        assertThat(http.get("/api/v1/alerts").body()).contains("or for new subscribers of BNGs");
        assertThat(user("p").access().body()).contains(WAITS, "such as billing", "nexus pool resume p --accept-risk");
        assertThat(allocate("p", ",\"gateway_id\":\"bng-9\"").text("reason")).isEqualTo(WAITS);
        assertThat(allocate("p", ",\"ip\":\"10.1.0.5\"").status()).isEqualTo(201);

        repair("p", "resume");
        assertThat(fill("p")).isNotEmpty().doesNotContain("10.1.0.5");
    }

    @Test
    void poolThatBillingShares_servesReturningSubscribersAndStaticAddresses() {
        allocate("p", ",\"alloc_type\":\"permanent\"");
        RadiusLine running = user("p").up();
        String address = running.ip();
        repair("p", "learn");
        pass(4, 60, running);
        running.report("Stop");

        assertThat(user("p").access().text("reason")).isEqualTo(WAITS);
        assertThat(line("user2", 2).query("pool_id=p").up().ip()).isEqualTo(address);
        assertThat(line("api1", 99).query("pool_id=p").up().ip()).isEqualTo("10.1.0.2");
    }

    @ParameterizedTest
    @CsvSource({"permanent, false", "permanent, true", "session, false", "session, true"})
    void poolInWhichBillingNamesItsAddresses_waitsForTheOperator(String type, boolean isOnline) {
        repair("p", "learn"); // raises the segment to feature level 6
        repair("p", "complete");
        allocate(
                "p",
                ",\"ip\":\"10.1.0.2\",\"alloc_type\":\"" + type + "\""
                        + (type.equals("session") ? ",\"ttl\":86400" : ""));
        RadiusLine running = (isOnline ? line("api1", 99).query("pool_id=p") : user("p")).up();
        repair("p", "learn");
        pass(4, 60, running);

        assertThat(user("p").access().body()).contains(WAITS, "such as billing");
        repair("p", "resume");
        assertThat(fill("p")).isNotEmpty();
    }

    @Test
    void poolWhoseNamedAddressesAreOnlyAvailableOnRequest_resumesByItself() {
        change("\"on_request\":[\"10.1.0.2\"]");
        repair("p", "learn"); // raises the segment to feature level 6
        repair("p", "complete");
        assertThat(allocate("p", ",\"ip\":\"10.1.0.2\",\"alloc_type\":\"permanent\"")
                        .status())
                .isEqualTo(201);
        RadiusLine running = line("api1", 99).query("pool_id=p").up();
        repair("p", "learn");
        pass(4, 60, running);

        assertThat(fill("p")).hasSize(4);
    }

    @Test
    void addressesThatBillingsPoolGains_waitForTheOperator() {
        allocate("p", ",\"alloc_type\":\"permanent\"");
        RadiusLine running = user("p").up();
        distrustCluster();
        change("\"cidr\":\"10.1.0.0/28\"");
        pass(5, 60, running);

        assertThat(fill("p")).containsExactly("10.1.0.4", "10.1.0.5", "10.1.0.6");
        repair("p", "resume");
        assertThat(fill("p")).hasSize(8);
    }

    @Test
    void grownPool_waitsForABngWithOnlyLogins_althoughNoPacketHasComeSince() {
        user("p").access();
        allocate("p", ",\"gateway_id\":\"bng-9\",\"ttl\":10");
        change("\"ttl\":10");
        distrustCluster();
        change("\"cidr\":\"10.1.0.0/28\"");
        for (int step = 0; step < 6; step++) {
            http.cluster.passSeconds(10);
            assertThat(allocate("p", ",\"gateway_id\":\"bng-9\",\"ip\":\"10.1.0.9\"")
                            .text("reason"))
                    .isEqualTo(WAITS);
        }
    }

    @Test
    void createdPool_doesNotCountAnOutageAsTimeToReport() {
        distrustCluster();
        http.pool("flats", "10.2.0.0/29", "\"ttl\":180");
        assertThat(user("flats").access().text("reason")).isEqualTo(WAITS);
        http.cluster.clockMillis.addAndGet(3_600_000);

        assertThat(fill("flats")).isEmpty();
        pass(4, 60, user("flats").with(ADDRESS, "10.2.0.2"));
        assertThat(fill("flats")).hasSize(4).doesNotContain("10.2.0.2");
    }

    /** The node first asks whether an address is reserved for that exact spelling. */
    @Test
    void loginWithAnUpperCaseRealm_doesNotWaitForTheOperator_inAPoolWithoutSessions() {
        RadiusLine running = user("p").up();
        repair("p", "learn");
        pass(4, 60, running);
        running.report("Stop");

        assertThat(user("p").with("User-Name", "new@ISP.EXAMPLE").access().status())
                .isEqualTo(200);
    }

    /** Consecutive pools lie in different segments. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void createdPool_waitsFromItsFirstPacket_inAnySegment(int earlierPools) {
        IntStream.range(0, earlierPools).forEach(i -> http.pool("other" + i, "10.3." + i + ".0/29"));
        distrustCluster();
        http.pool("flats", "10.2.0.0/29", "\"ttl\":180");
        http.cluster.passSeconds(7_200);

        assertThat(user("flats").access().text("reason")).isEqualTo(WAITS);
        assertThat(http.get("/api/v1/alerts").body())
                .contains("wait for accounting from its BNGs", "pool resume flats");
        RadiusLine forgotten = user("flats").with(ADDRESS, "10.2.0.2");
        pass(2, 60, forgotten);
        assertThat(fill("flats")).isEmpty();
        pass(2, 60, forgotten);

        assertThat(allocate("flats", "").text("reason")).isEqualTo(WAITS);
        assertThat(fill("flats")).hasSize(4).doesNotContain("10.2.0.2");
    }

    @ParameterizedTest
    @CsvSource({"flats, 180", "flats, 30", "p, 180", "p, 30"})
    void createdPool_servesWithinFiveIntervalsOfItsFirstLogin_inWhicheverPoolTheBngReports(
            String reportedPool, int ttl) {
        RadiusLine elsewhere = user("p").up();
        distrustCluster();
        http.pool("flats", "10.2.0.0/29", "\"ttl\":" + ttl);
        RadiusLine running =
                reportedPool.equals("p") ? elsewhere : user("flats").with(ADDRESS, "10.2.0.2");
        assertThat(user("flats").access().text("reason")).isEqualTo(WAITS);

        for (int minute = 0; minute < 5; minute++) { // the router keeps dialling, so the segment has no outage
            pass(1, 60, running);
            user("flats").access();
        }

        assertThat(user("flats").access().status()).isEqualTo(200);
    }

    @Test
    void createdPool_servesWithinFiveIntervalsAfterAPauseInTheAccounting() {
        distrustCluster();
        http.pool("flats", "10.2.0.0/29", "\"ttl\":30");
        RadiusLine forgotten = user("flats").with(ADDRESS, "10.2.0.2");
        pass(5, 10, forgotten);
        http.cluster.passSeconds(150);
        assertThat(user("flats").access().text("reason")).isEqualTo(WAITS);

        pass(15, 20, forgotten);

        assertThat(fill("flats")).hasSize(4).doesNotContain("10.2.0.2");
    }

    @Test
    void grownPool_keepsServingItsEarlierAddresses_andWaitsForEachBng() {
        RadiusLine first = user("p").up();
        RadiusLine second = user("p")
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .up();
        distrustCluster();
        change("\"cidr\":\"10.1.0.0/28\"");

        assertThat(allocate("p", "").text("ip")).isEqualTo("10.1.0.4");
        assertThat(fill("p")).containsExactly("10.1.0.5", "10.1.0.6");
        assertThat(http.get("/api/v1/pools/p").body()).contains("That takes until about", "from BNGs bng-1, bng-2.");
        pass(3, 50, first);
        pass(1, 10, first, second);
        assertThat(http.get("/api/v1/pools/p").body())
                .contains("further accounting packets from BNG bng-2.")
                .doesNotContain("That takes until");
        assertThat(user("p").access().text("reason")).isEqualTo(WAITS);

        RadiusLine forgotten = user("p").with(ADDRESS, "10.1.0.8");
        pass(4, 60, first, second, forgotten);
        assertThat(fill("p")).contains("10.1.0.7", "10.1.0.14").doesNotContain("10.1.0.8");
    }

    @Test
    void addressThatIsNoLongerExcluded_waitsToo_unlessBillingNamesIt() {
        change("\"exclusions\":[\"10.1.0.4/31\"]");
        distrustCluster();
        change("\"exclusions\":[]");

        assertThat(fill("p")).containsExactly("10.1.0.2", "10.1.0.3", "10.1.0.6");
        assertThat(allocate("p", ",\"ip\":\"10.1.0.4\",\"gateway_id\":\"bng-9\"")
                        .text("reason"))
                .isEqualTo(WAITS);
        assertThat(allocate("p", ",\"ip\":\"10.1.0.4\"").status()).isEqualTo(201);
        repair("p", "resume");
        assertThat(fill("p")).containsExactly("10.1.0.5");
    }

    @Test
    void group_keepsServingFromItsOtherPools() {
        distrustCluster();
        http.pool("flats", "10.2.0.0/29", "\"ttl\":180");
        http.post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"flats\",\"p\"]}");

        assertThat(allocate("g", "").text("ip")).startsWith("10.1.");
        assertThat(fill("g")).hasSize(4).allMatch(ip -> ip.startsWith("10.1."));
        assertThat(user("g").access().text("reason")).isEqualTo(WAITS);
    }

    @Test
    void renewingBng_getsALeaseTimeToReclaim() {
        distrustCluster();
        http.pool("flats", "10.2.0.0/29", "\"ttl\":180");

        for (int seconds : new int[] {0, 50, 60, 60}) {
            http.cluster.passSeconds(seconds);
            assertThat(allocate("flats", ",\"gateway_id\":\"bng-9\"").text("reason"))
                    .isEqualTo(WAITS);
        }
        http.cluster.passSeconds(11);
        assertThat(allocate("flats", ",\"gateway_id\":\"bng-9\"").status()).isEqualTo(201);
    }

    @Test
    void synchronizingBng_needsTwoTables() {
        distrustCluster();
        http.pool("flats", "10.2.0.0/29", "\"ttl\":3600");
        SyncCaller bng = new SyncCaller(http.cluster, "bng-9", "first");
        bng.call();
        allocate("flats", ",\"gateway_id\":\"bng-9\"");

        for (int table = 0; table < 2; table++) {
            for (int call = 0; call < 4; call++) {
                http.cluster.passSeconds(10);
                assertThat(bng.call().getTableToken()).isNotEmpty();
            }
            assertThat(allocate("flats", ",\"gateway_id\":\"bng-9\"").text("reason"))
                    .isEqualTo(WAITS);
            bng.list();
        }
        http.cluster.passSeconds(1);
        assertThat(allocate("flats", ",\"gateway_id\":\"bng-9\"").status()).isEqualTo(201);
    }

    @ParameterizedTest
    @CsvSource({"45, false", "200, false", "45, true", "200, true"})
    void outage_doesNotEndTheWaitForTheTablesOfABngWithoutLeases(int seconds, boolean hasSentOne) {
        distrustCluster();
        http.pool("flats", "10.2.0.0/29", "\"ttl\":3600");
        SyncCaller quick = new SyncCaller(http.cluster, "bng-9", "first");
        SyncCaller slow = new SyncCaller(http.cluster, "bng-8", "first");
        quick.call();
        allocate("flats", ",\"gateway_id\":\"bng-9\"");
        for (int round = 0; round < 5; round++) {
            slow.call();
            http.cluster.passSeconds(10);
            quick.list();
        }
        if (hasSentOne) {
            slow.list();
        }
        http.cluster.clockMillis.addAndGet(seconds * 1_000L);

        quick.list();
        http.cluster.passSeconds(1);
        assertThat(allocate("flats", ",\"gateway_id\":\"bng-9\"").text("reason"))
                .isEqualTo(WAITS);

        for (int table = 0; table < 2; table++) {
            slow.list();
            quick.list();
            http.cluster.passSeconds(1);
        }
        assertThat(allocate("flats", ",\"gateway_id\":\"bng-9\"").status()).isEqualTo(201);
    }

    @Test
    void optedInBng_needsTwoTablesThatWereBegunAfterTheChange() {
        IntStream.range(0, 5).forEach(i -> user("p").up());
        countTable();
        countTable();
        distrustCluster();
        change("\"cidr\":\"10.1.0.0/28\"");

        countTable();
        assertThat(user("p").access().text("reason")).isEqualTo(WAITS);
        countTable();
        assertThat(fill("p")).hasSize(8);
    }

    private void countTable() {
        ListingService service = new ListingService(http.cluster.router, http.cluster.sync, http.cluster.bngs);
        ListingRequest.Builder request =
                ListingRequest.newBuilder().setPoolId("p").setBng("bng-1");
        http.cluster.passSeconds(2);
        request.setToken(
                service.compare(request.build(), LocalCluster.deadline()).join().getToken());
        http.cluster.passSeconds(2);
        service.apply(request.setStep("COUNT_TABLE").setPeriodSeconds(300).build(), LocalCluster.deadline())
                .join();
        http.cluster.passSeconds(1);
    }

    @Test
    void nothingWaits_onceTheClusterTrustsItsDataAgain() {
        repair("v4", "learn");
        repair("v4", "complete");
        http.pool("flats", "10.2.0.0/29", "\"ttl\":180");

        assertThat(allocate("flats", "").status()).isEqualTo(201);
        assertThat(fill("flats")).hasSize(4);
    }

    @Test
    void nothingWaits_aWeekAfterTheLoss_althoughAPoolWithoutTtlKeepsItsReversedOrder() {
        http.pool("shops", "10.2.0.0/29");
        repair("shops", "learn");
        repair("shops", "resume");
        http.cluster.passSeconds(6 * 86_400);
        http.pool("early", "10.4.0.0/29");
        assertThat(allocate("early", "").text("reason")).isEqualTo(WAITS);
        http.cluster.passSeconds(86_400);

        for (int i = 0; i < 4; i++) { // consecutive pools lie in different segments
            http.pool("late" + i, "10.3." + i + ".0/29");
            assertThat(allocate("late" + i, "").status()).isEqualTo(201);
        }
        assertThat(http.get("/api/v1/pools/shops").body()).contains("AVOIDING");
    }

    @Test
    void clusterAtLevel5_writesOnlyTheCommandsOfItsRelease() {
        http.cluster.router.featureLevel(FeatureLevel.LEVEL_5);
        distrustCluster();
        http.pool("flats", "10.2.0.0/29", "\"ttl\":180");

        assertThat(fill("flats")).hasSize(5);
    }

    @Test
    void permanentAddressThatAnotherLineReports_goesToNoRequest_evenInTheUsualOrder() {
        String request = "{\"pool_id\":\"p\",\"subscriber_id\":\"ann\",\"alloc_type\":\"permanent\"}";
        String address = http.post("/api/v1/allocations", request).text("ip");
        repair("p", "learn");
        user("p").with(ADDRESS, address).accounting("Interim-Update");
        repair("p", "complete");

        assertThat(http.post("/api/v1/allocations", request).text("reason")).isEqualTo("ADDRESS_TAKEN");
        assertThat(line("ann", 99).query("pool_id=p").access().text("reason")).isEqualTo("ADDRESS_TAKEN");
    }

    @Test
    void learningPool_followsMoreThan1024Bngs() {
        user("p").up();
        repair("p", "learn");
        for (int bng = 0; bng < 1_030; bng++) {
            user("p")
                    .with("NAS-Identifier", "new-" + bng, "NAS-IP-Address", "198.18." + bng / 250 + "." + bng % 250)
                    .access();
        }

        assertThat(http.cluster
                        .directory
                        .learning(http.cluster.directory.byId("p").instance())
                        .bngs())
                .hasSize(1_031);
    }

    @Test
    void poolWithoutTtl_waitsAnHourAtMost_forABngThatHasTakenOverARadiusLease() {
        http.pool("q", "10.2.0.0/29");
        repair("q", "learn"); // raises the segment to feature level 6
        repair("q", "complete");
        line("ann", 99).query("pool_id=q").up().report("Interim-Update");
        String request = "{\"pool_id\":\"q\",\"subscriber_id\":\"ann\",\"gateway_id\":\"bng-9\"}";
        http.post("/api/v1/allocations", request);
        repair("q", "learn");

        assertThat(Instant.parse(http.get("/api/v1/pools/q")
                        .json()
                        .at("/learning/expected_end")
                        .asText()))
                .isBefore(Instant.ofEpochMilli(http.cluster.clockMillis.get()).plusSeconds(3_600));
    }
}
