package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.RowKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a wrong inference doubles no address. A lease lasts 180 s, and a /29 has five addresses. */
class RadiusSuspectHttpTest extends RadiusSessionTestBase {
    private static final String DELAY = "Acct-Delay-Time";
    private static final String REMOTE_ID = "ADSL-Agent-Remote-Id";
    private static final String SOURCE = "Packet-Src-IP-Address";

    private int newcomers = 100;

    @BeforeEach
    void createPool() {
        http.pool("p", "10.1.0.0/29", "\"ttl\":180");
    }

    private RadiusLine user(int number, String pool) {
        return line("user" + number, number).query("pool_id=" + pool);
    }

    private RadiusLine newcomer(String pool) {
        return user(newcomers++, pool);
    }

    private List<RadiusLine> up(int count, String pool) {
        return Stream.generate(() -> newcomer(pool).up()).limit(count).toList();
    }

    private List<String> churn(String pool) {
        return Stream.generate(() -> newcomer(pool).up().report("Stop").ip())
                .limit(6)
                .toList();
    }

    private void accountingOn(String... more) {
        http.cluster.passSeconds(10);
        String[] all = Stream.concat(
                        Stream.of("NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1"), Stream.of(more))
                .toArray(String[]::new);
        assertThat(RadiusLine.restart(http, all).status()).isEqualTo(204);
    }

    @ParameterizedTest
    @CsvSource({"rotate", "lowest", "lru", "random"})
    void sessionWhoseReportsAreLost_keepsItsAddressFromNewcomers(String policy) {
        http.pool("q", "10.2.0.0/29", "\"ttl\":180", "\"policy\":\"" + policy + "\"");
        RadiusLine lost = user(1, "q").up();
        RadiusLine neighbour = user(2, "q").up();
        pass(1, 60, lost, neighbour);
        pass(4, 60, neighbour);
        http.cluster.router.reload();

        assertThat(lost.leased()).containsExactly(false);
        assertThat(churn("q")).doesNotContain(lost.ip());
    }

    @Test
    void accountingOnWithoutARestart_keepsTheAddressFromNewcomers() {
        RadiusLine live = user(1, "p").up();
        accountingOn(DELAY, "0");

        assertThat(live.leased()).containsExactly(false);
        assertThat(churn("p")).doesNotContain(live.ip());
    }

