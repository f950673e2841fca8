package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.v1.ListingRequest;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.service.sync.ListingService;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the operator sees of RADIUS BNGs that send a table every minute. Each pool has five addresses. */
final class OptedInBngStatusTest {
    private static final String OVERDUE = "BNG_TABLE_OVERDUE";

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
    void threeMissedTables_raiseOneAlertForAllPools() {
        RadiusLine ann = line("ann", 1).up();
        line("bob", 2).query("pool_id=other").up();
        sendTable("bng-1", "v4");
        sendTable("bng-1", "other");
        ann.stop();
        nexus.pass(200);
        assertThat(nexus.alertKinds()).doesNotContain(OVERDUE);

        nexus.pass(20);
        assertThat(nexus.alert(OVERDUE))
                .contains("Pools other, v4 no longer reuse addresses, and 1 address is waiting", "in use")
                .contains("\"nexus bng opt-out bng-1\"");
        assertThat(http.get("/metrics").body()).containsPattern("nexus_bng_table_overdue\\{[^}]*bng=\"bng-1\"[^}]*} 1");
        assertThat(reuse("v4").at("/bngs/0/overdue").asBoolean()).isTrue();
        assertThat(nexus.getAsTenant("other", "alerts"))
                .contains("BNG bng-1 has missed")
                .doesNotContain("v4");
        assertThat(nexus.getAsTenant("v4", "alerts")) // the BNG has no session in this pool
                .contains("A BNG of pool v4 has missed")
                .doesNotContain("bng-1");

        sendTable("bng-1", "other");
        assertThat(nexus.alert(OVERDUE)).contains("nexus bng opt-out bng-1 --pool=v4");
        sendTable("bng-1", "v4");
        assertThat(nexus.alertKinds()).doesNotContain(OVERDUE);
        assertThat(http.get("/metrics").body()).doesNotContainPattern("nexus_bng_table_overdue\\{.*} 1");
    }

    @Test
    void bngThatHasNotUsedThePool_isHiddenFromALimitedCaller() {
        sendTable("bng-1", "v4");
        nexus.pass(220);

        assertThat(nexus.alert(OVERDUE)).contains("has not used the pools");
        assertThat(reuse("v4").path("promise").asText()).isEqualTo("ACCOUNTING");
        assertThat(nexus.getAsTenant("v4", "alerts") + nexus.getAsTenant("v4", "pools/v4"))
                .doesNotContain(OVERDUE, "bng-1", "period_seconds");
    }

