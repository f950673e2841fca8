package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.MetricNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which logins count as one line, at gateways that say little about their lines, and which packets are too old. */
class RadiusIdentityHttpTest extends RadiusSessionTestBase {
    private static final String CALLER = "Calling-Station-Id";
    private static final String CIRCUIT = "ADSL-Agent-Circuit-Id";
    private static final String REMOTE = "ADSL-Agent-Remote-Id";
    private static final String VECTOR = "Packet-Authentication-Vector";
    private static final String[] STATIC = {"reply:Framed-IP-Address", "10.0.0.3", "Framed-IP-Address", "10.0.0.3"};
    private static final String[] SECOND_BNG = {"NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2"};

    /** A line of which the gateway sends only the session id. */
    private RadiusLine bare(int number, String... attributes) {
        return line("vpn", number)
                .with(CALLER, "", "NAS-Port", "", "NAS-Port-Id", "")
                .with(attributes);
    }

    private long conflicts() {
        return http.cluster
                .meters
                .counter(MetricNames.ADDRESS_CONFLICTS, "pool", "v4")
                .getCount();
    }

    private String secondsAgo(long seconds) {
        return Long.toString(http.cluster.clockMillis.get() / 1_000 - seconds);
    }

    @ParameterizedTest
    @CsvSource({
        "Calling-Station-Id, 203.0.113.1, 203.0.113.2",
        "Calling-Station-Id, 203.0.113.1, 203.0.113.1",
        "Calling-Station-Id, pptpd, pptpd",
        "Calling-Station-Id, 4915550100, 4915550100",
        "NAS-Port, 0, 0",
        "NAS-Port, 5060, 5060",
        "NAS-Port-Id, ether2, ether2",
        "3GPP-IMSI, 001010000000001, 001010000000002",
        "3GPP-IMSI, 001010000000001, 001010000000001"
    })
    void loginsThatNothingProvesToBeOneLine_getTwoAddresses(String name, String first, String second) {
        RadiusLine withId = bare(1, name, first).up();
        assertThat(bare(2, name, second).up().ip()).isNotEqualTo(withId.ip());

        RadiusLine withoutId = bare(3, "User-Name", "ocserv", name, first).login(ID, "", VECTOR, "0x03");
        RadiusLine next = bare(4, "User-Name", "ocserv", name, second).login(ID, "", VECTOR, "0x04");
        String ip = next.ip();
        assertThat(ip).isNotEqualTo(withoutId.ip());
        assertThat(next.login(ID, "", VECTOR, "0x04").ip()).as("retransmitted").isEqualTo(ip);
        withoutId.report("Start");
        assertThat(next.report("Start").report("Stop").leased()).containsExactly(false);
        assertThat(withoutId.leased()).containsExactly(true);
    }

    @Test
    void oneLinePolicy_refusesASecondVpnClient() {
        bare(1, CALLER, "203.0.113.1")
                .query("pool_id=v4&second_line=reject")
                .login(ID, "")
                .report("Start");

        assertThat(bare(2, CALLER, "203.0.113.2")
                        .query("pool_id=v4&second_line=reject")
                        .access(ID, "")
                        .text("reason"))
                .isEqualTo("SUBSCRIBER_LIMIT");
    }

    @Test
    void stopWithoutAnAddress_doesNotEndTheLoginOfALookAlike() {
        RadiusLine first = bare(1, CALLER, "pptpd", "NAS-Port", "1").login(ID, "");
        RadiusLine second = bare(2, CALLER, "pptpd", "NAS-Port", "2").login(ID, "");
        second.report("Start", "Framed-IP-Address", "").report("Stop", "Framed-IP-Address", "");

        assertThat(first.leased()).containsExactly(true);
        assertThat(second.leased()).containsExactly(false);
    }

    @Test
    void sameSimAndBearer_isARedial() {
        String[] sim = {"3GPP-IMSI", "001010000000001", "3GPP-NSAPI", "5", "Called-Station-Id", "internet"};
        String ip = bare(1, sim).up().ip();

        assertThat(bare(2, sim).up().ip()).isEqualTo(ip);
        assertThat(bare(3, sim).with("3GPP-NSAPI", "6").up().ip()).isNotEqualTo(ip);
    }

    @Test
    void stopOfAnotherSim_doesNotEndTheSessionThatReusesItsId() {
        RadiusLine line = bare(1, "3GPP-IMSI", "001010000000001").up();

        line.accounting("Stop", "User-Name", "earlier", "3GPP-IMSI", "001010000000002");

        assertThat(line.leased()).containsExactly(true);
    }

