package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the failure of a BNG with many sessions and an interval of 20 minutes. The packet scripts have the small cases. */
class BngFailoverHttpTest extends RadiusHttpTestBase {
    private static final String[] SECOND_BNG = {"NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2"};
    private static final int ADDRESSES = 29;

    private RadiusLine user(int number) {
        return line("user" + number, number).query("pool_id=homes");
    }

    private RadiusLine moved(int number) {
        return user(number).with(SECOND_BNG).with("Acct-Session-Id", "T" + number);
    }

    private List<RadiusLine> connect(String cidr, int count, String... attributes) {
        return connect(cidr, 3600, count, attributes);
    }

    private List<RadiusLine> connect(String cidr, int ttl, int count, String... attributes) {
        http.pool("homes", cidr, "\"ttl\":" + ttl);
        List<RadiusLine> lines = IntStream.range(0, count)
                .mapToObj(number -> user(number).with(attributes).up())
                .toList();
        http.cluster.passSeconds(10);
        return lines;
    }

    private static List<String> addressesOf(List<RadiusLine> lines) {
        return lines.stream().map(RadiusLine::ip).toList();
    }

    private String alerts() {
        http.cluster.bngMonitor.check();
        return http.get("/api/v1/alerts").body();
    }

    @Test
    void allRoutersOfAFullPool_getTheirOwnAddressesAtTheirSecondAttempt() {
        List<RadiusLine> lines = connect("10.1.0.0/27", ADDRESSES);
        IntStream.range(0, ADDRESSES)
                .forEach(number -> assertThat(moved(number).access().status()).isNotEqualTo(200));
        assertThat(alerts()).doesNotContain("BNG_FAILOVER_BLOCKED");
        http.cluster.passSeconds(30);

        for (int number = 0; number < ADDRESSES; number++) {
            assertThat(moved(number).up().ip()).isEqualTo(lines.get(number).ip());
        }
        assertThat(alerts()).doesNotContain("BNG_FAILOVER_BLOCKED");
    }

    /** The routers notice the failure one after another, and each dials every 30 seconds. The pool has three free addresses. */
    @ParameterizedTest
    @ValueSource(ints = {180, 3600})
    void routersThatDialOverHalfAMinute_getTheirOwnAddressesAtTheirSecondAttempt(int ttl) {
        int routers = 27;
        List<RadiusLine> lines = connect("10.1.0.2-10.1.0.31", ttl, routers);
        moved(0).up();
        moved(1).up();
        for (int number = 2; number < routers; number++) {
            moved(number).access();
            http.cluster.passSeconds(1);
        }
        http.cluster.passSeconds(5);

        for (int number = 2; number < routers; number++) {
            assertThat(moved(number).up().ip()).isEqualTo(lines.get(number).ip());
            http.cluster.passSeconds(1);
        }
    }

    @Test
    void routers_waitWhileOthersDepart_butForAtMostAMinute() {
        List<String> used = addressesOf(connect("10.1.0.0/24", ADDRESSES));
        moved(0).up();
        moved(1).up();
        for (int number = 2; number < 6; number++) {
            assertThat(moved(number).access().body()).contains("ADDRESS_TAKEN");
            http.cluster.passSeconds(15);
        }

        assertThat(moved(2).up().ip()).isNotIn(used);
    }

    @ParameterizedTest
    @CsvSource({"5, 4", "100, 76", "400, 256"})
    void enoughRouters_showTheFailure(int sessions, int routers) {
        List<RadiusLine> lines = connect("10.1.0.0/22", sessions);
        IntStream.range(0, routers).forEach(number -> moved(number).access());
        http.cluster.passSeconds(30);

        assertThat(moved(routers - 1).up().ip())
                .isEqualTo(lines.get(routers - 1).ip());
    }

    @ParameterizedTest
    @CsvSource({"4, 3", "8, 3", "12, 3", "12, 9", "100, 75"})
    void secondDevices_atAQuietBng_getOtherAddresses(int sessions, int twins) {
        List<String> used = addressesOf(connect("10.1.0.0/24", sessions));
        IntStream.range(0, twins).forEach(number -> moved(number).access());
        http.cluster.passSeconds(30);

        IntStream.range(0, twins)
                .forEach(number -> assertThat(moved(number).up().ip()).isNotIn(used));
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 12})
    void threeSecondDevices_atAQuietBng_areRefusedInAFullPool(int sessions) {
        connect("10.1.0.2-10.1.0." + (sessions + 1), sessions);
        IntStream.range(0, 3).forEach(number -> moved(number).access());

        for (int seconds = 30; seconds < 1_200; seconds += 30) {
            http.cluster.passSeconds(30);
            IntStream.range(0, 3)
                    .forEach(number ->
                            assertThat(moved(number).access().body()).contains("`nexus release --all-of-bng=bng-1`"));
        }
    }

    @Test
    void firstRouter_waitsIfItsBngIsUnusuallyQuiet() {
        List<RadiusLine> lines = connect("10.1.0.0/24", ADDRESSES);
        pass(2, 1_200, lines.toArray(RadiusLine[]::new));
        http.cluster.passSeconds(400);

        assertThat(moved(0).access().body()).contains("ADDRESS_TAKEN", "BNG bng-1 (192.0.2.1), which may have failed");
        IntStream.range(1, ADDRESSES).forEach(number -> moved(number).access());
        http.cluster.passSeconds(30);
        assertThat(moved(0).up().ip()).isEqualTo(lines.get(0).ip());
    }

    @Test
    void routersWithoutMacAddress_areRefusedWithTheCommandThatLetsThemIn() {
        String[] withoutMac = {"Calling-Station-Id", ""};
        List<RadiusLine> lines = connect("10.1.0.0/29", 5, withoutMac);
        String command = "nexus release --all-of-bng=bng-1";

        assertThat(moved(3).with(withoutMac).access().body())
                .contains("POOL_EXHAUSTED", "leased to this user at BNG bng-1 (192.0.2.1)", "`" + command + "`");
        assertThat(alerts()).contains("BNG_FAILOVER_BLOCKED", "\"" + command + "\"");

        assertThat(http.post("/api/v1/gateways/bng-1/release", "{}").status()).isEqualTo(200);
        assertThat(moved(3).with(withoutMac).up().ip()).isEqualTo(lines.get(3).ip());
        assertThat(alerts()).doesNotContain("BNG_FAILOVER_BLOCKED");
    }

    @Test
    void packetOfTheBng_endsTheAlert() {
        List<RadiusLine> lines = connect("10.1.0.0/29", 5);
        moved(0).access();
        assertThat(alerts()).contains("BNG_FAILOVER_BLOCKED");

        lines.get(1).report("Interim-Update");

        assertThat(alerts()).doesNotContain("BNG_FAILOVER_BLOCKED");
    }

    @Test
    void bngsWithOneName_getTheReleaseOfOnlyTheSubscriber() {
        connect("10.1.0.0/29", 5, "NAS-Identifier", "MikroTik");

        assertThat(moved(0).with("NAS-Identifier", "MikroTik").access().body())
                .contains("BNG MikroTik (192.0.2.1)", "`nexus release user0 --pool=homes --generation=")
                .doesNotContain("--all-of-bng");
    }
}
