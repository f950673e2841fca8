package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The list of BNGs and the message of a full pool, after real RADIUS logins. Pools a and b have two addresses each. */
final class BngHttpTest {
    private final HttpFixture http = new HttpFixture();
    private String danAddress;

    @BeforeEach
    void fillPools() {
        http.pool("a", "10.0.0.0/31", "\"ttl\":180,\"all_addresses\":true");
        http.pool("b", "10.0.1.0/31", "\"ttl\":180,\"all_addresses\":true");
        http.post("/api/v1/groups", "{\"id\":\"both\",\"pools\":[\"a\",\"b\"]}");
        connect("ann", "a", "edge");
        connect("bob", "a", "edge");
        connect("cat", "b", "edge");
        danAddress = connect("dan", "b", "core");
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void limitedCredential_seesOnlyItsPools() {
        String key = http.cluster.access.key(
                "tenant", Role.READER, new Limits(List.of("a"), List.of(), List.of(), Grants.NONE, ""));
        String[] tenant = {"Accept", "*/*", "Authorization", "Bearer " + key};

        assertThat(http.get("/api/v1/bngs").json().findValuesAsText("leases")).containsExactly("1", "3");
        assertThat(http.get("/api/v1/bngs", tenant).json().findValuesAsText("leases"))
                .containsExactly("2");
        assertThat(http.get("/api/v1/bngs?name_or_address=edge", tenant).json().findValuesAsText("pool_id"))
                .containsExactly("a");
        assertThat(http.get("/api/v1/bngs?name_or_address=core", tenant).text("total"))
                .isEqualTo("0");
    }

    @Test
    void fullPool_saysHowManyLeasesSilentBngsHold() {
        http.cluster.bngMonitor.check();
        assertThat(http.allocate("eve", "a").body()).contains("POOL_EXHAUSTED").doesNotContain("Silent");

        http.cluster.passSeconds(600);
        report("dan", "core", "Interim-Update", danAddress);
        http.cluster.bngMonitor.check();

        assertThat(http.get("/api/v1/bngs").json().findValuesAsText("state")).containsExactly("SILENT", "REPORTING");
        assertThat(http.allocate("eve", "a").body())
                .contains("Pool a is exhausted", "Silent BNGs hold 2 leases;", "nexus release --bng BNG --pool a");
        assertThat(http.allocate("eve", "both").body()).contains("Silent BNGs hold 3 leases;", "--pool both");
        assertThat(login("eve", "b", "core").body()).contains("Silent BNGs hold 1 lease;");
        assertThat(login("eve", "both", "core").body()).contains("Silent BNGs hold 3 leases;");

        http.post("/api/v1/gateways/edge/release", "{\"pool_id\":\"both\"}");

        assertThat(http.get("/api/v1/bngs").json().findValuesAsText("name")).containsExactly("core");
    }

    @Test
    void leasesOfASilentBng_stayInItsBlocks() {
        http.pool("shared", "10.0.2.0/28", "\"ttl\":180,\"all_addresses\":true,\"block_length\":30");
        String address = connect("eve", "shared", "edge");

        http.cluster.passSeconds(7_200);
        report("dan", "core", "Interim-Update", danAddress);
        http.cluster.bngMonitor.check();

        assertThat(http.get("/api/v1/bngs?name_or_address=edge").json().findValuesAsText("state"))
                .containsOnly("SILENT");
        assertThat(connect("fay", "shared", "core")).matches("10\\.0\\.2\\.[4-7]");
        assertThat(http.get("/lookup?subscriber_id=eve").json().findValuesAsText("ip"))
                .containsOnly(address);
        assertThat(http.get("/api/v1/blocks?gateway=edge").json().findValuesAsText("own_leases"))
                .containsExactly("1");
        assertThat(http.get("/api/v1/blocks?gateway=edge&format=text").body()).isEqualTo("10.0.2.0/30\n");
    }

    private String connect(String user, String pool, String bng) {
        assertThat(login(user, pool, bng).status()).isEqualTo(200);
        String address =
                http.get("/lookup?subscriber_id=" + user).json().findValue("ip").asText();
        report(user, bng, "Start", address);
        return address;
    }

    private Answer login(String user, String pool, String bng) {
        return http.post("/api/v1/radius/access?pool_id=" + pool, packet(user, bng, ""));
    }

    private void report(String user, String bng, String type, String address) {
        String more = ",'Acct-Status-Type':'%s','Framed-IP-Address':'%s'".formatted(type, address);
        Answer answer = http.post("/api/v1/radius/accounting", packet(user, bng, more));
        assertThat(answer.status()).as(answer.body()).isLessThan(300);
    }

    private static String packet(String user, String bng, String more) {
        return "{'User-Name':'%1$s','Acct-Session-Id':'%1$s','NAS-Identifier':'%2$s'%3$s}"
                .formatted(user, bng, more)
                .replace('\'', '"');
    }
}