    @Test
    void replayedStartOfAnotherSim_doesNotResumeTheLeaseThatReusedItsId() {
        RadiusLine earlier = bare(1, "User-Name", "earlier", "3GPP-IMSI", "001010000000002")
                .up()
                .report("Stop");
        String ip = earlier.ip();
        http.cluster.passSeconds(700);
        RadiusLine line = bare(1, "3GPP-IMSI", "001010000000001", "reply:Framed-IP-Address", ip)
                .up();
        line.report("Stop", "Framed-IP-Address", "", "Class", line.classValue());
        http.cluster.passSeconds(60);

        earlier.accounting("Start", "Framed-IP-Address", "", "Class", earlier.classValue());

        assertThat(RadiusLine.holder(http, ip)).isEmpty();
        assertThat(line.access(ID, "again").status()).isEqualTo(200);
    }

    @Test
    void sameMacAtAnotherReportingBng_getsASecondAddress() {
        RadiusLine first = bare(1, CALLER, "02:00:00:00:00:01").up();

        assertThat(bare(2, CALLER, "02:00:00:00:00:01").with(SECOND_BNG).up().ip())
                .isNotEqualTo(first.ip());
    }

    @Test
    void twinsThatReportInTurns_areAConflict_andAreSeparatedAtTheNextLogin() {
        RadiusLine first = bare(1, CALLER, "02:00:00:00:00:01").up();
        RadiusLine second = bare(2, CALLER, "02:00:00:00:00:01").up();
        pass(1, 60, first, second);
        assertThat(conflicts()).as("a late report of the earlier session").isZero();
        pass(1, 60, first, second);
        assertThat(conflicts()).isEqualTo(1);

        assertThat(second.report("Stop").with(ID, "S3").up().ip()).isNotEqualTo(first.ip());
    }

    @Test
    void serviceUnderItsParent_isNoConflict() {
        RadiusLine parent = line("jane", 1).up();
        for (int i = 0; i < 3; i++) {
            pass(1, 60, parent);
            parent.report("Interim-Update", ID, "F1", "Acct-Multi-Session-Id", "S1");
        }

        assertThat(conflicts()).isZero();
    }

    @Test
    void staticLine_isAcceptedAtTheNextLns_butAnotherCircuitIsNot() {
        bare(1, CIRCUIT, "olt1 1/1", REMOTE, "r1").with(STATIC).up();

        bare(2, CIRCUIT, "olt1 1/1", REMOTE, "r1").with(STATIC).with(SECOND_BNG).up();
        assertThat(bare(3, CIRCUIT, "olt1 1/2").with(STATIC).access().text("reason"))
                .isEqualTo("ADDRESS_TAKEN");
    }

