package io.nexus.server.operations;

import static io.nexus.server.operations.SyncOperator.session;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.nexus.api.v1.Allocation;
import io.nexus.server.operations.SyncOperator.Caller;
import io.nexus.server.service.bng.BngMonitor;
import io.nexus.server.service.bng.RefusedPageLog;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests the counts, alerts and explanations with which an operator follows the session tables of BNGs. */
final class SessionTableAlertsTest {
    private static final Allocation ANN = session("ann", "homes", "10.0.0.2");
    private static final Allocation BOB = session("bob", "flats", "10.1.0.2");

    private final SyncOperator nexus = new SyncOperator();

    @BeforeEach
    void createPools() {
        nexus.http.pool("homes", "10.0.0.0/29", "\"ttl\":120");
        nexus.http.pool("flats", "10.1.0.0/29", "\"ttl\":120");
    }

    @AfterEach
    void close() {
        nexus.close();
    }

    @Test
    void everySessionIsCountedOnce_andOnlyAServedRangeRaisesAnAlert() {
        Caller bng = nexus.bng("bng-1");
        Allocation local = session("loc", "local", "192.168.0.9");
        bng.sendTable(ANN, local);
        assertThat(nexus.alertKinds()).isEmpty();

        bng.sendTable(ANN, BOB, local, session("cat", "homes", "10.0.0.9"), session("dan", "homes", "10.0.0.7"));
        assertThat(nexus.get("bngs")).contains("\"added\":1", "\"agreed\":1,\"unplaced\":3,\"unplaced_served\":2");
        assertThat(nexus.alert("BNG_SESSIONS_UNPROTECTED")).contains("has 2 sessions", "10.0.0.9/32", "10.0.0.7/32");
        assertThat(nexus.getAsTenant("homes", "alerts") + nexus.getAsTenant("homes", "bngs?name_or_address=bng-1"))
                .contains("\"synchronizes\":true")
                .doesNotContain("10.0.0.9", "flats");
    }

    @Test
    void twoScopesWithOneId_raiseAnAlert_andNeitherHidesTheSilenceOfTheOther() {
        Caller tenant = nexus.bng("bng-1", "homes");
        Caller own = nexus.bng("bng-1");
        tenant.sendTable(ANN);
        own.sendTable(BOB);
        nexus.pass(20, tenant, own);
        assertThat(nexus.alert("BNG_DUPLICATE_ID")).contains("in pool homes", "its own gateway id");
        assertThat(nexus.getAsTenant("homes", "alerts"))
                .contains("BNG_DUPLICATE_ID")
                .doesNotContain("flats");
        assertThat(nexus.getAsTenant("flats", "alerts")).doesNotContain("BNG_DUPLICATE_ID");

        nexus.pass(70, own);
        assertThat(nexus.alertKinds()).containsExactly("BNG_SILENT", "BNG_DUPLICATE_ID");
        assertThat(nexus.alert("BNG_SILENT")).contains("keeps 1 lease", "--bng=bng-1 --pool=homes --if-silent");
        assertThat(nexus.http.get("/metrics").body()).containsOnlyOnce("nexus_bng_silent{");
        assertThat(nexus.post("gateways/bng-1/release", "{}")).contains("names 2 BNGs");
        nexus.post("gateways/bng-1/release", "{'pool_id':'homes'}");
        assertThat(nexus.alertKinds()).isEmpty();
    }

    @Test
    void twoScopesThatReachAnUnusedPool_raiseAnAlert() {
        nexus.pass(30, nexus.bng("bng-1", "homes"), nexus.bng("bng-1", "homes", "flats"));
        assertThat(nexus.alert("BNG_DUPLICATE_ID")).contains("in pool homes").doesNotContain("flats");
        assertThat(nexus.get("bngs?name_or_address=bng-1"))
                .contains("\"reached_pools\":[\"homes\"]", "\"reached_pools\":[\"flats\",\"homes\"]");
        assertThat(nexus.getAsTenant("homes", "bngs?name_or_address=bng-1")).doesNotContain("flats");
    }

