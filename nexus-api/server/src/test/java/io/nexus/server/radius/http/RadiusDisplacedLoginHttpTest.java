package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.MetricNames;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.SessionCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a displaced login: its Start was lost, so another line of the user name was granted its static address. */
class RadiusDisplacedLoginHttpTest extends RadiusHttpTestBase {
    private static final String ADDRESS = "10.0.0.3";
    private static final String FIRST_DYNAMIC = "10.0.0.2";

    private RadiusLine staticLine(int number) {
        return line("cpe", number).with("reply:Framed-IP-Address", ADDRESS);
    }

    private RadiusLine loginWithoutStart() {
        RadiusLine line = staticLine(1).login();
        http.cluster.passSeconds(40);
        return line;
    }

    @ParameterizedTest
    @ValueSource(strings = {"Class", "Framed-IP-Address", "neither"})
    void report_returnsTheAddressToItsLine(String reference) {
        RadiusLine first = loginWithoutStart();
        RadiusLine second = staticLine(2).login();
        http.cluster.router.reload();

        first.report(
                "Interim-Update",
                "Class",
                reference.equals("Class") ? first.classValue() : "",
                "Framed-IP-Address",
                reference.equals("Framed-IP-Address") ? ADDRESS : "");

        assertThat(second.access().status()).as("retransmitted").isEqualTo(409);
        assertThat(second.access(ID, "R2").status()).as("redialled").isEqualTo(409);
        assertThat(first.access().status()).isEqualTo(200);
    }

    @Test
    void rollback_returnsTheAddressToItsLine() {
        RadiusLine first = loginWithoutStart();
        int prefixes = http.cluster.directory.byId("pd").instance();
        http.cluster.router.fail(command -> SessionCommand.Login.unwrap(command) instanceof Command.Allocate allocate
                && allocate.instance() == prefixes);

        assertThat(staticLine(2).query("pool_id=v4,pd").access().status()).isEqualTo(503);

        first.report("Interim-Update", "Framed-IP-Address", ADDRESS);
        assertThat(staticLine(2).access().status()).isEqualTo(409);
    }

    @Test
    void lateReports_leaveTheAddressToTheLineThatHasStarted() {
        RadiusLine first = loginWithoutStart().with("Framed-IP-Address", ADDRESS);
        RadiusLine second = staticLine(2).with("Framed-IP-Address", ADDRESS).up();

        first.accounting("Start", "Acct-Delay-Time", "40");

        assertThat(first.access(ID, "R1").status()).isEqualTo(409);
        first.report("Stop");
        assertThat(RadiusLine.holder(http, ADDRESS)).isEqualTo("cpe");
        assertThat(second.access().status()).isEqualTo(200);
    }

    @Test
    void sessionWithoutLogin_keepsTheLineWithALateStartFromTheAddress() {
        RadiusLine first = loginWithoutStart().with("Framed-IP-Address", ADDRESS);
        RadiusLine second = staticLine(2).with("Framed-IP-Address", ADDRESS).up();
        first.accounting("Start", "Acct-Delay-Time", "40");
        line("cpe", 2).with(ID, "F2").accounting("Start");
        second.report("Stop");

        assertThat(first.access(ID, "R1").status()).isEqualTo(409);
    }

    @Test
    void redial_isRefusedWhileTheOtherLineHasReportedLast() {
        RadiusLine first = loginWithoutStart().with("Framed-IP-Address", ADDRESS);
        RadiusLine second = staticLine(2).with("Framed-IP-Address", ADDRESS).up();
        http.cluster.passSeconds(60);
        first.accounting("Interim-Update");

        assertThat(second.access(ID, "R2").status()).as("redialled").isEqualTo(409);
        assertThat(second.access().status()).as("authenticated again").isEqualTo(200);
    }

    @Test
    void redial_isAcceptedAfterAnOlderReportOfTheOtherLine() {
        RadiusLine first = loginWithoutStart().with("Framed-IP-Address", ADDRESS);
        RadiusLine second = staticLine(2).with("Framed-IP-Address", ADDRESS).up();
        http.cluster.passSeconds(60);
        first.accounting("Start", "Acct-Delay-Time", "100");

        assertThat(second.access(ID, "R2").status()).isEqualTo(200);
    }

