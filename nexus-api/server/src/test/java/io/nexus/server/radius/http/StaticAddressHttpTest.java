package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.error.Problem;
import io.nexus.server.local.HttpFixture;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Static addresses follow the AAA server's replies. The pool has 10.0.0.2 to 10.0.0.6. */
final class StaticAddressHttpTest {
    private static final String ADDRESS = "10.0.0.5";
    private static final String RESERVATIONS = "/api/v1/pools/v4/reservations";

    private final HttpFixture http = new HttpFixture();
    private int lines;

    @BeforeEach
    void createPool() {
        http.pool("v4", "10.0.0.0/29", "\"ttl\":180");
    }

    @AfterEach
    void close() {
        http.close();
    }

    @ParameterizedTest
    @CsvSource({"1,false", "2,true"})
    void randomBillingChanges_admitEveryCustomer_andShareNoAddress(long seed, boolean usesUdp) {
        if (usesUdp) {
            http.radiusTransport = new UdpTransport(http)::post;
        }
        simulateBilling(seed);
    }

    /** Each step stops a customer's session, or logs the customer in with one of two addresses or none. */
    private void simulateBilling(long seed) {
        Random random = new Random(seed);
        List<String> all = fill();
        Map<String, String> holders = new HashMap<>();
        Map<String, RadiusLine> online = new HashMap<>();
        for (int step = 0; step < 24; step++) {
            http.cluster.passSeconds(1);
            String user = "user" + random.nextInt(3);
            String address = List.of(ADDRESS, "10.0.0.6", "").get(random.nextInt(3));
            RadiusLine running = online.remove(user);
            if (running != null) {
                running.report("Stop");
            } else {
                holders.entrySet()
                        .removeIf(entry ->
                                entry.getValue().equals(user) && !entry.getKey().equals(address));
                RadiusLine line = line(user, address);
                boolean isFree = address.isEmpty()
                        || online.keySet().stream()
                                .noneMatch(other ->
                                        online.get(other).ip().equals(address) || other.equals(holders.get(address)));
                assertThat(line.access().status() == 200).as("step %d", step).isEqualTo(isFree);
                if (isFree) {
                    online.put(user, line.report("Start"));
                    if (!address.isEmpty()) {
                        holders.put(address, user);
                    }
                }
            }
            if (step % 3 == 2) {
                List<String> free = new ArrayList<>(all);
                free.removeAll(holders.keySet());
                online.values().forEach(line -> free.remove(line.ip()));
                assertThat(fill())
                        .as("addresses of newcomers at step %d", step)
                        .containsExactlyInAnyOrderElementsOf(free);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"file,jane@isp.example", "file_allocation,Jane", "file,joe", "file_allocation,joe"})
    void importedAddress_moves_butNotFromARunningSession(String origin, String successor) {
        importAddress(origin);
        RadiusLine jane = line("jane", ADDRESS).up();
        assertThat(line(successor, ADDRESS).access().body()).contains("ADDRESS_TAKEN");
        jane.report("Stop");

        line(successor, ADDRESS).up().report("Stop");

        assertThat(http.get(RESERVATIONS).body()).contains(successor);
        assertThat(http.get("/api/v1/events?kind=STATIC_ADDRESS_MOVED").body()).contains(ADDRESS);
        assertThat(fill()).doesNotContain(ADDRESS);
    }

    @Test
    void sessionKnownOnlyFromReports_redialsUnderAVariant() {
        importAddress("file_allocation");
        RadiusLine jane = line("jane@isp.example", ADDRESS).report("Interim-Update");

        jane.with("Acct-Session-Id", "again").up();

        assertThat(RadiusLine.holder(http, ADDRESS)).isEqualTo("jane@isp.example");
        assertThat(line("jane", ADDRESS).access().body()).contains("ADDRESS_TAKEN");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10.0.1.5"})
    void replyWithAnotherAddressOrNone_endsIt_afterItsSession(String next) {
        http.pool("other", "10.0.1.0/29");
        importAddress("file_allocation");
        RadiusLine jane = line("jane", ADDRESS).up();

        jane.query("pool_id=other").login("reply:Framed-IP-Address", next, "Acct-Session-Id", "again");

        assertThat(fill()).doesNotContain(ADDRESS);
        jane.report("Stop", "Framed-IP-Address", ADDRESS);
        assertThat(fill()).contains(ADDRESS);
    }

    @Test
    void allocationAndReservationOfTheApi_neverMove() {
        line("jane", ADDRESS).up().report("Stop");
        allocatePermanently();
        http.post(RESERVATIONS, "{\"ip\":\"10.0.0.6\",\"subscriber_id\":\"ann\"}");

        assertThat(line("Jane", ADDRESS).access().body()).contains("ADDRESS_TAKEN");
        assertThat(line("Ann", "10.0.0.6").access().body()).contains("ADDRESS_RESERVED");
        assertThat(line("jane", "").up().ip()).isEqualTo(ADDRESS);
        assertThat(line("ann", "").up().ip()).isEqualTo("10.0.0.6");
    }

    @Test
    void laggingReplica_catchesUpAndMovesTheAddress() {
        http.cluster.lookups.forgetLastDemand(); // the creation of the pool has used a read barrier
        line("jane", ADDRESS).up().report("Stop");
        assertThat(http.cluster.lookups.lastDemand().linearizable()).isFalse();
        http.cluster.directory.hideStaticHoldersWhile(
                () -> !http.cluster.lookups.lastDemand().linearizable());

        assertThat(line("joe", ADDRESS).access().status()).isEqualTo(200);
        assertThat(http.get(RESERVATIONS).body()).contains("joe");
    }

    @Test
    void replicaThatCannotCatchUp_keepsTheRefusal() {
        line("jane", ADDRESS).up().report("Stop");
        http.cluster.directory.hideStaticHoldersWhile(() -> true);
        http.cluster
                .lookups
                .holdBarriers()
                .completeExceptionally(
                        Problem.of(Reason.STALE_READ, "The replica is behind.").exception());

        assertThat(line("joe", ADDRESS).access().body()).contains("ADDRESS_RESERVED");
    }

    @Test
    void anotherIspOfThePool_cannotTakeIt() {
        for (String isp : List.of("a", "b")) {
            http.send("PUT", "/api/v1/isps/" + isp, "{\"realm\":\"" + isp + ".example\",\"pools\":[\"v4\"]}");
        }
        line("jane@a.example", ADDRESS).up().report("Stop");

        assertThat(line("jane@b.example", ADDRESS).access().body()).contains("ADDRESS_RESERVED");
        assertThat(line("joe@a.example", ADDRESS).access().status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?pool_id=v4"})
    void release_endsItWithoutALease(String query) {
        line("jane", ADDRESS).up().report("Stop");

        assertThat(http.delete("/api/v1/allocations/jane" + query).status()).isBetween(200, 204);
        assertThat(fill()).contains(ADDRESS);
    }

    @Test
    void onlyAnAddressFromAReply_lapses_90DaysAfterItsLastUse() {
        importAddress("file");
        RadiusLine joe = line("joe", "10.0.0.6").up();
        passDays(3);
        joe.report("Stop");

        passDays(89);
        assertThat(http.get(RESERVATIONS).body()).contains("joe");
        passDays(2);
        assertThat(http.get(RESERVATIONS).body()).contains("jane").doesNotContain("joe");
    }

    @Test
    void aaaServerWithItsOwnPool_leavesHalfOfThePool() {
        List<String> all = fill();
        all.forEach(address -> line("user-" + address, address).up().report("Stop"));

        assertThat(fill()).hasSize(all.size() / 2);
    }

    @Test
    void mostlyStaticPool_keepsEveryAddress_untilItsGroupIsFull() {
        http.pool("other", "10.0.1.0/30");
        http.post("/api/v1/groups", "{\"id\":\"all\",\"pools\":[\"v4\",\"other\"]}");
        for (int host = 5; host >= 2; host--) {
            http.cluster.passSeconds(1);
            line("user" + host, "10.0.0." + host).query("pool_id=all").up().report("Stop");
        }
        http.cluster.router.reload();

        for (String expected : List.of("10.0.0.6", "10.0.1.2", "10.0.0.2")) {
            assertThat(line("new" + lines, "").query("pool_id=all").up().ip()).isEqualTo(expected);
        }
        assertThat(fill()).isEmpty();
        assertThat(line("user2", "10.0.0.2").access().body()).contains("ADDRESS_TAKEN");
        assertThat(line("joe", ADDRESS).query("pool_id=all").access().status()).isEqualTo(200);
    }

    @Test
    void leaseOfTheApi_neitherTakesAVariantsAddress_norMovesToAVariant() {
        importAddress("file");
        String ip = "\"ip\":\"" + ADDRESS + "\"";
        assertThat(http.allocate("Jane", "v4", ip).body()).contains("ADDRESS_RESERVED");
        http.allocate("jane", "v4", ip);

        assertThat(line("Jane", ADDRESS).access().body()).contains("ADDRESS_TAKEN");
        assertThat(RadiusLine.holder(http, ADDRESS)).isEqualTo("jane");
    }

    @Test
    void sameNameInTwoRealms_isTwoCustomers() {
        line("jane@a.example", ADDRESS).up();
        line("jane@b.example", "").up();

        for (String name : List.of("jane", "jane@b.example")) {
            assertThat(line(name, ADDRESS).access().body()).contains("ADDRESS_TAKEN");
        }
        assertThat(http.get(RESERVATIONS).body()).contains("jane@a.example");
    }

    private void passDays(int days) {
        for (int day = 0; day < days; day++) {
            http.cluster.passSeconds(86_400);
            http.allocate("clock", "v4", "\"ip\":\"10.0.0.2\"");
            http.cluster.router.expire();
        }
    }

    private void importAddress(String origin) {
        String body = "{\"ip\":\"%s\",\"subscriber_id\":\"jane\",\"static_origin\":\"%s\"}".formatted(ADDRESS, origin);
        assertThat(http.post(RESERVATIONS, body).status()).isEqualTo(201);
        if (origin.equals("file_allocation")) {
            allocatePermanently();
        }
    }

    private void allocatePermanently() {
        assertThat(http.allocate("jane", "v4", "\"ip\":\"" + ADDRESS + "\"", "\"alloc_type\":\"permanent\"")
                        .body())
                .contains(ADDRESS, "permanent");
    }

    private RadiusLine line(String user, String address) {
        return new RadiusLine(http, user, ++lines)
                .with("reply:Framed-IP-Address", address, "Framed-IP-Address", address);
    }

    /** Returns the addresses that newcomers get until the pool is full, and stops their sessions. */
    private List<String> fill() {
        List<RadiusLine> admitted = new ArrayList<>();
        for (RadiusLine line = line("new" + lines, ""); line.access().status() == 200; line = line("new" + lines, "")) {
            admitted.add(line);
        }
        return admitted.stream().map(line -> line.report("Stop").ip()).toList();
    }
}