    @Test
    void replacedKey_raisesNoAlertAfterItsFirstTable() {
        Caller before = nexus.bng("bng-1");
        Caller after = nexus.bng("bng-1", "homes");
        before.sendTable(ANN);
        nexus.pass(10, before);
        after.sendTable(ANN);
        for (int i = 0; i < 10; i++) {
            assertThat(nexus.alertKinds()).isEmpty();
            nexus.pass(10, after);
        }
        assertThat(nexus.get("bngs")).contains("\"total\":1");
    }

    @Test
    void replacedKeyWhoseTableLacksASession_raisesAnAlertUntilTheWaiver() {
        Caller after = nexus.bng("bng-1", "homes");
        nexus.bng("bng-1").sendTable(ANN, session("gone", "homes", "10.0.0.3"));
        nexus.pass(10);
        after.sendTable(ANN);
        nexus.pass(60, after);
        assertThat(nexus.alert("BNG_DUPLICATE_ID")).contains("in pool homes", "--waive");

        nexus.post("pools/homes/repair", "{'action':'waive','gateway_id':'bng-1'}");

        assertThat(nexus.alertKinds()).isEmpty();
    }

    @Test
    void poolThatLeavesTheScope_raisesAnAlertAlthoughTheBngCalls() {
        nexus.post("groups", "{'id':'town','pools':['homes','flats']}");
        Caller bng = nexus.bng("bng-1", "town");
        bng.sendTable(BOB);
        nexus.http.send("PUT", "/api/v1/groups/town", "{\"pools\":[\"homes\"]}");
        nexus.pass(80, bng);
        assertThat(nexus.alertKinds()).containsExactly("BNG_SESSIONS_UNPROTECTED");
        assertThat(nexus.alert("BNG_SESSIONS_UNPROTECTED")).contains("no longer reach pool flats", "keeps 1 lease");

        nexus.http.send("PUT", "/api/v1/groups/town", "{\"pools\":[\"homes\",\"flats\"]}");
        bng.call();
        assertThat(nexus.alertKinds()).isEmpty();
    }

    @Test
    void poolThatLeftTheScope_isReleasedWithoutTheOtherPoolsOfTheBng() {
        nexus.post("groups", "{'id':'town','pools':['homes','flats']}");
        Caller bng = nexus.bng("bng-1", "town");
        bng.sendTable(ANN, BOB);
        nexus.http.send("PUT", "/api/v1/groups/town", "{\"pools\":[\"homes\"]}");
        nexus.pass(80, bng);
        assertThat(nexus.alert("BNG_SESSIONS_UNPROTECTED")).contains("\"nexus release --bng=bng-1 --pool=flats\"");

        nexus.post("gateways/bng-1/release", "{'pool_id':'flats'}");

        assertThat(nexus.alertKinds()).isEmpty();
        assertThat(nexus.get("allocations")).contains("10.0.0.2").doesNotContain("10.1.0.2");
    }

    @Test
    void overdueTable_raisesAnAlert_andALearningPoolOffersAWaiver() {
        Caller bng = nexus.bng("bng-1");
        bng.sendTable(ANN);
        nexus.post("pools/homes/repair", "{'action':'learn'}");
        nexus.pass(110, bng);
        assertThat(nexus.alertKinds()).containsExactly("POOL_LEARNING");
        assertThat(nexus.alert("POOL_LEARNING")).doesNotContain("--waive");

        nexus.pass(30, bng);
        assertThat(nexus.alert("BNG_TABLE_OVERDUE")).contains("Refused a page");
        assertThat(nexus.alert("POOL_LEARNING"))
                .contains("nexus pool resume homes --waive=bng-1 --accept-risk")
                .doesNotContain("by itself");
        bng.sendTable(ANN);
        assertThat(nexus.alertKinds()).doesNotContain("BNG_TABLE_OVERDUE");
    }

