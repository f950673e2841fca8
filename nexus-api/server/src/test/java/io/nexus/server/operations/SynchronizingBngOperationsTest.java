package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePage;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the operator sees of BNGs that call SyncGateway, as time passes. */
final class SynchronizingBngOperationsTest {
    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void optIn() {
        http.pool("homes", "10.0.0.0/26", "\"ttl\":120");
        call("bng-1", "a");
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void bngWithoutLeases_isListedWhileItCalls_butNotForAnotherTenant() {
        assertThat(sync().get("last_call_ms").asLong()).isPositive();
        assertThat(sync().get("last_table_ms").asLong()).isZero();
        assertThat(alertKinds()).isEmpty();
        String key = http.cluster.access.key(
                "tenant", Role.READER, new Limits(List.of("homes"), List.of(), List.of(), Grants.NONE, ""));
        assertThat(http.get("/api/v1/bngs", "Authorization", "Bearer " + key).text("total"))
                .isEqualTo("0");

        pass(70);
        assertThat(get("bngs")).doesNotContain("bng-1");
    }

    @Test
    void table_showsItsDifferences_andRaisesItsConflicts() {
        allocate("ann", "bng-1");
        allocate("bob", "bng-2");
        pass(5);
        sendTable("bng-1", session("cat", "10.0.0.3"), session("dan", "10.0.0.8"), session("eve", "10.0.0.9"));

        assertThat(sync().get("last_table_ms").asLong()).isPositive();
        assertThat(sync().toString()).contains("\"added\":2,\"removed\":1,\"conflicts\":1");
        assertThat(alertKinds()).containsExactly("ADDRESS_CONFLICT");
        assertThat(get("alerts")).contains("bob at bng-2", "cat at bng-1");
        assertThat(get("events")).contains("Two sessions use 10.0.0.3");
        assertThat(http.cluster
                        .meters
                        .counter(MetricNames.ADDRESS_CONFLICTS, "pool", "homes")
                        .getCount())
                .isOne();
    }

    @Test
    void silence_raisesAnAlertUntilTheBngIsReleased() {
        sendTable("bng-1");
        allocate("ann", "bng-1");
        for (int i = 0; i < 20; i++) {
            pass(10);
            assertThat(alertKinds()).isEmpty();
            if (call("bng-1", "a").getTableWanted()) {
                sendTable("bng-1", session("ann", "10.0.0.2"));
            }
        }
        pass(70);
        assertThat(alertKinds()).containsExactly("BNG_SILENT");
        assertThat(get("alerts"))
                .contains("keeps 1 lease", "connection to the API")
                .doesNotContain("expire");

        post("gateways/bng-1/release", "{}");
        assertThat(alertKinds()).isEmpty();
    }

    @Test
    void twoProcesses_raiseAnAlert_butARestartDoesNot() {
        call("bng-1", "b");
        assertThat(alertKinds()).isEmpty();
        List.of("a", "b", "a", "b").forEach(process -> call("bng-1", process));
        assertThat(alertKinds()).containsExactly("BNG_DUPLICATE_ID");
        pass(31);
        assertThat(alertKinds()).isEmpty();
    }

    @Test
    void requestedTable_isWantedAtTheNextCall() {
        sendTable("bng-1");
        pass(1);
        assertThat(call("bng-1", "a").getTableWanted()).isFalse();
        assertThat(http.cluster
                        .sync
                        .requestTable("bng-1", LocalCluster.deadline())
                        .join())
                .isTrue();
        assertThat(call("bng-1", "a").getTableWanted()).isTrue();
    }

    @Test
    void learningPool_namesTheAwaitedBngs_andResumesAfterTwoTablesAndAWaiver() {
        call("bng-2", "a");
        allocate("ann", "bng-1");
        allocate("bob", "bng-2");
        post("pools/homes/repair", "{'action':'learn'}");
        pass(1);
        call("bng-1", "a");
        assertThat(get("pools/homes"))
                .contains("the calls of bng-2 do not reach this pool")
                .contains("bng-1 has yet to send its table", "\"awaits_table\":true");

        for (int i = 0; i < 2; i++) {
            pass(1);
            sendTable("bng-1", session("ann", "10.0.0.2"));
        }
        pass(40);
        assertThat(alertKinds()).contains("POOL_LEARNING");
        assertThat(post("pools/homes/repair", "{'action':'waive'}")).contains("needs a BNG");
        assertThat(post("pools/homes/repair", "{'action':'waive','gateway_id':'bng-2','request_id':'r'}"))
                .contains("\"changed\":true");
        assertThat(get("pools/homes")).contains("The pool serves");
    }

    @Test
    void leaseAndItsReservedAddress_haveNoDeadline() {
        allocate("ann", "bng-1");
        pass(300);
        assertThat(get("allocations/ann"))
                .contains("\"session\"", "last_renewed")
                .doesNotContain("expires_at");
        assertThat(get("search?q=ann")).contains("\"expires_at_ms\":0", "\"bng_synchronizes\":true");
        assertThat(get("explain?ip=10.0.0.2")).contains("without a deadline", "\"until_ms\":0");

        http.delete("/api/v1/allocations/ann?pool_id=homes");
        assertThat(get("explain?ip=10.0.0.2")).contains("\"reserved_until_ms\":-1", "\"until_ms\":0", "next call");
        assertThat(get("history/10.0.0.2?at=" + Instant.ofEpochMilli(http.cluster.clockMillis.get() - 2_000)))
                .contains("ann")
                .doesNotContain("9999-", "2534023");
    }

    @Test
    void retryOfARenewingBng_keepsItsDeadlineAfterAMoveToOneThatSynchronizes() {
        String request = "{'subscriber_id':'ann','pool_id':'homes','gateway_id':'old','request_id':'r'}";
        post("allocations", request);
        allocate("ann", "bng-1");

        assertThat(post("allocations", request)).contains("\"old\"", "\"ttl\":120");
    }

    private static Allocation session(String subscriber, String ip) {
        return Allocation.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId("homes")
                .setIp(ip)
                .setGeneration(1)
                .build();
    }

    private SyncGatewayResponse call(String bng, String process) {
        return send(request(bng, process));
    }

    private void sendTable(String bng, Allocation... sessions) {
        send(request(bng, "a")
                .setTable(TablePage.newBuilder()
                        .setToken(call(bng, "a").getTableToken())
                        .setLast(true)
                        .addAllSessions(List.of(sessions))));
    }

    private static SyncGatewayRequest.Builder request(String bng, String process) {
        return SyncGatewayRequest.newBuilder().setGatewayId(bng).setProcessId(process);
    }

    private SyncGatewayResponse send(SyncGatewayRequest.Builder request) {
        return http.cluster.sync.sync(request.build(), LocalCluster.deadline()).join();
    }

    private void allocate(String subscriber, String bng) {
        assertThat(post(
                        "allocations",
                        "{'subscriber_id':'%s','pool_id':'homes','gateway_id':'%s'}".formatted(subscriber, bng)))
                .contains("\"ip\"");
    }

    /** Advances with a leader's ticks, because a segment takes a long pause for an outage. */
    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            http.cluster.passSeconds(1);
            for (int segment = 1; segment <= LocalCluster.SEGMENTS; segment++) {
                http.cluster
                        .router
                        .submit(segment, 0, new Command.Tick(), LocalCluster.deadlineNanos())
                        .join();
            }
        }
    }

    private JsonNode sync() {
        return http.get("/api/v1/bngs?name_or_address=bng-1").json().findValue("sync");
    }

    private List<String> alertKinds() {
        http.cluster.bngMonitor.check();
        return http.get("/api/v1/alerts").json().findValuesAsText("kind");
    }

    private String get(String path) {
        return http.get("/api/v1/" + path).body();
    }

    private String post(String path, String json) {
        return http.post("/api/v1/" + path, json.replace('\'', '"')).body();
    }
}
