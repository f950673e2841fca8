package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the release of a lease whose RADIUS session may be up. Its address becomes suspect: available, but given out last. */
class RadiusReleaseHttpTest extends RadiusHttpTestBase {
    /** The lowest of the pool's five addresses, which the pool gives out whenever it is free. */
    private static final String FIRST = "10.1.0.2";

    private static final String NO_HOLD = "\"hold_seconds\":0";
    private static final String STRICT_HOLD = "\"hold_seconds\":60,\"hold_policy\":\"strict\"";
    private static final String QUARANTINE = NO_HOLD + ",\"quarantine_seconds\":60";

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void address_doesNotGoToTheNextLogin(boolean hasStarted) {
        createPool(NO_HOLD);
        RadiusLine live = user(1).login();
        if (hasStarted) {
            live.report("Start");
        }
        releaseFirstUser();

        assertThat(live.leased()).containsExactly(false);
        assertThat(user(2).up().ip()).isNotEqualTo(live.ip());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void apiLease_leavesASuspectAddress_onlyWithAnImportedSession(boolean hasSession) {
        createPool(NO_HOLD);
        importSession(FIRST, hasSession);
        releaseFirstUser();

        assertThat(user(2).up().ip()).isEqualTo(hasSession ? "10.1.0.3" : FIRST);
    }

    @Test
    void releaseOfABng_leavesSuspectAddresses() {
        createPool(NO_HOLD);
        user(1).up();
        assertThat(http.post("/api/v1/gateways/bng-1/release", "{}").status()).isEqualTo(200);

        assertThat(user(2).up().ip()).isEqualTo("10.1.0.3");
    }

    @Test
    void fullPool_reusesTheAddress() {
        releasedSession(NO_HOLD);
        fillOtherAddresses();

        assertThat(user(6).up().ip()).isEqualTo(FIRST);
    }

    @Test
    void request_getsTheAddressByName() {
        releasedSession(NO_HOLD);

        assertThat(request("allocations", "bob", FIRST)).isEqualTo(FIRST);
    }

    @ParameterizedTest
    @CsvSource({"0, S9, false", "60, S9, true", "0, S1, true"})
    void line_returnsOnlyDuringTheHold_orWithTheSameSession(int holdSeconds, String sessionId, boolean returns) {
        RadiusLine line = releasedSession("\"hold_seconds\":" + holdSeconds);

        assertThat(line.login("Acct-Session-Id", sessionId).ip().equals(FIRST)).isEqualTo(returns);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "60, true"})
    void apiHolder_returnsOnlyDuringTheHold(int holdSeconds, boolean returns) {
        releasedSession("\"hold_seconds\":" + holdSeconds);

        assertThat(request("allocations", "user1", "").equals(FIRST)).isEqualTo(returns);
    }

    @ParameterizedTest
    @ValueSource(strings = {STRICT_HOLD, QUARANTINE})
    void fullPool_keepsTheAddressForTheUser_evenWithANewRouter(String terms) {
        releasedSession(terms);
        fillOtherAddresses();

        assertThat(user(6).access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(user(7).with("User-Name", "user1").up().ip()).isEqualTo(FIRST);
    }

    @ParameterizedTest
    @CsvSource({"Interim-Update, 10.1.0.3", "Stop, 10.1.0.2"})
    void report_settlesTheSuspicion_andCompletesTheHistory(String type, String nextAddress) {
        RadiusLine live = releasedSession(NO_HOLD);
        String history =
                "/api/v1/history/" + FIRST + "?at=" + Instant.ofEpochMilli(http.cluster.clockMillis.get() + 20_000);
        http.cluster.passSeconds(50);
        assertThat(http.get("/api/v1/explain?ip=" + FIRST).body()).contains("SUSPECT", "released it before a Stop");
        assertThat(http.get(history).body()).contains("SUSPECT");
        live.report(type, "Class", live.classValue());

        assertThat(http.get(history).body()).contains("user1");
        assertThat(http.get("/api/v1/alerts").body()).doesNotContain("DISPROVED");
        assertThat(user(2).up().ip()).isEqualTo(nextAddress);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "session", "offer"})
    void deletion_doesNotWait_evenAfterAnotherUseOfTheAddress(String use) {
        releasedSession("\"hold_seconds\":60");
        if (use.equals("session")) {
            user(2).with("Framed-IP-Address", FIRST).report("Start").report("Stop");
        } else if (use.equals("offer")) {
            assertThat(request("offers", "user1", FIRST)).isEqualTo(FIRST);
            http.cluster.passSeconds(70);
        }

        assertThat(http.delete("/api/v1/pools/p").status()).isLessThan(300);
    }

