package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.server.local.HttpFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins and reports take over the leases that an import created through the allocation API. */
final class RadiusTakeoverHttpTest extends RadiusSessionTestBase {
    private static final String MAC_1 = "02:aa:00:00:00:01";
    private static final String MAC_2 = "02:aa:00:00:00:02";
    private static final String NAS = "192.0.2.1";
    private static final String FIRST = "10.0.0.5";
    private static final String SECOND = "10.0.0.4";
    private static final String PREFIX = "2001:db8:0:100::/56";
    private static final String ADDRESS = "Framed-IP-Address";

    /** Takes further fields as names and values in turn, and omits empty ones. */
    private void imported(String subscriber, String ip, int iaid, String... fields) {
        ObjectNode body = JsonNodeFactory.instance
                .objectNode()
                .put("pool_id", ip.contains(":") ? "pd" : "v4")
                .put("subscriber_id", subscriber)
                .put("ip", ip)
                .put("iaid", iaid);
        for (int i = 0; i < fields.length; i += 2) {
            if (!fields[i + 1].isEmpty()) {
                body.put(fields[i], fields[i + 1]);
            }
        }
        HttpFixture.Answer answer = http.post("/api/v1/allocations", body.toString());
        assertThat(answer.status()).as(answer.body()).isEqualTo(201);
    }

    @ParameterizedTest
    @CsvSource({
        "02:aa:00:00:00:01, 02-AA-00-00-00-01",
        "02:aa:00:00:00:01, 02aa.0000.0001",
        "02:aa:00:00:00:01, 02AA00000001",
        "jane@acme.example, jane@ACME.example",
        "jane@ACME.example, jane@ACME.example"
    })
    void login_findsAnotherSpellingOfTheName(String stored, String sent) {
        imported(stored, FIRST, 0, "mac", MAC_1);

        assertThat(line(sent, 1).up().ip()).isEqualTo(FIRST);
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', '', session",
        "02:aa:00:00:00:01, '', olt1 1/2, session",
        "02:aa:00:00:00:01, 192.0.2.1, '', session",
        "'', 192.0.2.1, eth 1/1/1, session",
        "'', 192.0.2.1, '', session",
        "'', 192.0.2.9, olt1 1/2, permanent"
    })
    void login_takesOverTheOnlyLease_andASecondLineDoesNot(String mac, String bng, String circuit, String type) {
        imported("jane", FIRST, 0, "mac", mac, "gateway_id", bng, "circuit_id", circuit, "alloc_type", type);

        assertThat(line("jane", 1).up().ip()).isEqualTo(FIRST);
        assertThat(line("jane", 2).up().ip()).isNotEqualTo(FIRST);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", NAS})
    void linesOfOneName_eachKeepTheirAddress_alsoAfterAStop(String bng) {
        imported("shop", FIRST, 0, "mac", MAC_1, "gateway_id", bng);
        imported("shop", SECOND, 1, "mac", MAC_2, "gateway_id", bng);

        assertThat(line("shop", 3).up().ip()).isNotIn(FIRST, SECOND);
        RadiusLine second = line("shop", 2).up();
        RadiusLine first = line("shop", 1).up();
        assertThat(second.ip()).isEqualTo(SECOND);
        assertThat(first.ip()).isEqualTo(FIRST);

        first.report("Stop");
        second.report("Stop");
        assertThat(second.with(ID, "again-2").up().ip()).isEqualTo(SECOND);
        assertThat(first.with(ID, "again-1").up().ip()).isEqualTo(FIRST);
    }

    @Test
    void permanentAllocationsOfOneName_goToOneLineEach() {
        imported("shop", FIRST, 0, "alloc_type", "permanent");
        imported("shop", SECOND, 1, "alloc_type", "permanent");

        assertThat(line("shop", 1).up().ip()).isEqualTo(FIRST);
        assertThat(line("shop", 2).up().ip()).isEqualTo(SECOND);
    }

    @Test
    void leasesThatMayBeInUseOnUnknownLines_goToNoLogin() {
        imported("shop", FIRST, 0, "gateway_id", NAS);
        imported("shop", SECOND, 1, "gateway_id", NAS);

        assertThat(line("shop", 1).up().ip()).isNotIn(FIRST, SECOND);
    }

    @ParameterizedTest
    @CsvSource({
        "02:aa:00:00:00:01, 0002000000090102030405",
        "jane, 0003000102aa00000001",
        "jane, 000100012b00000002aa00000001"
    })
    void prefixOfADhcpClient_goesToItsDevice_andOutlastsTheStop(String name, String duid) {
        imported(name, PREFIX, 7, "duid", duid);

        RadiusLine other = line(name, 2).query("pool_id=pd").up();
        RadiusLine own = line(name, 1).query("pool_id=pd").up();
        assertThat(other.prefix()).isNotEqualTo(PREFIX);
        assertThat(own.prefix()).isEqualTo(PREFIX);

        assertThat(own.report("Stop").leased()).containsExactly(true);
        assertThat(own.with(ID, "again").up().prefix()).isEqualTo(PREFIX);
    }

    @Test
    void prefixThatABngHoldsForADhcpClient_goesToNoLogin() {
        imported(MAC_1, PREFIX, 7, "duid", "0003000102aa00000001", "gateway_id", "bng-1");

        assertThat(line(MAC_1, 1).query("pool_id=pd").up().prefix()).isNotEqualTo(PREFIX);
    }

    @ParameterizedTest
    @CsvSource({"jane, 192.0.2.1", "jane, ''", "jane@acme.example, ''", "02:aa:00:00:00:01, ''"})
    void sessionFromBeforeTheImport_isTracked_untilItsStop(String holder, String bng) {
        imported(holder, FIRST, 0, "mac", MAC_1, "gateway_id", bng);
        RadiusLine old = line("jane", 1).with(ADDRESS, FIRST, "Acct-Session-Time", "90000");

        old.report("Interim-Update");
        assertThat(line(holder, 2).up().ip()).isNotEqualTo(FIRST);
        assertThat(RadiusLine.holder(http, FIRST)).isEqualTo(holder);

        old.report("Stop");
        assertThat(RadiusLine.holder(http, FIRST)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", NAS})
    void stopOfASessionFromBeforeTheImport_leavesTheAddressToItsNextLogin(String bng) {
        imported("jane", FIRST, 0, "mac", MAC_1, "gateway_id", bng);

        line("jane", 1).report("Stop", ADDRESS, FIRST, "Acct-Session-Time", "90000");

        assertThat(line("jane", 1).with(ID, "again").up().ip()).isEqualTo(FIRST);
    }
}