    private RadiusLine withoutNasPort(String remoteId) {
        return user(1, "p").with("ADSL-Agent-Circuit-Id", "eth 0/1", REMOTE_ID, remoteId, "NAS-Port", "");
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void startThatANewRemoteIdOvertakes_keepsTheAddressFromNewcomers(boolean isSuspect) {
        RadiusLine first =
                withoutNasPort("basic").up().with(REMOTE_ID, "premium").login();
        if (isSuspect) {
            accountingOn();
        }

        withoutNasPort("basic").report("Start", ID, "V6");
        first.report("Stop");

        assertThat(churn("p")).doesNotContain(first.ip());
    }

    @Test
    void startThatANewRemoteIdOvertakes_letsTheNextReportResumeTheLease() {
        RadiusLine first =
                withoutNasPort("basic").up().with(REMOTE_ID, "premium").login();
        withoutNasPort("basic").report("Start", ID, "V6");
        http.cluster.passSeconds(30);
        first.report("Stop");

        withoutNasPort("premium").report("Interim-Update", ID, "V6", "Acct-Session-Time", "30");

        assertThat(first.leased()).containsExactly(true);
    }

    @Test
    void sessionWithAnotherRemoteId_claimsNoLogin() {
        RadiusLine waiting = withoutNasPort("dslam-a").login(ID, "");

        withoutNasPort("dslam-b").report("Start").report("Stop");

        assertThat(waiting.leased()).containsExactly(true);
    }

    @ParameterizedTest
    @CsvSource({"Acct-Session-Time, 600", "Framed-IP-Address, 10.1.0.6", "NAS-Identifier, bng-2", "NAS-Port-Id, eth 9"})
    void sessionWithAnotherRemoteId_leavesNoDoubtIfItCannotHaveTheAddress(String attribute, String value) {
        RadiusLine line = withoutNasPort("dslam-a").up();

        withoutNasPort("dslam-b").report("Interim-Update", ID, "S2", attribute, value);
        line.report("Stop");

        assertThat(churn("p")).contains(line.ip());
    }

    @Test
    void report_resumesAllLeases_andLeavesNoGapInTheHistory() {
        RadiusLine live = user(1, "p,pd").up();
        accountingOn();
        Instant inTheGap = Instant.ofEpochMilli(http.cluster.clockMillis.get() + 20_000);
        http.cluster.passSeconds(50);
        live.report("Interim-Update", "Delegated-IPv6-Prefix", "");

        assertThat(live.leased()).containsExactly(true, true);
        assertThat(http.get("/api/v1/history/" + live.ip() + "?at=" + inTheGap).body())
                .contains("user1");
        assertThat(live.report("Stop").leased()).containsExactly(false, false);
    }

    @Test
    void stop_confirmsTheEnd_onlyIfItNamesTheAddress() {
        List<RadiusLine> lines = up(3, "p");
        lines.get(2).report("Stop", "Framed-IP-Address", "");
        accountingOn();
        lines.get(0).stop();
        lines.get(1).report("Stop", "Framed-IP-Address", "");

        assertThat(Stream.generate(() -> newcomer("p").up().stop().ip()).limit(6))
                .contains(lines.get(0).ip())
                .doesNotContain(lines.get(1).ip(), lines.get(2).ip());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nextLease_endsByInference_whileTheIpv6SessionMayBeUp(boolean stopsIpv4) {
        RadiusLine live = user(1, "p,pd").up().report("Start", ID, "ipv6", "Framed-IP-Address", "");
        String address = live.ip();
        if (stopsIpv4) {
            RadiusLine neighbour = user(2, "p").up();
            pass(1, 60, live, neighbour);
            live.report("Interim-Update", ID, "ipv6", "Framed-IP-Address", "");
            pass(6, 60, live, neighbour);
            live.report("Stop");
        } else {
            accountingOn(DELAY, "0");
        }
        assertThat(RadiusLine.holder(http, address)).isEmpty();
        assertThat(live.with(ID, "again").up().ip()).isEqualTo(address);
        live.report("Stop");

        assertThat(RadiusLine.holder(http, address)).isEmpty();
        assertThat(churn("p")).doesNotContain(address);
    }

    @Test
    void lateStop_provesNoEnd_ifALaterLoginHasLostAllItsReports() {
        RadiusLine neighbour = user(2, "p").up();
        RadiusLine earlier = user(1, "p").up();
        pass(1, 60, neighbour);
        RadiusLine live = user(1, "p").with(ID, "again").login();
        pass(5, 60, neighbour);

        earlier.report("Stop", DELAY, "310", "Acct-Session-Time", "50");

        assertThat(live.leased()).containsExactly(false);
        assertThat(churn("p")).doesNotContain(live.ip());
    }

    @ParameterizedTest
    @ValueSource(strings = {"p", "both"})
    void redialAfterAStop_getsItsHeldAddress_notTheSuspectOneOfACloneAtASilentBng(String source) {
        http.pool("q", "10.2.0.0/29", "\"ttl\":180");
        assertThat(http.post("/api/v1/groups", "{\"id\":\"both\",\"pools\":[\"q\",\"p\"]}")
                        .status())
                .isEqualTo(201);
        RadiusLine clone = user(1, source).up();
        RadiusLine line = user(1, source)
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .up();
        String held = line.ip();
        accountingOn(DELAY, "0");
        pass(4, 60, line);
        line.report("Stop");

        assertThat(line.login(ID, "again").ip()).isEqualTo(held).isNotEqualTo(clone.ip());
    }

    @Test
    void restart_endsALease_althoughACloneReportsAtAnotherBng() {
        RadiusLine line = user(1, "p,pd").up();
        RadiusLine clone = user(1, "p,pd")
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .login(ID, "")
                .report("Start", "Delegated-IPv6-Prefix", "");

        accountingOn(DELAY, "0");

        assertThat(line.leased()).containsExactly(false, false);
        assertThat(clone.leased()).containsExactly(true, true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"full pool", "static", "report"})
    void stopOfAnotherLine_neitherEndsNorProlongsTheSuspicion(String takenBy) {
        String address = user(1, "p").up().ip();
        accountingOn(DELAY, "0");

        for (int round = 0; round < 2; round++) {
            http.cluster.passSeconds(3 * 86_400);
            List<RadiusLine> lines = switch (takenBy) {
                case "full pool" -> up(5, "p");
                case "static" ->
                    List.of(newcomer("p")
                            .login("reply:Framed-IP-Address", address)
                            .with("Framed-IP-Address", address));
                default ->
                    List.of(newcomer("p").with("Framed-IP-Address", address).report("Start"));
            };
            assertThat(RadiusLine.holder(http, address)).isNotEmpty();
            lines.forEach(line -> line.report("Stop"));
            assertThat(RadiusLine.holder(http, address)).isEmpty();
            assertThat(churn("p")).doesNotContain(address);
        }

        http.delete("/api/v1/pools/p/reservations/" + address);
        assertThat(churn("p")).doesNotContain(address);
        http.cluster.passSeconds(86_400 + 2);
        assertThat(churn("p")).contains(address);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ipv6SessionThatBeganDuringTheSuspicion_keepsTheAddressSuspectAfterAStop(boolean resumesLease) {
        RadiusLine live = user(1, "p,pd").up();
        accountingOn(DELAY, "0");
        http.cluster.passSeconds(20);
        live.report("Start", ID, "ipv6", "Framed-IP-Address", "");
        assertThat(live.leased()).containsExactly(false, true);

        if (resumesLease) {
            live.report("Interim-Update");
        }
        live.report("Stop");

        assertThat(live.leased()).containsExactly(false, true);
        assertThat(churn("p")).doesNotContain(live.ip());
    }

    @Test
    void suspicion_endsAfterTheLimitForASilentBng() {
        RadiusLine gone = user(1, "p").up();
        accountingOn();
        http.cluster.passSeconds(7 * 86_400 + 2);

        assertThat(churn("p")).contains(gone.ip());
    }

    @Test
    void undatedAccountingOn_reservesEachAddressForItsLine() {
        List<RadiusLine> lines = up(5, "p");
        String own = lines.get(3).ip();
        accountingOn();
        http.cluster.passSeconds(89);

        assertThat(newcomer("p").access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(lines.get(3).with(ID, "again").up().ip()).isEqualTo(own);
        http.cluster.passSeconds(1);
        assertThat(newcomer("p").access().status()).isEqualTo(200);
    }

    @Test
    void serviceOfASilentParent_doesNotLengthenTheReservation() {
        http.cluster.router.featureLevel(FeatureLevel.LEVEL_5); // level 6 withholds the address for longer
        RadiusLine service = user(1, "p")
                .up()
                .with(ID, "video", "Cisco-AVPair", "parent-session-id=S1")
                .report("Start");
        pass(10, 60, service);
        List<RadiusLine> others = up(4, "p");
        accountingOn();
        others.forEach(line -> line.login(ID, "again"));
        http.cluster.passSeconds(89);

        assertThat(newcomer("p").access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        http.cluster.passSeconds(1);
        assertThat(newcomer("p").login().ip()).isEqualTo(service.ip());
    }

    @Test
    void realRestart_letsLinesWithoutAnIdentityIntoAFullPool() {
        List<RadiusLine> lines = Stream.generate(() -> newcomer("p")
                        .with("Calling-Station-Id", "", "NAS-Port-Id", "")
                        .up())
                .limit(5)
                .toList();
        accountingOn();

        for (RadiusLine line : lines) {
            String before = line.ip();
            assertThat(line.with(ID, "again" + before, "NAS-Port", "" + newcomers++)
                            .up()
                            .ip())
                    .isEqualTo(before);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 70})
    void sharedName_doesNotIdentifyTheLine(int count) {
        http.pool("q", "10.2.0.0/24", "\"hold_policy\":\"strict\"");
        List<RadiusLine> lines = IntStream.rangeClosed(1, count)
                .mapToObj(i -> line("cpe", i).query("pool_id=q").login())
                .toList();
        List<String> inUse = lines.stream().map(RadiusLine::ip).toList();
        accountingOn();

        assertThat(line("cpe", 200).query("pool_id=q").up().ip()).isNotIn(inUse);
        assertThat(lines.get(0).with(ID, "again").up().ip()).isEqualTo(inUse.get(0));
    }

    @Test
    void reportThatDisprovesARestart_reservesTheOtherAddressesInAllPools() {
        List<RadiusLine> lines = up(5, "p");
        up(5, "v4");
        accountingOn(DELAY, "0");
        pass(1, 20, lines.get(0).with("Acct-Session-Time", "30"));

        assertThat(newcomer("p").access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(newcomer("v4").access().text("reason")).isEqualTo("POOL_EXHAUSTED");
    }

    @Test
    void group_usesEveryOtherAddressFirst_andThenTheOldestSuspect() {
        http.post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"p\",\"v4\"]}");
        List<RadiusLine> lines = up(8, "g");
        List<String> suspects = new ArrayList<>();
        for (int i : List.of(7, 6, 0, 5)) {
            http.cluster.passSeconds(2);
            suspects.add(lines.get(i).report("Stop", "Framed-IP-Address", "").ip());
        }
        lines.get(1).stop();

        assertThat(lines.get(7).with(ID, "again").up().ip()).isEqualTo(suspects.remove(0));
        assertThat(up(3, "g")).extracting(RadiusLine::ip).doesNotContainAnyElementsOf(suspects);
        assertThat(up(3, "g")).extracting(RadiusLine::ip).isEqualTo(suspects);
    }

    @Test
    void apiCaller_getsASuspectAddressByNameOrLast_onceItsSessionCouldHaveReported() {
        http.cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, false));
        http.cluster.passSeconds(1);
        List<RadiusLine> lines = up(5, "p");
        accountingOn(DELAY, "0");
        String named = lines.get(4).ip();
        String byName = "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"ip\":\"" + named + "\"}";
        String offer = "{\"subscriber_id\":\"b\",\"pool_id\":\"p\"}";

        assertThat(http.post("/api/v1/allocations", byName).text("reason")).isEqualTo("ADDRESS_QUARANTINED");
        assertThat(http.post("/api/v1/offers", offer).text("reason")).isEqualTo("POOL_EXHAUSTED");

        pass(3, 60, lines.get(2).with("Acct-Session-Id", "redial").up());
        assertThat(http.post("/api/v1/allocations", byName).text("ip")).isEqualTo(named);
        assertThat(http.post("/api/v1/offers", offer).text("ip"))
                .isEqualTo(lines.get(0).ip());
    }

    @Test
    void equalAccountingOn_countsAgainAfterTenMinutes() {
        accountingOn();
        http.cluster.passSeconds(10);
        RadiusLine line = user(1, "v4").up();
        http.cluster.passSeconds(550);
        accountingOn();
        assertThat(line.leased()).containsExactly(true);

        http.cluster.passSeconds(80);
        accountingOn();
        assertThat(line.leased()).containsExactly(false);
    }

    @Test
    void session_followsAChangeOfItsNasAddress() {
        RadiusLine line = user(1, "p").with(SOURCE, "192.0.2.1").up();
        line.with("Class", line.classValue(), SOURCE, "192.0.2.9", "NAS-IP-Address", "192.0.2.9");

        assertThat(line.report("Interim-Update").report("Stop").leased()).containsExactly(false);
    }

    @Test
    void silence_countsNeitherWhileANodeIsOutOfTouch_norForALeaseTimeAfterwards() {
        RadiusLine hidden = user(1, "p").up();
        RadiusLine neighbour = user(2, "p").up();
        pass(1, 60, hidden, neighbour);
        http.cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, true));
        pass(6, 60, neighbour);
        http.cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, false));
        pass(3, 60, neighbour);
        assertThat(hidden.leased()).containsExactly(true);