    @ParameterizedTest
    @ValueSource(strings = {"user1", "bob"})
    void unconfirmedOffer_leavesTheAddressSuspect(String subscriber) {
        RadiusLine live = releasedSession(NO_HOLD);
        assertThat(request("offers", subscriber, FIRST)).isEqualTo(FIRST);
        http.cluster.passSeconds(70);

        assertThat(user(2).up().ip()).isNotEqualTo(FIRST);
        assertThat(live.report("Interim-Update").leased()).containsExactly(true);
    }

    @Test
    void unconfirmedOfferToTheHolder_keepsItsStrictHold() {
        releasedSession("\"hold_seconds\":600,\"hold_policy\":\"strict\"");
        assertThat(request("offers", "user1", "")).isEqualTo(FIRST);
        http.cluster.passSeconds(70);
        http.cluster.router.reload();

        assertThat(http.allocate("bob", "p", "\"ip\":\"" + FIRST + "\"").text("reason"))
                .isEqualTo("ADDRESS_HELD");
        assertThat(request("offers", "user1", "")).isEqualTo(FIRST);
    }

    @Test
    void rolledBackLogin_leavesTheAddressSuspect() {
        RadiusLine line = releasedSession(NO_HOLD);

        // The login takes its former address, and then fails because the prefix pool is full.
        IntStream.of(8, 9).forEach(number -> user(number).query("pool_id=pd").up());
        assertThat(line.query("pool_id=p,pd").access().text("reason")).isEqualTo("POOL_EXHAUSTED");

        await().untilAsserted(() ->
                assertThat(http.get("/api/v1/explain?ip=" + FIRST).body()).contains("NO_START"));
        assertThat(user(2).up().ip()).isNotEqualTo(FIRST);
    }

    @Test
    void block_goesToAnotherBng_whoseLoginsSkipTheAddress() {
        releasedSession(NO_HOLD + ",\"block_length\":29");
        assertThat(http.post("/api/v1/pools/p/blocks/release", "{\"gateway_id\":\"bng-1\"}")
                        .status())
                .isEqualTo(200);
        http.cluster.passSeconds(3_601);

        assertThat(user(2).with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                        .up()
                        .ip())
                .isEqualTo("10.1.0.3");
        assertThat(http.get("/api/v1/blocks?gateway=bng-2&format=text").body()).contains("10.1.0.0/29");
    }

    @Test
    void shrink_liftsMoreSuspicionsThanFitInOneBatch() {
        http.pool("p", "10.1.0.0/20", "\"ttl\":180", NO_HOLD);
        for (int i = 0; i < 1_025; i++) {
            importSession("10.1." + (8 + i / 250) + "." + (1 + i % 250), true);
            assertThat(http.delete("/api/v1/allocations/user1?pool_id=p").status())
                    .isEqualTo(204);
        }
        assertThat(http.send("PATCH", "/api/v1/pools/p", "{\"cidr\":\"10.1.0.0/21\"}")
                        .status())
                .isEqualTo(200);

        assertThat(tryCompleteShrink()).isFalse();
        http.cluster.router.reload();
        assertThat(tryCompleteShrink()).isTrue();
    }

    private boolean tryCompleteShrink() {
        return http.cluster
                .shrinking
                .tryComplete(http.cluster.directory.byId("p"), LocalCluster.deadline())
                .join();
    }

    private void importSession(String ip, boolean isRunning) {
        AllocateRequest request = AllocateRequest.newBuilder()
                .setPoolId("p")
                .setSubscriberId("user1")
                .setIp(ip)
                .setGatewayId("bng-1")
                .setImported(true)
                .setRunningSession(isRunning)
                .build();
        http.cluster.allocations.allocate(request, LocalCluster.deadline()).join();
    }

    private void createPool(String terms) {
        http.pool("p", "10.1.0.0/29", "\"ttl\":180", "\"policy\":\"lowest\"", terms);
    }

    private RadiusLine user(int number) {
        return line("user" + number, number).query("pool_id=p");
    }

    private RadiusLine releasedSession(String terms) {
        createPool(terms);
        RadiusLine live = user(1).up();
        releaseFirstUser();
        return live;
    }

    /** Also reloads the segment, so that each case depends on the stored rows. */
    private void releaseFirstUser() {
        assertThat(http.delete("/api/v1/allocations/user1?pool_id=p").status()).isEqualTo(204);
        http.cluster.router.reload();
    }

    private void fillOtherAddresses() {
        IntStream.rangeClosed(2, 5)
                .forEach(number -> assertThat(user(number).up().ip()).isNotEqualTo(FIRST));
    }

    /** Returns the address that the API grants. An empty {@code ip} asks for any. */
    private String request(String route, String subscriber, String ip) {
        String named = ip.isEmpty() ? "" : ",\"ip\":\"" + ip + "\"";
        HttpFixture.Answer answer = http.post(
                "/api/v1/" + route, "{\"pool_id\":\"p\",\"subscriber_id\":\"" + subscriber + "\"" + named + "}");
        assertThat(answer.status()).as(answer.body()).isLessThan(300);
        return answer.text("ip");
    }
}
