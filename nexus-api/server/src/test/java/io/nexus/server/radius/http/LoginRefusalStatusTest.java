package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.PoolEntry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the status of a refused login. FreeRADIUS sends an Access-Reject after 409, and nothing after 503. */
class LoginRefusalStatusTest extends RadiusHttpTestBase {
    @ParameterizedTest
    @CsvSource({
        "auto, Framed-Protocol PPP, 409",
        "auto, Framed-IP-Address 255.255.255.254, 409",
        "auto, Framed-IP-Address 10.0.0.5, 503",
        "auto, Delegated-IPv6-Prefix 2001:db8::/56, 503",
        "auto, Class 0x01, 503",
        "auto, Service-Type Authorize-Only, 503",
        "auto, ERX-Dhcp-Mac-Addr 0200.0000.0001, 503",
        "auto, Huawei-User-Mac 02:00:00:00:00:01 Framed-Protocol PPP, 409",
        "auto, Cisco-AVPair client-mac-address=0200.0000.0001, 503",
        "auto, Cisco-AVPair client-mac-address=0200.0000.0001 Framed-Protocol PPP, 409",
        "auto, reply:Termination-Action RADIUS-Request, 503",
        "auto, reply:Termination-Action Default, 409",
        "auto, NAS-Port-Type Ethernet, 409",
        "true, Framed-Protocol PPP, 503",
        "false, Framed-IP-Address 10.0.0.5, 409",
        ", Framed-Protocol PPP, 503"
    })
    void unknownSession_isRejectedUnlessItMayBeRunning(String setting, String attributes, int status) {
        loseWrites();

        HttpFixture.Answer answer = line("ann", 1)
                .query("pool_id=v4" + (setting == null ? "" : "&reauthenticates=" + setting))
                .access(attributes.split(" ", -1));

        assertThat(answer.text("reason")).isEqualTo("SEGMENT_RECOVERING");
        assertThat(answer.status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"S1, 200", "redial, 409", "'', 503"})
    void restoredLine_isRejectedOnlyUnderANewSessionId(String id, int status) {
        RadiusLine ann = line("ann", 1).query("pool_id=v4&reauthenticates=auto").up();
        loseWrites();

        assertThat(ann.access(ID, id).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"S1, 503", "redial, 409"})
    void fullPoolOfAnotherFamily_rejectsNoRunningSession(String id, int status) {
        RadiusLine ann = line("ann", 1).query("pool_id=v4").up();
        line("bob", 2).query("pool_id=pd").up();
        line("cy", 3).query("pool_id=pd").up();

        HttpFixture.Answer answer =
                ann.query("pool_id=v4,pd&reauthenticates=false").access(ID, id);

        assertThat(answer.text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(answer.status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "Interim-Update, Acct-Session-Id S1, NAS-Identifier bng-1, 503",
        "Interim-Update, Acct-Session-Id S1, NAS-Identifier bng-2, 409",
        "Interim-Update, Acct-Session-Id S1, Framed-Protocol PPP, 409",
        "Interim-Update, Acct-Session-Id redial, NAS-Identifier bng-1, 409",
        "Interim-Update, Class 0x01, NAS-Identifier bng-1, 409",
        "Start, Acct-Session-Id S1, NAS-Identifier bng-1, 409"
    })
    void unknownSession_getsNoAnswer_onceItsBngHasReauthenticatedWithoutASign(
            String lastReport, String ofKnownSession, String ofUnknownSession, int status) {
        RadiusLine ann = line("ann", 1).query("pool_id=v4").up();
        http.cluster.passSeconds(60);
        ann.report(lastReport);
        loseWrites();
        ann.access(ofKnownSession.split(" ", -1));

        HttpFixture.Answer answer =
                line("bob", 2).query("pool_id=v4&reauthenticates=auto").access(ofUnknownSession.split(" ", -1));

        assertThat(answer.text("reason")).isEqualTo("SEGMENT_RECOVERING");
        assertThat(answer.status()).isEqualTo(status);
    }

    /** The user has moved to another line since the backup, so the lease that refuses the request is out of date. */
    @ParameterizedTest
    @CsvSource({
        "v4&second_line=reject, '', 0x01, 503",
        "v4&second_line=reject, '', '', 409",
        "pd&second_line=reject, '', 0x01, 503",
        "v4, 10.0.0.5, 0x01, 503",
        "v4, 10.0.0.5, '', 409"
    })
    void restoredLeaseOfAnotherLine_rejectsNoSessionThatMayBeRunning(
            String query, String staticAddress, String classValue, int status) {
        line("ann", 1).with("reply:Framed-IP-Address", staticAddress).up();
        loseWrites();

        HttpFixture.Answer answer = line("ann", 2)
                .query("reauthenticates=auto&pool_id=" + query)
                .access("reply:Framed-IP-Address", staticAddress, "Class", classValue);

        assertThat(answer.status()).as(answer.body()).isEqualTo(status);
    }

    private void loseWrites() {
        http.cluster.passSeconds(60);
        PoolEntry pool = http.cluster.directory.byId("v4");
        http.cluster
                .router
                .submit(pool.segment(), 1, new LearningCommand.Begin(pool.instance(), 1, 0, 0, 0), Long.MAX_VALUE)
                .join();
    }
}
