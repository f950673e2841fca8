package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.SessionCommand.Report;
import io.nexus.statemachine.model.SessionReport.Flag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests in which pools a Start may <em>claim</em> a login without a session id, so that its Stop ends that login too. */
class RadiusLoginClaimHttpTest extends RadiusHttpTestBase {
    /** The node sees what a replica shows that lags behind the line's second login: only a suspect address. */
    @ParameterizedTest
    @CsvSource({"'', true", "02-AA-00-00-00-01, false"})
    void start_mayClaimAtItsSuspectAddress_unlessALeaseHasItsMacAddress(String otherMac, boolean mayClaim) {
        http.pool("other", "10.1.0.0/29", "\"ttl\":3600");
        RadiusLine line = line("cpe", 1).up().report("Stop", "Framed-IP-Address", "");
        line("cpe", 2)
                .query("pool_id=other")
                .with("Calling-Station-Id", otherMac, "NAS-Port-Id", "")
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .up();
        http.cluster.router.drainSubmitted();

        line.report("Start", ID, "R1", "Framed-IP-Address", "");

        assertThat(http.cluster.router.drainSubmitted())
                .filteredOn(Report.class::isInstance)
                .map(command -> !((Report) command).report().is(Flag.CONTINUED))
                .containsExactly(true, mayClaim);
    }

    /** The login shows only a port and the reports only a MAC address, so only the IPv4 lease ties them to the prefix. */
    @Test
    void suspectPrefixOfTheDevice_doesNotHideItsLeaseFromReports() {
        line("cpe", 1).query("pool_id=pd").up();
        http.cluster.passSeconds(60);
        RadiusLine.restart(http, "NAS-Identifier", "bng-1");
        http.cluster.passSeconds(60);
        RadiusLine redial = line("cpe", 1).query("pool_id=v4,pd").login(ID, "", "Calling-Station-Id", "");
        redial.with(ID, "R1", "NAS-Port", "", "NAS-Port-Id", "").report("Start", "Delegated-IPv6-Prefix", "");

        for (int i = 0; i < 6; i++) {
            pass(1, 1_200);
            redial.report("Interim-Update", "Delegated-IPv6-Prefix", "");
        }

        assertThat(redial.leased()).containsExactly(true, true);
    }
}
