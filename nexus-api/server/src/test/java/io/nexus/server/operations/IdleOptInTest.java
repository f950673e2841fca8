package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.service.sync.ListingService;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the two steps by which a table counts in all pools in which its BNG has nothing. */
final class IdleOptInTest {
    private final SyncOperator nexus = new SyncOperator();
    private final HttpFixture http = nexus.http;
    private final ListingService listings =
            new ListingService(http.cluster.router, http.cluster.sync, http.cluster.bngs);

    @BeforeEach
    void createPools() {
        IntStream.range(0, 12).forEach(i -> http.pool("p" + i, "10." + i + ".0.0/29", "\"ttl\":3600"));
    }

    @AfterEach
    void close() {
        nexus.close();
    }

    @Test
    void survey_namesOnlyThePoolsWithASessionOrASuspectAddressOfTheBng() {
        line("ann", 1, "p1").up();
        RadiusLine bob = line("bob", 2, "p2").up();
        line("joe", 3, "p3")
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .up();
        assertThat(survey().getUsedPoolIdsList()).containsExactlyInAnyOrder("p1", "p2");

        nexus.pass(60);
        RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1");
        nexus.pass(2);
        assertThat(nexus.get("explain?ip=" + bob.ip())).contains("SUSPECT");
        assertThat(survey().getUsedPoolIdsList()).containsExactlyInAnyOrder("p1", "p2");
        assertThat(survey().getOptedIn()).isFalse();
    }

    @Test
    void tableOfAnIdleBng_isStoredOnceForEachSegment() {
        sendIdleTable();
        sendIdleTable();

        assertThat(survey().getOptedIn()).isTrue();
        assertThat(rowCount(RowKeys.OPT_IN)).isZero();
        assertThat(rowCount(RowKeys.IDLE_OPT_INS)).isBetween(1, LocalCluster.SEGMENTS);
        assertThat(reuse("p7").at("/bngs/0/name").asText()).isEqualTo("bng-1");
        assertThat(nexus.get("pools")).doesNotContain("bng-1");
    }

    @Test
    void firstLogin_hasThePromiseAtOnce_andItsAddressWaitsForTables() {
        IntStream.range(0, 5).forEach(i -> sendIdleTable());

        RadiusLine ann = line("ann", 1, "p1").up();
        assertThat(reuse("p1").path("promise").asText()).isEqualTo("TABLES");
        ann.stop();
        IntStream.range(0, 5).forEach(i -> sendIdleTable());

        // The pool needs its own steps now, so the step for idle pools must not confirm the Stop.
        assertThat(survey().getUsedPoolIdsList()).containsExactly("p1");
        assertThat(reuse("p1").path("waiting").asInt()).isEqualTo(1);
        assertThat(rowCount(RowKeys.OPT_IN)).isEqualTo(1);
    }

    @Test
    void tableWithoutAKindOfAddress_optsInNoPoolOfThatKind_butKeepsAnEarlierOptIn() {
        sendIdleTable("Delegated-IPv6-Prefix");
        assertThat(survey().getOptedIn()).isFalse();

        sendIdleTable();
        IntStream.range(0, 5).forEach(i -> sendIdleTable("Delegated-IPv6-Prefix"));
        assertThat(reuse("p1").at("/bngs/0/name").asText()).isEqualTo("bng-1");
        assertThat(nexus.alertKinds()).doesNotContain("BNG_TABLE_OVERDUE");
    }

    @Test
    void optOutOfOnePool_leavesTheOthers_whichRaiseTheAlert() {
        sendIdleTable();
        listings.apply(request().setPoolId("p1").setStep("OPT_OUT").build(), LocalCluster.deadline())
                .join();
        nexus.pass(220);

        assertThat(reuse("p1").path("bngs")).isEmpty();
        assertThat(reuse("p2").at("/bngs/0/overdue").asBoolean()).isTrue();
        assertThat(nexus.alertKinds()).contains("BNG_TABLE_OVERDUE");
    }

    private static ListingRequest.Builder request() {
        return ListingRequest.newBuilder().setBng("bng-1");
    }

    private ListingResponse survey() {
        return listings.compare(request().setStep("SURVEY").build(), LocalCluster.deadline())
                .join();
    }

    private void sendIdleTable() {
        sendIdleTable("Framed-IP-Address");
    }

    private void sendIdleTable(String kind) {
        ListingRequest count = request()
                .setStep("COUNT_IDLE")
                .setToken(survey().getToken())
                .setPeriodSeconds(60)
                .addRadiusAttributes(kind)
                .build();
        listings.apply(count, LocalCluster.deadline()).join();
        nexus.pass(60);
    }

    private int rowCount(byte kind) {
        List<byte[]> keys = new ArrayList<>();
        for (int segment = 1; segment <= LocalCluster.SEGMENTS; segment++) {
            http.cluster.store.segment(segment).scan(RowKeys.allOf(kind), (key, value) -> keys.add(key));
        }
        return keys.size();
    }

    private RadiusLine line(String user, int number, String pool) {
        return new RadiusLine(http, user, number).query("pool_id=" + pool);
    }

    private JsonNode reuse(String id) {
        return http.get("/api/v1/pools/" + id).json().path("reuse");
    }
}