    @Test
    void poolWhoseAddressesWait_isFull_andNamesTheSlowestBng() {
        List<RadiusLine> lines =
                IntStream.range(0, 4).mapToObj(i -> line("user" + i, i).up()).toList();
        atSecondBng(line("bob", 9)).up();
        sendTable("bng-1", "v4");
        sendTable("bng-2", "v4");
        sendTable("bng-1", "v4");
        lines.forEach(RadiusLine::stop);

        assertThat(line("new", 10).access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(nexus.alert("POOL_FULL"))
                .contains(
                        "4 addresses are withheld for BNG bng-2 until two session tables show",
                        "nexus bng opt-out bng-2 --pool=v4");
        assertThat(reuse("v4").path("waiting").asInt()).isEqualTo(4);
        String explain = "explain?ip=" + lines.get(0).ip();
        assertThat(nexus.get(explain)).contains("HELD", "tables of BNG bng-2", "nobody but user0 may get it");
        assertThat(nexus.getAsTenant("v4", explain) + nexus.getAsTenant("v4", "pools/v4"))
                .contains("two session tables show")
                .doesNotContain("bng-");
    }

    @Test
    void suspectAddressesThatWait_countOnlyOnce() {
        IntStream.range(0, 3).forEach(i -> line("user" + i, i).up());
        sendTable("bng-1", "v4");
        nexus.pass(60);
        RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1");
        nexus.pass(2);

        assertThat(reuse("v4").path("waiting").asInt()).isEqualTo(3);
        assertThat(nexus.alertKinds()).doesNotContain("POOL_FULL");
    }

    @Test
    void waitingAddressWithoutAHold_isNotExplainedAsFree() {
        http.pool("bare", "10.2.0.0/29", "\"ttl\":3600", "\"hold_seconds\":0");
        RadiusLine ann = line("ann", 1).query("pool_id=bare").up();
        sendTable("bng-1", "bare");
        ann.stop();
        nexus.pass(120);
        String explain = "explain?ip=" + ann.ip();
        assertThat(nexus.get(explain)).contains("QUARANTINED", "tables of BNG bng-1", "nobody but ann may get it");

        sendTable("bng-1", "bare");
        sendTable("bng-1", "bare");
        assertThat(nexus.get(explain)).contains("FREE", "has no allocation").doesNotContain("tables");
    }

    @Test
    void promise_needsTwoTablesOfEveryBng() {
        assertThat(reuse("v4").isMissingNode()).isTrue();
        line("ann", 1).up();
        assertThat(reuse("v4").toString()).contains("ACCOUNTING", "sessions of BNG bng-1 (192.0.2.1)");

        sendTable("192.0.2.1", "v4");
        assertThat(reuse("v4").toString())
                .contains("PARTIAL", "two tables of BNG 192.0.2.1")
                .doesNotContain("sessions of");
        nexus.pass(120);
        sendTable("192.0.2.1", "v4");
        assertThat(reuse("v4").toString()).contains("PARTIAL"); // the first table came too soon after the opt-in
        sendTable("192.0.2.1", "v4");
        assertThat(reuse("v4").toString()).contains("\"TABLES\"", "\"obstacles\":[]", "\"period_seconds\":60");

        line("bob", 2).with("NAS-Identifier", "twin").up(); // has the same NAS address
        assertThat(reuse("v4").toString()).contains("PARTIAL", "sessions of BNG twin (192.0.2.1)");
        assertThat(nexus.getAsTenant("v4", "pools/v4"))
                .contains("sessions of 1 BNG")
                .doesNotContain("twin", "192.0.2.1");
    }

    @Test
    void bngThatReportsWithoutItsName_isStillOptedIn() {
        RadiusLine ann = line("ann", 1).up();
        sendTable("bng-1", "v4");
        nexus.pass(120);
        sendTable("bng-1", "v4");
        sendTable("bng-1", "v4");
        ann.report("Interim-Update", "NAS-Identifier", "");

        assertThat(reuse("v4").path("promise").asText()).isEqualTo("TABLES");
    }

    @Test
    void sharedPool_hasOnlyAPartialPromise() {
        http.pool("shared", "10.2.0.0/28", "\"ttl\":3600", "\"shared_range\":\"10.2.0.8/29\"");
        line("ann", 1).query("pool_id=shared").up();
        sendTable("bng-1", "shared");
        sendTable("bng-1", "shared");

        assertThat(reuse("shared").toString()).contains("PARTIAL", "Another allocator");
    }

    @Test
    void learningPool_predictsItsEnd_andCountsMissedTablesFromTheLoss() {
        RadiusLine ann = line("ann", 1).up();
        sendTable("bng-1", "v4", ann);
        sendTable("bng-1", "v4", ann);
        nexus.pass(238);
        nexus.post("pools/v4/repair", "{'action':'learn'}");
        assertThat(nexus.alertKinds()).contains("POOL_LEARNING").doesNotContain(OVERDUE);
        assertThat(reuse("v4").toString()).contains("PARTIAL", "may have lost writes");

        nexus.pass(59);
        sendTable("bng-1", "v4", ann); // too early to count
        JsonNode learning = pool("v4").path("learning");
        assertThat(learning.path("summary").asText()).contains("needs two session tables of BNG bng-1");
        assertThat(nexus.getAsTenant("v4", "pools/v4"))
                .contains("each opted-in BNG")
                .doesNotContain("bng-1");
        for (int tables = 0; tables < 5 && pool("v4").path("state").asText().equals("LEARNING"); tables++) {
            assertThat(pool("v4").at("/learning/expected_end")).isEqualTo(learning.path("expected_end"));
            nexus.pass(58);
            sendTable("bng-1", "v4", ann);
        }
        assertThat(reuse("v4").path("promise").asText()).isEqualTo("TABLES");
        assertThat(Instant.parse(learning.path("expected_end").asText()).getEpochSecond())
                .isEqualTo(reuse("v4").at("/bngs/0/last_table_ms").asLong() / 1_000);
    }

    private RadiusLine line(String user, int number) {
        return new RadiusLine(http, user, number);
    }

    private static RadiusLine atSecondBng(RadiusLine line) {
        return line.with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2");
    }

    private JsonNode pool(String id) {
        return http.get("/api/v1/pools/" + id).json();
    }

    private JsonNode reuse(String id) {
        return pool(id).path("reuse");
    }

    /** Takes two seconds. It ends no lease that the table lacks. */
    private void sendTable(String bng, String pool, RadiusLine... listed) {
        nexus.pass(1);
        ListingRequest.Builder request = ListingRequest.newBuilder().setBng(bng).setPoolId(pool);
        request.setToken(listings.compare(request.build(), LocalCluster.deadline())
                        .join()
                        .getToken())
                .setPeriodSeconds(60);
        ListingRequest.Builder protect = request.clone().setStep("PROTECT");
        List.of(listed).forEach(line -> protect.addEntriesBuilder().setIp(line.ip()));
        for (ListingRequest.Builder step :
                List.of(protect, request.clone().setStep("STOP_AWAITING"), request.setStep("COUNT_TABLE"))) {
            listings.apply(step.build(), LocalCluster.deadline()).join();
        }
        nexus.pass(1);
    }
}
