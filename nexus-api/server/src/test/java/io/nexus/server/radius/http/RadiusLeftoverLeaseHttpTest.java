package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a line that has a leftover lease: one that it no longer uses, and that its next login could not take over
 * because the packets left a doubt.
 */
class RadiusLeftoverLeaseHttpTest extends RadiusSessionTestBase {
    private static final String[] SECOND_BNG = {"NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2"};

    /** Seed 6109 of the basic simulation model: the redial at the end got the leftover lease. */
    @Test
    void reportsWithClass_doNotKeepALeftoverInAnotherPool_andARedialKeepsItsAddress() {
        http.pool("other", "10.1.0.0/29", "\"ttl\":3600");
        RadiusLine witness = witness(3600);
        RadiusLine leftover = line("cpe", 1).query("pool_id=other").login();
        RadiusLine moved = line("cpe", 1).with(SECOND_BNG).with(ID, "S2").login();
        String ip = moved.ip();
        moved.with("Class", moved.classValue());

        for (int i = 0; i < 4; i++) {
            moved.report(i == 0 ? "Start" : "Interim-Update", "Framed-IP-Address", "");
            pass(1, 1_200, witness);
        }

        assertThat(leftover.leased()).containsExactly(false);
        assertThat(moved.with(ID, "S3", "Class", "").login().ip()).isEqualTo(ip);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Start", "Interim-Update"})
    void reportWithClass_doesNotKeepTheLeaseOfALookAlike(String type) {
        String[] constantPort = {"Calling-Station-Id", "", "NAS-Port-Id", "", "NAS-Port", "1"};
        RadiusLine first = line("cpe", 1).with(constantPort).up();
        RadiusLine second = line("cpe", 2).with(constantPort).login();

        second.report(type, "Framed-IP-Address", "", "Class", second.classValue());

        assertThat(first.report("Stop").leased()).containsExactly(false);
        assertThat(second.leased()).containsExactly(true);
    }

    @Test
    void oneLinePolicy_acceptsADeviceThatHasLeftLeasesAtTwoBngs() {
        RadiusLine line = line("jane", 1).query("pool_id=v4&second_line=reject").up();
        line.with(SECOND_BNG).up();

        line.with("NAS-Identifier", "bng-3", "NAS-IP-Address", "192.0.2.3");

        assertThat(line.access().status()).isEqualTo(200);
    }

    @Test
    void reauthenticationAndRedial_getTheLeaseInUse() {
        RadiusLine line = line("jane", 1).login("Packet-Src-IP-Address", "203.0.113.1");
        String leftover = line.ip();
        http.cluster.passSeconds(10);
        String ip = line.with(ID, "S2")
                .login("Packet-Src-IP-Address", "203.0.113.2")
                .ip();
        line.with("Packet-Src-IP-Address", "203.0.113.1").report("Start");

        assertThat(ip).isNotEqualTo(leftover);
        assertThat(line.login().ip()).as("the same session").isEqualTo(ip);
        assertThat(line.login(ID, "S3").ip()).as("a new session").isEqualTo(ip);
    }

    @Test
    void reportThatNamesOnlyIpv4_doesNotKeepThePrefixOfALookAlike() {
        String[] sstp = {"Calling-Station-Id", "pptpd", "NAS-Port-Id", "", "NAS-Port", "1"};
        RadiusLine first = line("cpe", 1).query("pool_id=v4,pd").with(sstp).up();
        RadiusLine second = line("cpe", 2).query("pool_id=v4,pd").with(sstp).login();

        second.report("Start", "Delegated-IPv6-Prefix", "");

        assertThat(first.report("Stop").leased()).containsExactly(false, false);
        assertThat(second.report("Stop", "Delegated-IPv6-Prefix", "").leased()).containsExactly(false, false);
    }

    @Test
    void oneLinePolicy_isNotLiftedByALoginThatNeverStarted() {
        http.pool("other", "10.1.0.0/29", "\"ttl\":3600");
        line("jane", 1).login();
        http.cluster.passSeconds(30);
        line("jane", 2).query("pool_id=other&second_line=reject").up();

        assertThat(line("jane", 3)
                        .query("pool_id=v4&second_line=reject")
                        .access()
                        .text("reason"))
                .isEqualTo("SUBSCRIBER_LIMIT");
    }

    @Test
    void reauthentication_doesNotGetALeftoverInWhichItsReportsAreListed() {
        String[] sstp = {"Calling-Station-Id", "pptpd", "NAS-Port-Id", "", "NAS-Port", "1"};
        line("cpe", 1).with(sstp).login();
        RadiusLine line = line("cpe", 2).with(sstp).login();
        String ip = line.ip();

        line.report("Start", "Framed-IP-Address", "");
        for (int i = 0; i < 5; i++) {
            http.cluster.passSeconds(1_200);
            line.report("Interim-Update", "Framed-IP-Address", "");
        }

        assertThat(line.login().ip()).isEqualTo(ip);
    }

    @Test
    void reauthentication_getsTheLaterOfTwoLeasesWithItsSessionId() {
        RadiusLine line =
                line("jane", 1).with("Packet-Src-IP-Address", "203.0.113.1").up();
        http.cluster.passSeconds(40);
        String leftover = line.login(ID, "S2").ip();
        http.cluster.passSeconds(10);
        String ip = line.login("Packet-Src-IP-Address", "203.0.113.2").ip();

        assertThat(ip).isNotEqualTo(leftover);
        assertThat(line.login().ip()).isEqualTo(ip);
    }

    @Test
    void sessionThatClaimsAnEarlierLogin_keepsThePrefixOfItsOwn() {
        String vector = "Packet-Authentication-Vector";
        RadiusLine line = line("cpe", 1)
                .query("pool_id=v4,pd")
                .with(
                        "Calling-Station-Id",
                        "pptpd",
                        "reply:Framed-IP-Address",
                        "10.0.0.3",
                        "Framed-IP-Address",
                        "10.0.0.3");
        String unused = line.login(ID, "", vector, "0x01").prefix();
        http.cluster.passSeconds(10);
        assertThat(line.login(ID, "", vector, "0x02").prefix()).isNotEqualTo(unused);

        line.report("Start", "Delegated-IPv6-Prefix", "");
        RadiusLine witness = line("witness", 9).query("pool_id=v4").up();
        for (int i = 0; i < 5; i++) {
            pass(1, 1_200, witness);
            line.report("Interim-Update", "Delegated-IPv6-Prefix", "");
        }

        assertThat(RadiusLine.holder(http, line.prefix())).isEqualTo("cpe");
    }

    /** The lease has an IAID from the line's former BNG. A login without a Start keeps it beyond the Stop, and then lapses. */
    @Test
    void redialAfterAMove_getsItsLapsedLease() {
        RadiusLine other = line("cpe", 2).up();
        RadiusLine line = line("cpe", 1).with("Calling-Station-Id", "", "ADSL-Agent-Circuit-Id", "olt-1/1");
        String ip = line.login(SECOND_BNG).report("Start", SECOND_BNG).ip();
        line.login(ID, "unstarted").report("Stop", SECOND_BNG).with(ID, "moved").up();
        pass(2, 1_200, line, other);
        line.report("Stop");
        pass(2, 1_200, other);
        assertThat(RadiusLine.holder(http, ip)).isEqualTo("cpe");

        assertThat(line.login(ID, "again").ip()).isEqualTo(ip);
    }

    /** The user name has a second device, so the prefix does not move to the line's new BNG. */
    @Test
    void redial_prefersItsLatestPrefix_toALeftoverAtItsFormerBng() {
        http.pool("wide", "2001:db8:100::/48", "\"prefix\":56", "\"ttl\":3600");
        RadiusLine line = line("cpe", 1).query("pool_id=v4,wide").up();
        String leftover = line.prefix();
        line("cpe", 2).query("pool_id=wide").login();
        http.cluster.passSeconds(20);
        line.with(SECOND_BNG).with(ID, "moved").login().report("Start", "Delegated-IPv6-Prefix", "");
        String latest = line.prefix();
        http.cluster.passSeconds(10);

        assertThat(latest).isNotEqualTo(leftover);
        assertThat(line.login(ID, "again").prefix()).isEqualTo(latest);
    }

    @Test
    void lateDuplicateOfALogin_givesNoAddressToACloneThatReusesItsId() {
        RadiusLine line = line("cpe", 1).up();
        http.cluster.passSeconds(2);
        line.with(ID, "next").up();
        http.cluster.passSeconds(2);
        line.login(ID, "S1");

        RadiusLine clone = line("cpe", 1).login("NAS-Port-Id", "eth 1/1/2");

        assertThat(clone.ip()).isNotEqualTo(line.ip());
    }

    /** The login "next" may be a late duplicate. So may its Start. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reauthenticationWithANewRemoteId_outlastsALaterLogin(boolean starts) {
        RadiusLine line = line("cpe", 1)
                .with("Calling-Station-Id", "", "ADSL-Agent-Circuit-Id", "olt-1/1", "ADSL-Agent-Remote-Id", "plan-1")
                .up();
        String ip = line.ip();
        http.cluster.passSeconds(2);
        line.login(ID, "next");
        if (starts) {
            line.report("Start", ID, "next");
        }
        http.cluster.passSeconds(40);

        assertThat(line.login("ADSL-Agent-Remote-Id", "plan-2").ip()).isEqualTo(ip);
    }

    /** The line's BNG sends an Accounting-On although its sessions go on, and the clone's BNG falls silent. */
    @Test
    void reauthentication_prefersItsSuspectAddress_toTheLeaseOfAClone() {
        RadiusLine clone = line("cpe", 1).with(SECOND_BNG).up();
        RadiusLine line = line("cpe", 1).with(ID, "S2").up();
        String ip = line.ip();
        pass(2, 1_200, line, clone);
        pass(2, 1_200, line);
        http.cluster.passSeconds(20);
        RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1");
        assertThat(line.leased()).containsExactly(false);

        assertThat(line.login().ip()).isEqualTo(ip).isNotEqualTo(clone.ip());
    }

    /** The logins have no session id or Request Authenticator, so they have no number that would tell the lines apart. */
    @Test
    void reportsOfALineWithoutAPrefix_giveItNoClaimToItsClonesPrefix() {
        RadiusLine clone = line("cpe", 1)
                .query("pool_id=v4,pd")
                .with(SECOND_BNG)
                .login(ID, "")
                .report("Start");
        RadiusLine line = line("cpe", 1).with(ID, "S2").login(ID, "").report("Start");

        clone.report("Stop");

        assertThat(clone.leased()).containsExactly(false, false);
        assertThat(line.leased()).containsExactly(true);
    }
}