    @Test
    void twoLinesThatReport_areAConflict() {
        RadiusLine first = loginWithoutStart().with("Framed-IP-Address", ADDRESS);
        RadiusLine second = staticLine(2).with("Framed-IP-Address", ADDRESS).up();

        first.accounting("Interim-Update");

        assertThat(http.cluster
                        .meters
                        .counter(MetricNames.ADDRESS_CONFLICTS, "pool", "v4")
                        .getCount())
                .isOne();
        second.report("Stop");
        assertThat(second.access(ID, "R2").status()).isEqualTo(409);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releaseOfTheOtherLinesBng_leavesTheAddressInUse(boolean secondStarts) {
        RadiusLine first = loginWithoutStart().with("Framed-IP-Address", ADDRESS);
        RadiusLine second = staticLine(2)
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2", "Framed-IP-Address", ADDRESS)
                .login();
        if (secondStarts) {
            second.report("Start");
        }
        first.accounting("Interim-Update");

        assertThat(http.post("/api/v1/gateways/bng-2/release", "{}").status()).isEqualTo(200);
        http.cluster.passSeconds(1);

        assertThat(RadiusLine.holder(http, ADDRESS)).isEqualTo("cpe");
    }

    @Test
    void redialForAnyAddress_avoidsTheOneThatBothLinesReport() {
        RadiusLine first = loginWithoutStart().with("Framed-IP-Address", ADDRESS);
        staticLine(2).with("Framed-IP-Address", ADDRESS).up();
        first.accounting("Interim-Update");

        assertThat(line("cpe", 2).login(ID, "R2").ip()).isNotEqualTo(ADDRESS);
    }

    @Test
    void redialForAnyAddress_avoidsTheOneThatTheOtherLineMayStillUse() {
        startTakeoverAtSecondBng();
        RadiusLine.restart(http, "NAS-Identifier", "bng-2");
        http.cluster.router.reload();

        assertThat(line("cpe", 1).login(ID, "R1").ip()).isNotIn("", FIRST_DYNAMIC);
    }

    @Test
    void reportOfTheDisplacedLogin_keepsTheRedialFromTheAddress() {
        startTakeoverAtSecondBng();
        RadiusLine.restart(http, "NAS-Identifier", "bng-2");
        line("cpe", 1).report("Start");

        assertThat(line("cpe", 1).login(ID, "R1").ip()).isNotIn("", FIRST_DYNAMIC);
    }

    /** The further session has another id than the displaced login, so it does not claim that login. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void furtherSession_keepsTheRedialFromTheAddressAfterTheLoginHasLapsed(boolean stops) {
        startTakeoverAtSecondBng();
        RadiusLine.restart(http, "NAS-Identifier", "bng-2");
        RadiusLine further = line("cpe", 1).with(ID, "F1").report("Start");
        pass(6, 1_200, further);
        assertThat(RadiusLine.holder(http, FIRST_DYNAMIC)).isEqualTo("cpe");
        if (stops) {
            further.report("Stop");
        }
        http.cluster.router.reload();

        assertThat(line("cpe", 1).login(ID, "R1").ip()).isNotIn("", FIRST_DYNAMIC);
    }

    @Test
    void redialInAFullPool_getsTheAddressOnlyByAStaticReply() {
        startTakeoverAtSecondBng();
        for (int number = 3; number <= 6; number++) {
            line("user" + number, number).up();
        }
        RadiusLine.restart(http, "NAS-Identifier", "bng-2");

        assertThat(line("cpe", 1).access(ID, "R1").body()).contains("POOL_EXHAUSTED");
        assertThat(line("cpe", 1)
                        .access(ID, "R2", "reply:Framed-IP-Address", FIRST_DYNAMIC)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void redialForAnyAddress_keepsTheOneThatTheOtherLineHasStopped() {
        startTakeoverAtSecondBng().report("Stop");

        assertThat(line("cpe", 1).login(ID, "R1").ip()).isEqualTo(FIRST_DYNAMIC);
    }

    /** Line 1 gets a dynamic address and sends no Start. Returns line 2, which is online with it as a static address. */
    private RadiusLine startTakeoverAtSecondBng() {
        assertThat(line("cpe", 1).login().ip()).isEqualTo(FIRST_DYNAMIC);
        http.cluster.passSeconds(40);
        RadiusLine second = line("cpe", 2)
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .with("reply:Framed-IP-Address", FIRST_DYNAMIC, "Framed-IP-Address", FIRST_DYNAMIC)
                .up();
        http.cluster.passSeconds(30);
        return second;
    }

    @Test
    void restartOfTheBngOfBothLines_freesTheAddress() {
        RadiusLine first = loginWithoutStart().with("Framed-IP-Address", ADDRESS);
        staticLine(2).with("Framed-IP-Address", ADDRESS).up();
        first.accounting("Interim-Update");
        http.cluster.passSeconds(60);

        RadiusLine.restart(http, "NAS-Identifier", "bng-1");

        assertThat(staticLine(1).access(ID, "R1").status()).isEqualTo(200);
    }
}