    @Test
    void refusedPage_isLoggedOnceAMinute() {
        Caller bng = nexus.bng("bng-1");
        Runnable sendInvalid = () -> assertThatThrownBy(() -> bng.sendTable(session("ann", "homes", "")))
                .hasMessageContaining("address");
        List<ILoggingEvent> lines = logOf(RefusedPageLog.class, () -> {
            Stream.of(1, 2, 3).forEach(attempt -> sendInvalid.run());
            nexus.pass(60);
            sendInvalid.run();
        });
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0).getKeyValuePairs().toString()).contains("bng-1", "INVALID_FIELD", "sessions[0]");
    }

    @Test
    void tableThatLacksMostSessions_isLoggedOnce_andExplained() {
        Caller bng = nexus.bng("bng-1");
        bng.sendTable(sessions(4));
        nexus.alertKinds();
        List<ILoggingEvent> lines = logOf(BngMonitor.class, () -> {
            bng.sendTable();
            nexus.alertKinds();
            nexus.alertKinds();
        });
        assertThat(lines).singleElement().asString().contains("lacks most of the BNG's sessions");
        assertThat(nexus.get("explain?ip=10.0.0.2"))
                .contains("a second one has to confirm", "nexus release --bng=bng-1 --pool=homes --if-silent");
    }

    @Test
    void addressThatAwaitsAStandby_namesIt_andNoAdviceEndsTheWait() {
        Caller failed = nexus.bng("bng-1");
        Caller standby = nexus.bng("bng-2");
        failed.sendTable(sessions(5));
        standby.call();
        failed.sendTable();
        failed.sendTable();

        assertThat(nexus.get("explain?ip=10.0.0.2"))
                .contains("awaits the session table of bng-2")
                .doesNotContain("release-suspects");
        assertThat(nexus.getAsTenant("homes", "explain?ip=10.0.0.2"))
                .contains("awaits the session table of another BNG")
                .doesNotContain("bng-2");
        assertThat(nexus.http.allocate("bob", "homes").body())
                .contains("POOL_EXHAUSTED", "5 addresses are withheld for BNG bng-1")
                .doesNotContain("release-suspects");

        standby.sendTable();
        assertThat(nexus.get("explain?ip=10.0.0.2")).doesNotContain("standby");
    }

    @Test
    void gainedAddresses_areExplained_andRaiseAnAlertAfterAMinute() {
        Caller bng = nexus.bng("bng-1");
        bng.sendTable(Stream.concat(Stream.of(sessions(5)), Stream.of(session("cat", "homes", "10.0.0.9")))
                .toArray(Allocation[]::new));
        nexus.http.send("PATCH", "/api/v1/pools/homes", "{\"cidr\":\"10.0.0.0/28\"}");
        assertThat(nexus.get("pools/homes")).contains("8 new addresses wait for the session table of BNG bng-1");
        assertThat(nexus.get("explain?ip=10.0.0.10")).contains("session table of BNG bng-1", "--waive=bng-1");
        assertThat(nexus.getAsTenant("homes", "pools/homes") + nexus.getAsTenant("homes", "explain?ip=10.0.0.10"))
                .contains("a BNG with another scope")
                .doesNotContain("bng-1");
        assertThat(nexus.alertKinds()).doesNotContain("POOL_AWAITS_TABLE");

        nexus.pass(70);
        assertThat(nexus.alert("POOL_AWAITS_TABLE")).contains("CRITICAL", "--waive=bng-1");
        nexus.post("pools/homes/repair", "{'action':'waive','gateway_id':'bng-1'}");
        assertThat(nexus.alertKinds()).doesNotContain("POOL_AWAITS_TABLE");
    }

    @Test
    void nearlyFullPool_namesItsWaitingAddressesBeforeItAdvisesGrowth() {
        nexus.http.pool("busy", "10.2.0.0/29", "\"thresholds\":[20]");
        Stream.of("a", "b", "c", "d").forEach(subscriber -> nexus.http.allocate(subscriber, "busy"));
        nexus.bng("bng-1").sendTable(session("cat", "busy", "10.2.0.9"));
        nexus.http.send("PATCH", "/api/v1/pools/busy", "{\"cidr\":\"10.2.0.0/28\"}");
        assertThat(nexus.alert("POOL_NEARLY_FULL")).containsSubsequence("withheld for BNG bng-1", "Grow the pool");
    }

    @Test
    void addressesThatADeadBngKeepsWithoutALease_areCountedUntilItsRelease() {
        nexus.http.cluster.router.featureLevel(
                FeatureLevel.LEVEL_5); // level 6 withholds the released addresses for a while
        nexus.bng("bng-1").sendTable(sessions(5));
        for (Allocation session : sessions(5)) {
            String body = "{'subscriber_id':'%s','pool_id':'homes','gateway_id':'bng-2'}"
                    .formatted(session.getSubscriberId())
                    .replace('\'', '"');
            nexus.post("allocations", body);
            assertThat(nexus.get("explain?ip=" + session.getIp()))
                    .contains("an earlier session at bng-1", "bng-1 last called for this pool at");
            nexus.http.post("/renew", body);
            nexus.http.post("/release", body);
        }
        nexus.pass(70);

        assertThat(nexus.alert("BNG_SILENT")).contains("keeps 5 addresses without a lease");
        assertThat(nexus.alert("POOL_FULL"))
                .containsSubsequence("bng-1 is silent, and keeps 5 addresses without a lease", "Grow the pool")
                .contains("nexus release --bng=bng-1 --pool=homes --if-silent");
        assertThat(nexus.get("bngs")).contains("\"kept\":5");
        assertThat(nexus.get("pools/homes")).contains("\"kept\":[{\"bng\":\"bng-1\",\"addresses\":5}]");
        assertThat(nexus.getAsTenant("homes", "pools/homes"))
                .contains("\"addresses\":5")
                .doesNotContain("bng-1");
        assertThat(nexus.get("explain?ip=10.0.0.2")).contains("SUSPECT", "--bng=bng-1 --pool=homes");
        assertThat(nexus.post("gateways/bng-1/release", "{}")).contains("\"released\":0", "\"kept_released\":5");
        assertThat(nexus.http.allocate("new", "homes").body()).contains("\"ip\"");
    }

    @Test
    void learningPool_offersAWaiverOfABngThatHasNotCalledForAMinute() {
        nexus.bng("bng-1").sendTable(ANN);
        nexus.post("pools/homes/repair", "{'action':'learn'}");
        nexus.pass(50);
        assertThat(nexus.alert("POOL_LEARNING")).doesNotContain("--waive");

        nexus.pass(20);
        assertThat(nexus.alert("POOL_LEARNING"))
                .contains("nexus pool resume homes --waive=bng-1 --accept-risk", "in use at that BNG")
                .doesNotContain("by itself", "until about");
    }

    @Test
    void fullPoolOutsideTheScope_namesTheBngThatKeepsItsAddresses() {
        nexus.post("groups", "{'id':'town','pools':['homes','flats']}");
        Caller bng = nexus.bng("bng-1", "town");
        bng.sendTable(sessions(5));
        nexus.http.send("PUT", "/api/v1/groups/town", "{\"pools\":[\"flats\"]}");
        for (Allocation session : sessions(5)) {
            nexus.http.delete("/api/v1/allocations/" + session.getSubscriberId() + "?pool_id=homes");
        }
        nexus.pass(80, bng);

        assertThat(nexus.alert("POOL_FULL"))
                .contains("only withheld addresses left", "bng-1 keeps 5 addresses", "which its calls do not reach")
                .contains("nexus release --bng=bng-1 --pool=homes")
                .doesNotContain("reserved", "have answered", "--if-silent");
        assertThat(nexus.get("explain?ip=10.0.0.2")).contains("; withheld until the BNG");
    }

    @Test
    void ordinaryLease_isExplainedWithoutARelease_untilItsBngIsSilent() {
        nexus.bng("bng-1").sendTable(ANN);
        assertThat(nexus.get("explain?ip=10.0.0.2"))
                .contains("session at bng-1")
                .doesNotContain("nexus release");

        nexus.pass(70);
        assertThat(nexus.get("explain?ip=10.0.0.2")).contains("--bng=bng-1 --pool=homes --if-silent");
    }

    private static Allocation[] sessions(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> session("user" + i, "homes", "10.0.0." + (2 + i)))
                .toArray(Allocation[]::new);
    }

    private static List<ILoggingEvent> logOf(Class<?> source, Runnable action) {
        Logger logger = (Logger) LoggerFactory.getLogger(source);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            action.run();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
        return log.list;
    }
}
