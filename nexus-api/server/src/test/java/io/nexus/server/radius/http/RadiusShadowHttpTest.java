package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another allocator has assigned the addresses, and Nexus learns them from the reports that the AAA server copies. */
final class RadiusShadowHttpTest extends RadiusSessionTestBase {
    private static final String SOURCE = "Packet-Src-IP-Address";
    private static final String AAA_SERVER = "203.0.113.9";
    private static final String BNG = "192.0.2.1";
    private static final String ADDRESS = "10.0.0.5";
    private static final String PREFIX = "2001:db8:0:100::/56";
    private static final String UPDATE = "Interim-Update";
    private static final int INTERVAL_SECONDS = 1_200;

    private RadiusLine copied(String user, int number) {
        return line(user, number)
                .with(SOURCE, AAA_SERVER, "Framed-IP-Address", ADDRESS, "Delegated-IPv6-Prefix", PREFIX);
    }

    private static RadiusLine redial(RadiusLine line) {
        return line.with(SOURCE, BNG, "Framed-IP-Address", "", "Delegated-IPv6-Prefix", "", ID, "R1")
                .query("pool_id=v4,pd");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void addressReusedAfterALostStop_passesToTheNewSessionWithinALeaseTime(boolean hasOtherSessions) {
        RadiusLine[] others = hasOtherSessions
                ? new RadiusLine[] {
                    line("ann", 3)
                            .with(SOURCE, AAA_SERVER, "Framed-IP-Address", "10.0.0.3")
                            .report("Start")
                }
                : new RadiusLine[0];
        RadiusLine gone = copied("jane", 1).report("Start");
        pass(1, INTERVAL_SECONDS, others);
        gone.report(UPDATE);
        RadiusLine next = copied("joe", 2);
        assertThat(next.accounting("Start").text("reason")).isEqualTo("ADDRESS_TAKEN");

        for (int i = 0; i < 3; i++) {
            pass(1, INTERVAL_SECONDS + 1, others);
            next.accounting(UPDATE);
        }
        pass(1, INTERVAL_SECONDS, others);
        next.report(UPDATE);

        assertThat(RadiusLine.holder(http, ADDRESS)).isEqualTo("joe");
        assertThat(RadiusLine.holder(http, PREFIX)).isEqualTo("joe");
        assertThat(http.get("/api/v1/explain?ip=" + ADDRESS).body()).doesNotContain("CONFLICT");
        assertThat(redial(next).login().ip()).isEqualTo(ADDRESS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Stop is lost", "Stop is copied", "Stop comes from the BNG", "BNG restarts"})
    void cutOver_renumbersNobody(String ending) {
        RadiusLine line = copied("Jane@ISP.example", 1).report(UPDATE, "Acct-Session-Time", "90000");
        pass(2, INTERVAL_SECONDS, line);
        switch (ending) {
            case "Stop is copied" -> line.report("Stop");
            case "Stop comes from the BNG" -> {
                pass(4, INTERVAL_SECONDS, line.with(SOURCE, BNG));
                line.report("Stop");
                assertThat(RadiusLine.holder(http, ADDRESS)).isEmpty();
            }
            case "BNG restarts" -> {
                pass(1, 60);
                RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", BNG, SOURCE, BNG);
            }
            default -> {}
        }
        pass(1, 30);

        redial(line).up();

        assertThat(line.ip()).isEqualTo(ADDRESS);
        assertThat(line.prefix()).isEqualTo(PREFIX);
    }

    @Test
    void cutOver_keepsTheAddressesOfLinesThatShareAName() {
        RadiusLine first = copied("cpe", 1).report(UPDATE);
        RadiusLine second = copied("cpe", 2)
                .with("Framed-IP-Address", "10.0.0.3", "Delegated-IPv6-Prefix", "2001:db8::/56")
                .report(UPDATE);
        pass(1, INTERVAL_SECONDS, first, second);

        assertThat(redial(second).with(ID, "R2").up().ip()).isEqualTo("10.0.0.3");
        assertThat(redial(first).up().ip()).isEqualTo(ADDRESS);
        assertThat(first.prefix()).isEqualTo(PREFIX);
    }

    /** Both devices have a factory MAC address and user name, and only the source tells their BNGs apart. */
    @ParameterizedTest
    @ValueSource(strings = {"192.168.88.1", "0.0.0.0", "127.0.0.1"})
    void learnedAddress_isNotGivenToALookAlikeAtABngWithTheSameNasAddress(String nasAddress) {
        RadiusLine online = copied("cpe", 1).with("NAS-IP-Address", nasAddress).report(UPDATE);
        pass(1, INTERVAL_SECONDS, online);

        RadiusLine lookAlike = redial(online).with(SOURCE, "198.51.100.7").login();

        assertThat(lookAlike.ip()).isNotEqualTo(ADDRESS);
        assertThat(lookAlike.prefix()).isNotEqualTo(PREFIX);
    }

    @Test
    void cutOver_givesNoLearnedAddressToAnotherSubscriber() {
        copied("jane", 1).report(UPDATE);

        for (int number = 2; number <= 5; number++) {
            assertThat(line("user" + number, number).with(SOURCE, BNG).up().ip())
                    .isNotEqualTo(ADDRESS);
        }
        assertThat(line("late", 6).with(SOURCE, BNG).access().text("reason")).isEqualTo("POOL_EXHAUSTED");
    }
}