    @ParameterizedTest
    @ValueSource(strings = {"S1", ""})
    void staticRequest_repeatedThroughAnotherProxy_isAccepted(String sessionId) {
        RadiusLine line = bare(1, "NAS-Port", "7").with(STATIC);
        line.login(ID, sessionId, "Packet-Src-IP-Address", "203.0.113.1", VECTOR, "0x01");

        assertThat(line.access(ID, sessionId, "Packet-Src-IP-Address", "203.0.113.2", VECTOR, "0x02")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void reauthenticationWithANewRemoteId_keepsTheAddress_andTheStopEndsIt() {
        RadiusLine dynamic =
                line("jane", 1).with(CIRCUIT, "olt1 1/1", REMOTE, "basic").up();
        String ip = dynamic.ip();
        String firstClass = dynamic.classValue();
        line("joe", 2)
                .with(CIRCUIT, "olt1 1/2", REMOTE, "basic")
                .with(STATIC)
                .up()
                .with(REMOTE, "premium")
                .login();

        assertThat(dynamic.with(REMOTE, "premium").login().ip()).isEqualTo(ip);
        assertThat(dynamic.report("Stop", "Class", firstClass).leased()).containsExactly(false);
    }

    /** The re-authentication has reached only the given pools when the Start arrives. */
    @ParameterizedTest
    @CsvSource({"'v4,pd'", "v4", "pd"})
    void startWithTheFormerRemoteId_keepsTheLeasesWithoutANasPort(String pools) {
        RadiusLine line = line("jane", 1)
                .query("pool_id=v4,pd")
                .with(CIRCUIT, "olt1 1/1", REMOTE, "basic", "NAS-Port", "0")
                .login()
                .report("Start", "Delegated-IPv6-Prefix", "");
        line("jane", 1).query("pool_id=" + pools).login(CIRCUIT, "olt1 1/1", REMOTE, "premium", "NAS-Port", "0");
        line.with(REMOTE, "premium");

        line.accounting("Start", ID, "V6", REMOTE, "basic", "Framed-IP-Address", "");
        line.report("Stop", "Delegated-IPv6-Prefix", "");

        assertThat(line.leased()).containsExactly(true, true);
    }

    @Test
    void sessionWithAMissingLease_doesNotKeepThatOfAnotherLoginAndRemoteId() {
        String[] alike = {CIRCUIT, "eth 0/1", "NAS-Port", "0"};
        RadiusLine other = line("cpe", 1).with(alike).with(REMOTE, "dslam-b", ID, "S2");
        other.query("pool_id=v4,pd").login();
        assertThat(http.delete("/api/v1/allocations/cpe?pool_id=v4").status()).isEqualTo(204);
        RadiusLine line = line("cpe", 1).with(alike).with(REMOTE, "dslam-a").up();

        other.report("Start", ID, "V6", "Framed-IP-Address", "");

        assertThat(line.report("Stop").leased()).containsExactly(false);
    }

    @Test
    void sessionWithAnotherRemoteId_conflictsIfItIsOlderThanTheLease() {
        RadiusLine line = line("cpe", 1)
                .with(CIRCUIT, "eth 0/1", REMOTE, "dslam-a", "NAS-Port", "0")
                .up();

        line.accounting("Interim-Update", ID, "S2", REMOTE, "dslam-b", "Acct-Session-Time", "600");

        assertThat(conflicts()).isEqualTo(1);
    }

    @Test
    void sessionWithAnotherRemoteId_doesNotKeepALeaseThatItDoesNotName() {
        RadiusLine line = line("cpe", 1)
                .with(CIRCUIT, "eth 0/1", REMOTE, "dslam-a", "NAS-Port", "0")
                .up();

        line.accounting("Start", ID, "S2", REMOTE, "dslam-b", "Framed-IP-Address", "");

        assertThat(line.report("Stop").leased()).containsExactly(false);
    }

    @Test
    void staticDevice_isAcceptedAtAnotherBngWithAnotherPortName_andBack() {
        line("jane", 1).with("NAS-Port-Id", "ae0.7").with(STATIC).up();
        line("jane", 1)
                .with("NAS-Port-Id", "xe-1/0/0:7", ID, "M1")
                .with(STATIC)
                .with(SECOND_BNG)
                .up();

        assertThat(line("jane", 1)
                        .with("NAS-Port-Id", "ae0.7", ID, "M2")
                        .with(STATIC)
                        .access()
                        .status())
                .isEqualTo(200);
    }

    @Test
    void staticLoginThatNeverStarts_blocksOthersOnlyBriefly() {
        bare(1, "NAS-Port", "1").with(STATIC).login();
        RadiusLine subscriber = bare(2, "NAS-Port", "2").with(STATIC);

        assertThat(subscriber.access().status()).isEqualTo(409);
        http.cluster.passSeconds(30);
        subscriber.up();
        http.cluster.passSeconds(30);
        assertThat(bare(3, "NAS-Port", "3").with(STATIC).access().status()).isEqualTo(409);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Acct-Delay-Time", "Event-Timestamp"})
    void stopThatIsOlderThanTheLogin_doesNotEndTheSessionWithTheSameId(String attribute) {
        RadiusLine line = line("jane", 1).up();
        http.cluster.passSeconds(100);
        http.cluster.passSeconds(12);
        line.up().report("Stop", attribute, attribute.equals("Acct-Delay-Time") ? "12" : secondsAgo(12));

        assertThat(line.leased()).containsExactly(true);
        assertThat(line.report("Interim-Update").report("Stop").leased()).containsExactly(false);
    }

    @ParameterizedTest
    @ValueSource(longs = {900, -3_600, 800_000_000})
    void stopFromAWrongClock_endsItsSession(long slowSeconds) {
        RadiusLine line = line("jane", 1).login().report("Start", "Event-Timestamp", secondsAgo(slowSeconds));
        http.cluster.passSeconds(10);

        assertThat(line.report("Stop", "Event-Timestamp", secondsAgo(slowSeconds))
                        .leased())
                .containsExactly(false);
    }

    @ParameterizedTest
    @CsvSource({"0, 900, true", "0, 86400, true", "0, 800000000, false", "900, 900, false", "-3600, -2700, true"})
    void accountingOn_isDatedByTheClockThatTheSessionSaw(long slowSeconds, long restartSecondsAgo, boolean isKept) {
        RadiusLine line = line("jane", 1).login().report("Start", "Event-Timestamp", secondsAgo(slowSeconds));
        http.cluster.passSeconds(10);
        RadiusLine.restart(
                http,
                "NAS-Identifier",
                "bng-1",
                "NAS-IP-Address",
                "192.0.2.1",
                "Event-Timestamp",
                secondsAgo(restartSecondsAgo));

        assertThat(line.leased()).containsExactly(isKept);
    }

    @ParameterizedTest
    @CsvSource({"'', true", "'', false", "02-AA-00-00-00-01, true", "02-AA-00-00-00-01, false"})
    void lineWithADefaultCircuitId_doesNotGetAnothersAddressByAReusedSessionId(String mac, boolean hasStarted) {
        String[] alike = {"Calling-Station-Id", mac, "NAS-Port-Id", "ether2", "ADSL-Agent-Circuit-Id", "eth 1/1/1"};
        RadiusLine first = line("cpe", 1)
                .with(alike)
                .with("ADSL-Agent-Remote-Id", "dslam-a")
                .up();
        http.cluster.passSeconds(300);
        first.with(ID, "R1").login();
        if (hasStarted) {
            first.report("Start");
        }
        http.cluster.passSeconds(10);

        RadiusLine second = line("cpe", 2).with(alike).with("ADSL-Agent-Remote-Id", "dslam-b", ID, "S1");

        assertThat(second.login().ip()).isNotEqualTo(first.ip());
    }

    @Test
    void reauthenticationWithANewRemoteId_keepsItsAddressAfterALateDuplicateOfAnEarlierLogin() {
        RadiusLine line = line("jane", 1).with("ADSL-Agent-Circuit-Id", "olt-1 1/1", "ADSL-Agent-Remote-Id", "plan-1");
        String ip = line.up().with(ID, "S2").up().ip();
        http.cluster.passSeconds(1);
        line.login(ID, "S1");
        http.cluster.passSeconds(10);

        assertThat(line.login("ADSL-Agent-Remote-Id", "plan-2").ip()).isEqualTo(ip);
    }

    /** After 20 s the login gets the held address, and after 8,000 s a new lease. */
    @ParameterizedTest
    @ValueSource(ints = {20, 8_000})
    void duplicateStopFromAClockIn1970_doesNotEndTheNextLoginWithTheSameId(int offlineSeconds) {
        long slow = http.cluster.clockMillis.get() / 1_000 - 100;
        RadiusLine line = line("jane", 1).login().report("Start", "Event-Timestamp", secondsAgo(slow));
        http.cluster.passSeconds(900);
        String[] stop = {"Acct-Session-Time", "900", "Event-Timestamp", secondsAgo(slow)};
        line.report("Stop", stop);
        http.cluster.passSeconds(offlineSeconds);
        line.login();
        http.cluster.passSeconds(1);

        assertThat(line.report("Stop", stop).leased()).containsExactly(true);
    }

    /** Each pool of the group has room for one of the two leases. */
    @ParameterizedTest
    @ValueSource(strings = {"v4", "group"})
    void stopWithoutAnAddress_doesNotEndTwoLoginsOnOnePort(String pool) {
        http.pool("a", "10.1.0.0/30", "\"ttl\":3600");
        http.pool("b", "10.2.0.0/30", "\"ttl\":3600");
        http.post("/api/v1/groups", "{\"id\":\"group\",\"pools\":[\"a\",\"b\"]}");
        String[] bearer = {"3GPP-IMSI", "262011234567890", "NAS-Port", "7"};
        RadiusLine first =
                bare(1, bearer).query("pool_id=" + pool).login(ID, "", "Packet-Authentication-Vector", "0x01");
        http.cluster.passSeconds(2);
        RadiusLine second =
                bare(2, bearer).query("pool_id=" + pool).login(ID, "", "Packet-Authentication-Vector", "0x02");
        assertThat(second.ip()).isNotEqualTo(first.ip());

        first.report("Start", "Framed-IP-Address", "");
        http.cluster.passSeconds(1);
        first.report("Stop", "Framed-IP-Address", "", "Acct-Session-Time", "1");

        assertThat(second.leased()).containsExactly(true);
    }

    /** A report that reallocates an address gives the second line the identity that the first has in the other pool. */
    @Test
    void linesWithOneIdentityInTwoPoolsOfAGroup_areAdmittedAgain() {
        int other = createGroupInOneSegment();
        String query = "pool_id=group,pd&partial_login=admit";
        String reported = "10.1." + other + ".4";
        line("cpe", 1).query("pool_id=group").up();
        RadiusLine second = line("cpe", 2)
                .query(query)
                .report("Interim-Update", "Framed-IP-Address", reported, "Acct-Session-Time", "500");
        http.cluster.passSeconds(60);

        second.with(ID, "R2").login();

        assertThat(second.prefix()).isNotEmpty();
        assertThat(second.ip()).isEqualTo(reported);
    }

    @Test
    void redial_findsItsLease_althoughAStaticLineHasItsIdentityInAnotherPool() {
        RadiusLine line = line("cpe", 1)
                .query("pool_id=other" + createGroupInOneSegment())
                .up();
        String own = line.ip();
        line("cpe", 2).query("pool_id=group").login("reply:Framed-IP-Address", "10.0.0.5");

        line.query("pool_id=group,pd&partial_login=admit").login(ID, "again");

        assertThat(line.ip()).isEqualTo(own);
    }

    @Test
    void reauthentication_keepsItsAddress_afterAFailedLoginOnAnotherPort() {
        line("ann", 3).query("pool_id=pd").up();
        line("bob", 4).query("pool_id=pd").up();
        String[] sim = {"3GPP-IMSI", "001010000000001"};
        RadiusLine online = bare(1, sim).with("NAS-Port", "2").up();
        String own = online.login().ip();
        http.cluster.passSeconds(60);
        RadiusLine failing = bare(2, sim).query("pool_id=v4,pd").with("NAS-Port", "3", "reply:Framed-IP-Address", own);

        assertThat(failing.access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(online.login().ip()).isEqualTo(own);
    }

    /** Groups the pool v4 with a new pool of its segment, and returns the number in that pool's id. */
    private int createGroupInOneSegment() {
        int other = 0;
        do {
            other++;
            http.pool("other" + other, "10.1." + other + ".0/29", "\"ttl\":3600");
        } while (http.cluster.directory.byId("other" + other).segment()
                != http.cluster.directory.byId("v4").segment());
        http.post("/api/v1/groups", "{\"id\":\"group\",\"pools\":[\"v4\",\"other" + other + "\"]}");
        return other;
    }

    /** Nexus has missed the first session's Stop and the second session's login, as after a restore. */
    @ParameterizedTest
    @CsvSource({"allow", "reject"})
    void reauthentication_keepsItsAddress_althoughItsLineHasAnOlderLeaseInTheGroup(String secondLine) {
        http.pool("other", "10.1.0.0/29", "\"ttl\":3600");
        http.post("/api/v1/groups", "{\"id\":\"group\",\"pools\":[\"v4\",\"other\"]}");
        String query = "pool_id=group&second_line=" + secondLine;
        line("cpe", 1).query(query).up();
        http.cluster.passSeconds(120);
        RadiusLine running = line("cpe", 1)
                .query(query)
                .with(ID, "next")
                .report("Interim-Update", "Framed-IP-Address", "10.1.0.4", "Acct-Session-Time", "60");

        assertThat(running.login().ip()).isEqualTo("10.1.0.4");
    }

    /** The first line's abandoned login stays listed, but the port in the lease is now one of the second BNG. */
    @Test
    void staticAddress_isRefusedToAnEqualPortOfAnotherBng() {
        String[] alike = {"NAS-Port", "1", "reply:Framed-IP-Address", "10.0.0.5"};
        RadiusLine first = bare(1, alike).login();
        http.cluster.passSeconds(60);
        bare(2, alike)
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .login()
                .report("Start", "Framed-IP-Address", "10.0.0.5");

        assertThat(first.access(ID, "R1").text("reason")).isEqualTo("ADDRESS_TAKEN");
    }

    @ParameterizedTest
    @CsvSource({"eth 1/1/1, 20", "eth 1/1/2, 0"})
    void lateReportOfAnEarlierSession_doesNotGiveTheAddressToALineThatReusesItsId(String portId, String delay) {
        String[] alike = {CALLER, "02-AA-00-00-00-01", "ADSL-Agent-Circuit-Id", "eth 0/1"};
        RadiusLine first = line("cpe", 1)
                .with(alike)
                .with("ADSL-Agent-Remote-Id", "dslam-a")
                .up();
        http.cluster.passSeconds(300);
        first.with(ID, "R1").up();
        http.cluster.passSeconds(10);
        first.report("Interim-Update", ID, "S1", "Acct-Delay-Time", delay);

        RadiusLine second =
                line("cpe", 2).with(alike).with("ADSL-Agent-Remote-Id", "dslam-b", "NAS-Port-Id", portId, ID, "S1");

        assertThat(second.login().ip()).isNotEqualTo(first.ip());
    }

    @Test
    void requestThatShowsNothing_doesNotRepeatTheLoginOfAnotherPort() {
        RadiusLine waiting = bare(1, "NAS-Port", "2").login(ID, "");

        assertThat(bare(2, "NAS-Port", "0").login(ID, "").ip()).isNotEqualTo(waiting.ip());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Acct-Delay-Time", "Event-Timestamp"})
    void heldUpStop_doesNotEndASessionThatCouldNotClaimItsLogin(String attribute) {
        RadiusLine line = line("jane", 1).query("pool_id=witness");
        RadiusLine witness = witness(180);
        line.login(ID, "").report("Start").report("Stop");
        http.cluster.passSeconds(20);
        line.login(ID, "").report("Start");
        pass(5, 60, line, witness);

        assertThat(line.report("Stop", attribute, attribute.equals("Acct-Delay-Time") ? "320" : secondsAgo(320))
                        .leased())
                .containsExactly(true);
        assertThat(line.report("Stop").leased()).containsExactly(false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bng-1", "bng-2"})
    void replayedReportOfTheSessionBeforeARedial_isNoConflict(String bng) {
        RadiusLine before = line("jane", 1).with(CIRCUIT, "olt1 1/1").up();
        http.cluster.passSeconds(100);
        RadiusLine line = line("jane", 1)
                .with(CIRCUIT, "olt1 1/1", ID, "S2", "NAS-Identifier", bng)
                .up();
        pass(1, 60, line);

        before.report("Interim-Update", "Acct-Delay-Time", "100");

        assertThat(conflicts()).isZero();
        assertThat(line.with(ID, "S3").login().ip()).isEqualTo(before.ip());
    }

    @Test
    void clonedMacOnAnotherPort_isNoMove_ifOnlyTheProxyDiffers() {
        String[] clone = {CALLER, "02:00:00:00:00:01", "Packet-Src-IP-Address", "203.0.113.1"};
        line("cpe", 1).with(clone).with(STATIC).up();
        RadiusLine dynamic = line("other", 2).with(clone).up();
        http.cluster.passSeconds(3_000);

        String[] secondProxy = {"Packet-Src-IP-Address", "203.0.113.2"};
        assertThat(line("cpe", 3).with(clone).with(STATIC).access(secondProxy).text("reason"))
                .isEqualTo("ADDRESS_TAKEN");
        assertThat(line("other", 4).with(clone).login(secondProxy).ip()).isNotEqualTo(dynamic.ip());
    }

    @Test
    void reusedIdOfASupersededSession_provesNothing() {
        RadiusLine first = bare(1, CALLER, "02:00:00:00:00:01").up();
        http.cluster.passSeconds(3_000);
        RadiusLine clone = bare(2, CALLER, "02:00:00:00:00:01").with(SECOND_BNG).up();
        assertThat(clone.ip()).as("the first BNG is silent").isEqualTo(first.ip());

        assertThat(first.login().ip()).isNotEqualTo(clone.ip());
    }

    @Test
    void loginThatNeverStarted_losesItsClaimToALineWithoutIdentity() {
        RadiusLine failed = line("vpn", 1).with(STATIC).login();
        http.cluster.passSeconds(30);
        bare(2).with(STATIC).up();

        assertThat(failed.access(ID, "S3").text("reason")).isEqualTo("ADDRESS_TAKEN");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Start", "Interim-Update"})
    void sessionThatReusesTheIdOfOneWithALostStop_isNoConflict(String firstReport) {
        RadiusLine line = line("jane", 1).login(ID, "").report("Start");
        http.cluster.passSeconds(10);
        pass(1, 60, line.login(ID, "").with(ID, "S2").report("Start"));
        http.cluster.passSeconds(10);
        line.login(ID, "").with(ID, "S1");
        http.cluster.passSeconds(60);

        line.report(firstReport, "Acct-Session-Time", firstReport.equals("Start") ? "" : "60");

        assertThat(conflicts()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "Calling-Station-Id, pptpd, vpn, 1",
        "Calling-Station-Id, 198.51.100.7, vpn, 1",
        "NAS-Port, 7, vpn, 1",
        "Calling-Station-Id, pptpd, bob, 0",
        "Calling-Station-Id, 02-AA-00-00-00-01, vpn, 0"
    })
    void reportUnderANewName_conflictsIfOnlyASharedAttributeAgrees(
            String attribute, String value, String firstReportedName, long expected) {
        RadiusLine holder = bare(1, attribute, value).login().report("Start", "User-Name", firstReportedName);

        bare(2, attribute, value)
                .accounting(
                        "Interim-Update",
                        "Acct-Session-Time",
                        "600",
                        "User-Name",
                        "bob",
                        "Framed-IP-Address",
                        holder.ip());

        assertThat(conflicts()).isEqualTo(expected);
    }

    @Test
    void renameThatStartsANewSession_keepsTheLease() {
        RadiusLine line = bare(1, "NAS-Port", "7").up();
        http.cluster.passSeconds(30);
        bare(2, "NAS-Port", "7").accounting("Start", "User-Name", "renamed", "Framed-IP-Address", line.ip());
        line.report("Stop");
        assertThat(conflicts()).isZero();
        assertThat(RadiusLine.holder(http, line.ip())).isEqualTo("vpn");
    }

    @ParameterizedTest
    @CsvSource({"S1", "''"})
    void sessionWhoseNameChanges_keepsItsLease(String sessionId) {
        RadiusLine line = bare(1, "NAS-Port", "7", "Acct-Session-Id", sessionId).up();

        line.report("Interim-Update", "User-Name", "renamed");

        assertThat(conflicts()).isZero();
        assertThat(RadiusLine.holder(http, line.ip())).isEqualTo("vpn");
    }

    @Test
    void idThatAStrayReportHasListed_provesNothing() {
        RadiusLine holder = bare(1, CALLER, "pptpd").up();
        bare(2, CALLER, "pptpd").report("Interim-Update", "Framed-IP-Address", holder.ip());

        assertThat(bare(2, CALLER, "pptpd").login().ip()).isNotEqualTo(holder.ip());
        assertThat(holder.ip()).isEqualTo(holder.login().ip());
    }

    @Test
    void oneLinePolicy_holdsAcrossThePoolsOfAGroup() {
        http.pool("tiny", "10.1.0.0/30", "\"ttl\":3600");
        assertThat(http.post("/api/v1/groups", "{\"id\":\"all\",\"pools\":[\"tiny\",\"v4\"]}")
                        .status())
                .isEqualTo(201);
        line("jane", 1).query("pool_id=all&second_line=reject").up();

        for (int number = 2; number <= 9; number++) {
            assertThat(line("jane", number)
                            .query("pool_id=all&second_line=reject")
                            .access()
                            .text("reason"))
                    .isEqualTo("SUBSCRIBER_LIMIT");
        }
    }

    @Test
    void replayedReportFromJustAfterTheNextLogin_isNoConflict() {
        RadiusLine before = line("jane", 1).up();
        http.cluster.passSeconds(10);
        pass(2, 60, line("jane", 1).with(ID, "S2").up());

        before.report("Interim-Update", "Acct-Delay-Time", "118");

        assertThat(conflicts()).isZero();
    }

    @Test
    void stopThatOvertakesItsStart_leavesALeaseThatOnlyTheNextLoginHas() {
        RadiusLine line = line("jane", 1).login(ID, "");

        line.query("pool_id=v4,pd").login(ID, "").report("Stop", "Delegated-IPv6-Prefix", "");

        assertThat(line.leased()).containsExactly(true, true);
    }

    @Test
    void loginWhoseStartHasAnotherName_isNotTakenForOneThatNeverStarted() {
        bare(1).with(STATIC).login(ID, "", VECTOR, "0x01").accounting("Start", "User-Name", "wholesale");
        http.cluster.passSeconds(30);

        assertThat(bare(2, "NAS-Port", "2").with(STATIC).access().status()).isEqualTo(409);
    }

    @Test
    void stopFromASlowClock_endsASessionThatHasNoLoginOfItsOwn() {
        RadiusLine line =
                line("jane", 1).with("Event-Timestamp", secondsAgo(900)).up().report("Start", ID, "H1");

        assertThat(line.report("Stop").report("Stop", ID, "H1").leased()).containsExactly(false);
    }

    @Test
    void reportUnderAnotherName_belongsToTheLoginWithoutIdentityWhoseAddressItNames() {
        http.radiusTransport = http::post; // only rlm_rest can omit the Request Authenticator
        RadiusLine line = bare(1).query("pool_id=v4,pd").login(ID, "").with("User-Name", "wholesale");

        line.report("Start", "Delegated-IPv6-Prefix", "");

        assertThat(line.report("Stop", "Delegated-IPv6-Prefix", "").leased()).containsExactly(false, false);
    }

    @Test
    void cloneAtTheFormerBngOfOneName_doesNotGetTheAddressOfAReportingSession() {
        RadiusLine former = line("cpe", 1).query("pool_id=witness");
        witness(180);
        former.up();
        http.cluster.passSeconds(600);
        RadiusLine moved = line("cpe", 1)
                .query("pool_id=witness")
                .with("NAS-IP-Address", "192.0.2.2", ID, "M1")
                .up();
        assertThat(moved.ip()).isEqualTo(former.ip());
        pass(1, 60, moved);

        assertThat(former.login(ID, "R1").ip()).isNotEqualTo(moved.ip());
    }

    /** The live session reports first, so it claims the oldest login. */
    @Test
    void replayedReportsInTurnsWithTheNextSession_areNoConflict() {
        RadiusLine ended = line("jane", 1).login(ID, "", VECTOR, "0x01");
        http.cluster.passSeconds(2);
        ended.login(ID, "", VECTOR, "0x02");
        http.cluster.passSeconds(100);
        RadiusLine live =
                line("jane", 1).with(ID, "S2").login(ID, "", VECTOR, "0x03").report("Start");
        http.cluster.passSeconds(60);

        ended.report("Interim-Update", "Acct-Session-Time", "60", "Acct-Delay-Time", "100");
        live.report("Interim-Update", "Acct-Session-Time", "60");

        assertThat(conflicts()).isZero();
        assertThat(live.login(ID, "", VECTOR, "0x04").ip()).isEqualTo(ended.ip());
    }

    @Test
    void reportUnderAnotherName_belongsToALoginThatOnlyItsAuthenticatorIdentifies() {
        RadiusLine line = bare(1).login(ID, "", VECTOR, "0x01").with("User-Name", "wholesale");

        assertThat(line.report("Start").report("Stop").leased()).containsExactly(false);
    }

    @Test
    void startWithMoreLineAttributesThanItsLogin_keepsNoPrefixOfAnotherLine() {
        RadiusLine first = bare(1).query("pool_id=v4,pd").up();

        bare(2).query("pool_id=v4,pd")
                .login()
                .report("Start", "3GPP-IMSI", "001010000000002", "Delegated-IPv6-Prefix", "");

        assertThat(first.report("Stop").leased()).containsExactly(false, false);
    }

    @Test
    void lateStart_claimsNoLoginInAPoolThatMissedItsStop() {
        RadiusLine ended = line("jane", 1).login(ID, "", VECTOR, "0x01").report("Stop");
        RadiusLine next = line("jane", 1).query("pool_id=v4,pd").login(ID, "", VECTOR, "0x02");

        ended.report("Start").report("Stop");

        assertThat(next.leased()).containsExactly(true, true);
    }

    @Test
    void sessionIdThatPortZeroReuses_doesNotLeaveTheAddressToTheFormerPort() {
        bare(1, "NAS-Port", "1").with(STATIC).up();
        http.cluster.passSeconds(100);
        bare(1, "NAS-Port", "0").with(STATIC).up();

        assertThat(bare(2, "NAS-Port", "1").with(STATIC).access().status()).isEqualTo(409);
    }

    @Test
    void cloneOnAnotherPortInAnotherPool_doesNotKeepAStopFromReleasing() {
        http.pool("other", "10.1.0.0/29", "\"ttl\":3600");
        RadiusLine clone = line("cpe", 2)
                .with(CALLER, "02-AA-00-00-00-01")
                .query("pool_id=other")
                .up();
        RadiusLine line = line("cpe", 1).login(ID, "", VECTOR, "0x01");

        line.report("Start", "Framed-IP-Address", "").report("Stop", "Framed-IP-Address", "");

        assertThat(line.leased()).containsExactly(false);
        assertThat(clone.leased()).containsExactly(true);
    }

    /** Pins a limit that the FreeRADIUS guide states: nothing leads these reports to the pool that remembers their Stop. */
    @Test
    void lateStartAndStopWithoutAddressOrDate_endTheNextLoginInAnotherPool() {
        http.pool("other", "10.1.0.0/29", "\"ttl\":3600");
        RadiusLine ended = line("jane", 1).login(ID, "", VECTOR, "0x01").report("Stop", "Framed-IP-Address", "");
        RadiusLine next = line("jane", 1).query("pool_id=other").login(ID, "", VECTOR, "0x02");

        ended.report("Start", "Framed-IP-Address", "").report("Stop", "Framed-IP-Address", "");

        assertThat(next.leased()).containsExactly(false);
    }
}