        pass(2, 60, neighbour);
        assertThat(hidden.leased()).containsExactly(false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void furtherLogin_endsAnUnmeasuredSession_onlyIfItStartsAnother(boolean isRedial) {
        RadiusLine line = user(1, "p").login(ID, "").report("Start");
        RadiusLine neighbour = user(2, "p").up();
        http.cluster.passSeconds(5);
        line.login(ID, "");
        if (isRedial) {
            line.with(ID, "again").report("Start").report("Stop");
        }

        pass(5, 60, neighbour);

        assertThat(line.leased()).containsExactly(!isRedial);
    }

    @Test
    void realRestart_letsALineWithANewRemoteIdIntoAFullPool() {
        up(3, "p");
        onCircuit(1).up();
        RadiusLine line = onCircuit(2).with("Calling-Station-Id", "").up();
        String own = line.ip();

        accountingOn();

        assertThat(line.login(ID, "again", REMOTE_ID, "fast").ip()).isEqualTo(own);
    }

    @Test
    void login_findsALeaseThatOnlySuspendedExpiryKeeps() {
        RadiusLine first = onCircuit(1).up();
        RadiusLine line = onCircuit(2).login();
        String own = line.ip();
        http.cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, true));

        pass(5, 60, first);

        assertThat(line.login(REMOTE_ID, "fast").ip()).isEqualTo(own);
    }

    @Test
    void reportingSessionWithoutAMac_authenticatesAgain_afterALateLogin() {
        RadiusLine line = onCircuit(1).with("Calling-Station-Id", "").up();
        String own = line.ip();
        http.cluster.passSeconds(1);
        line.access(ID, "earlier");
        pass(1, 60, line);

        assertThat(line.login(REMOTE_ID, "fast").ip()).isEqualTo(own);
    }

    private RadiusLine onCircuit(int number) {
        return line("cpe", number)
                .query("pool_id=p")
                .with("ADSL-Agent-Circuit-Id", "circuit" + number, REMOTE_ID, "slow");
    }

    @Test
    void realRestart_returnsAStaticAddress_whoseIdentityAnotherLineHasTaken() {
        http.pool("q", "10.2.0.0/29", "\"hold_policy\":\"strict\"");
        RadiusLine fixed = line("cpe", 1).query("pool_id=q").login("reply:Framed-IP-Address", "10.2.0.5");
        accountingOn();
        line("cpe", 2).query("pool_id=q").up();

        assertThat(fixed.access(ID, "again", "reply:Framed-IP-Address", "10.2.0.5")
                        .status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void realRestart_letsInALineThatCameFromASilentBng(boolean hadStarted) {
        up(4, "p");
        RadiusLine before = user(1, "p").with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2");
        String own = (hadStarted ? before.up() : before.login()).ip();
        http.cluster.passSeconds(200);
        RadiusLine moved = user(1, "p").with(ID, "moved").up();

        accountingOn();

        assertThat(moved.leased()).containsExactly(false);
        assertThat(moved.login(ID, "again").ip()).isEqualTo(own);
    }

    /** The other BNG may have the session if it repeats the current Class, updates it, or was not outlasted. */
    @ParameterizedTest
    @CsvSource({
        "false, Start, 4, false",
        "true, Start, 4, true",
        "false, Interim-Update, 4, true",
        "false, Start, 1, true"
    })
    void realRestart_endsALateStartFromTheFormerBng(
            boolean hasCurrentClass, String lateReport, int updates, boolean staysLeased) {
        up(4, "p");
        RadiusLine before = user(1, "p")
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .login();
        before.report("Stop");
        RadiusLine moved = user(1, "p").with(ID, "moved").login();
        moved.with("Class", moved.classValue()).report("Start");
        http.cluster.passSeconds(10);
        before.report(lateReport, ID, "late", "Class", (hasCurrentClass ? moved : before).classValue());
        pass(updates, 60, moved);
        http.cluster.passSeconds(150);

        accountingOn();

        assertThat(moved.leased()).containsExactly(staysLeased);
        assertThat(moved.login(ID, "again", "Class", "").ip()).isEqualTo(before.ip());
    }

    @Test
    void partialStop_givesTheAddressToNoOtherPortOfTheName() {
        RadiusLine line =
                user(1, "p").with("Calling-Station-Id", "", "NAS-Port-Id", "").up();
        String first = line.report("Stop", "Framed-IP-Address", "").ip();
        assertThat(line.with(ID, "again")
                        .up()
                        .report("Stop", "Framed-IP-Address", "")
                        .ip())
                .isEqualTo(first);

        assertThat(line.with(ID, "other", "NAS-Port", "6").up().ip()).isNotEqualTo(first);
    }

    @Test
    void chattySession_doesNotSetTheIntervalOfItsBng() {
        RadiusLine[] lines = up(4, "p").toArray(RadiusLine[]::new);
        pass(1, 60, lines);
        pass(10, 6, lines[0]);

        int instance = http.cluster.directory.byId("p").instance();
        List<Long> observed = new ArrayList<>();
        http.cluster
                .store
                .segment(http.cluster.directory.byInstance(instance).segment())
                .scan(
                        RowKeys.allOf(RowKeys.BNG),
                        (key, value) -> observed.add(BngRow.decode(value).observedMillis()));
        assertThat(observed).containsExactly(60_000L);
    }

    @Test
    void unconfirmedOffer_leavesTheAddressSuspect() {
        RadiusLine live = user(1, "p").up();
        accountingOn(DELAY, "0");
        String offer = "{\"subscriber_id\":\"a\",\"pool_id\":\"p\",\"ip\":\"" + live.ip() + "\"}";
        assertThat(http.post("/api/v1/offers", offer).text("ip")).isEqualTo(live.ip());
        http.cluster.router.reload();
        http.cluster.passSeconds(70);

        assertThat(live.leased()).containsExactly(false);
        assertThat(churn("p")).doesNotContain(live.ip());
        assertThat(live.report("Interim-Update").leased()).containsExactly(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void suspicion_outlastsAReservation(boolean isReservedFirst) {
        RadiusLine live = user(1, "p").up();
        if (!isReservedFirst) {
            accountingOn(DELAY, "0");
        }
        String path = "/api/v1/pools/p/reservations";
        assertThat(http.post(path, "{\"subscriber_id\":\"user1\",\"ip\":\"" + live.ip() + "\"}")
                        .status())
                .isLessThan(300);
        if (isReservedFirst) {
            accountingOn(DELAY, "0");
        }
        List<RadiusLine> others = up(4, "p");
        assertThat(newcomer("p").access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        others.get(0).report("Stop");
        assertThat(http.delete(path + "/" + live.ip()).status()).isLessThan(300);

        assertThat(churn("p")).doesNotContain(live.ip());
        RadiusLine neighbour = newcomer("p").up();
        assertThat(newcomer("p").access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        pass(3, 60, neighbour, others.get(1), others.get(2), others.get(3));
        assertThat(newcomer("p").up().ip()).isEqualTo(live.ip());
    }

    @Test
    void pool_isNotDeletedWhileAnAddressIsSuspect() {
        RadiusLine live = user(1, "p").up();
        accountingOn(DELAY, "0");

        assertThat(http.delete("/api/v1/pools/p").status()).isEqualTo(409);
        live.report("Stop");
        assertThat(http.delete("/api/v1/pools/p").status()).isLessThan(300);
    }

    @Test
    void disprovedRestart_protectsLinesThatDifferOnlyInTheirPort() {
        List<RadiusLine> lines = IntStream.rangeClosed(1, 6)
                .mapToObj(i -> line("cpe", i)
                        .query("pool_id=p")
                        .with("Calling-Station-Id", "", "NAS-Port-Id", "", "NAS-Port", "" + i))
                .toList();
        lines.subList(0, 5).forEach(RadiusLine::up);
        accountingOn();
        pass(1, 20, lines.get(0).with("Acct-Session-Time", "30"));

        assertThat(lines.get(5).access().text("reason")).isEqualTo("POOL_EXHAUSTED");
    }

    @Test
    void declinedOffer_leavesTheAddressSuspectInAPoolWithoutQuarantine() {
        http.pool("d", "10.9.0.0/29", "\"ttl\":180", "\"decline_seconds\":0");
        RadiusLine live = user(1, "d").up();
        accountingOn(DELAY, "0");
        String offer = "{\"subscriber_id\":\"a\",\"pool_id\":\"d\",\"ip\":\"" + live.ip() + "\"}";
        assertThat(http.post("/api/v1/offers", offer).text("ip")).isEqualTo(live.ip());

        assertThat(http.post("/api/v1/allocations/a/decline", "{\"pool_id\":\"d\"}")
                        .status())
                .isLessThan(300);

        assertThat(churn("d")).doesNotContain(live.ip());
    }

    @Test
    void accountingOnThatReservesAFullPool_raisesAnAlertUntilTheReservationsEnd() {
        up(5, "p");
        accountingOn();
        assertThat(http.get("/api/v1/alerts").body())
                .contains("Pool p has only withheld addresses left", "5 addresses are withheld");

        http.cluster.passSeconds(100);
        assertThat(http.get("/api/v1/alerts").body()).doesNotContain("POOL_FULL");
    }
}
