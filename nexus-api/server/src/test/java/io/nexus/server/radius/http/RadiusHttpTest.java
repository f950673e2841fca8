package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The attributes that FreeRADIUS' rlm_rest sends, and what becomes of addresses. */
final class RadiusHttpTest {
    private static final String JANE = "jane@acme.example";

    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void start() {
        http.pool("v4", "10.0.0.0/29", "\"ttl\":900", "\"dns\":[\"10.0.0.1\",\"10.9.9.9\"]", "\"hold_seconds\":0");
        http.pool("pd", "2001:db8::/48", "\"prefix\":56");
        http.pool("link", "2001:db8:1::/48", "\"prefix\":64", "\"ttl\":600");
        Answer isp = http.send(
                "PUT",
                "/api/v1/isps/acme",
                "{\"realm\":\"acme.example\",\"pools\":[\"v4\",\"pd\",\"link\"],\"dns\":[\"2001:db8::53\"],"
                        + "\"radius_attributes\":{\"Filter-Id\":\"%{User-Name}\"}}");
        assertThat(isp.status()).isEqualTo(201);
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void unknownPoolOfALogin_namesTheQueryParameter() {
        assertThat(access("?pool_id=missing", packet("joe")).body()).contains("\"field\":\"pool_id\"");
    }

    /** @param attributes names and values in turn */
    private static String packet(String user, String... attributes) {
        StringBuilder json = new StringBuilder("{\"NAS-Identifier\":{\"type\":\"string\",\"value\":[\"bng-1\"]}");
        json.append(",\"User-Name\":{\"type\":\"string\",\"value\":[\"")
                .append(user)
                .append("\"]}");
        for (int i = 0; i < attributes.length; i += 2) {
            json.append(",\"").append(attributes[i]).append("\":{\"type\":\"string\",\"value\":[\"");
            json.append(attributes[i + 1]).append("\"]}");
        }
        return json.append('}').toString();
    }

    private Answer access(String query, String packet) {
        return http.post("/api/v1/radius/access" + query, packet);
    }

    private Answer report(String type, String user, String... attributes) {
        String packet = packet(user, attributes).replaceFirst("\\{", "{\"Acct-Status-Type\":[\"" + type + "\"],");
        return http.post("/api/v1/radius/accounting", packet);
    }

    private static String value(Answer reply, String attribute) {
        assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        JsonNode found = reply.json().path("reply:" + attribute);
        assertThat(found.path("do_xlat").asBoolean(true)).as(attribute).isFalse();
        return found.path("value").path(0).asText();
    }

    private int held(String subscriber) {
        Answer found = http.get("/api/v1/allocations/" + subscriber + "?all=true");
        return found.status() == 404 ? 0 : found.json().path("count").asInt();
    }

    @Test
    void access_givesAnAddressForEachAttribute_fromThePoolsOfTheRealm() {
        String request = packet(JANE, "Calling-Station-Id", "AA-BB-CC-DD-EE-FF", "NAS-Port-Id", "1/2/3");
        Answer reply = access("", request);

        assertThat(value(reply, "Framed-IP-Address")).startsWith("10.0.0.");
        assertThat(value(reply, "Delegated-IPv6-Prefix"))
                .startsWith("2001:db8:")
                .endsWith("/56");
        assertThat(value(reply, "Framed-IPv6-Prefix")).startsWith("2001:db8:1:").endsWith("/64");
        assertThat(value(reply, "DNS-Server-IPv6-Address")).isEqualTo("2001:db8::53");
        assertThat(reply.json().has("reply:MS-Primary-DNS-Server")).isFalse();
        assertThat(value(reply, "Acct-Interim-Interval"))
                .as("a third of the shortest lease")
                .isEqualTo("200");
        assertThat(value(reply, "Filter-Id")).isEqualTo("%{User-Name}");
        JsonNode given = http.get("/api/v1/allocations/" + JANE).json();
        assertThat(given.path("mac").asText()).isEqualTo("aa:bb:cc:dd:ee:ff");
        assertThat(given.path("gateway_id").asText()).isEqualTo("bng-1");
        assertThat(given.path("circuit_id").asText()).isEqualTo("1/2/3");
        assertThat(access("", request).json()).as("repeated").isEqualTo(reply.json());
    }

    @Test
    void access_takesPoolsAndSubscriberFromTheQuery() {
        Answer reply = access("?pool_id=v4,link&subscriber_id=port-7", packet("somebody"));

        assertThat(value(reply, "Framed-IP-Address")).startsWith("10.0.0.");
        assertThat(value(reply, "MS-Primary-DNS-Server")).isEqualTo("10.0.0.1");
        assertThat(value(reply, "MS-Secondary-DNS-Server")).isEqualTo("10.9.9.9");
        assertThat(reply.json().has("reply:Delegated-IPv6-Prefix")).isFalse();
        assertThat(held("port-7")).isEqualTo(2);
        assertThat(held("somebody")).isZero();
    }

    @Test
    void access_thatCannotBe_isRefusedWithTheReason() {
        assertThat(access("", packet("jane@elsewhere")).text("field")).isEqualTo("pool_id");
        assertThat(access("", "{}").text("field")).isEqualTo("User-Name");
        assertThat(access("?pool_id=none", packet(JANE)).text("reason")).isEqualTo("NO_SUCH_POOL");
        for (int i = 0; i < 5; i++) {
            assertThat(access("?pool_id=v4", packet("s" + i)).status()).isEqualTo(200);
        }
        assertThat(access("?pool_id=v4", packet(JANE)).text("reason")).isEqualTo("POOL_EXHAUSTED");
    }

    @Test
    void reports_extendTheLease_andTakeTheAddressAgainWhereItHasEnded() {
        String ip = value(access("?pool_id=v4", packet(JANE)), "Framed-IP-Address");
        http.cluster.passSeconds(800);
        assertThat(report("Start", JANE, "Framed-IP-Address", ip).status()).isEqualTo(204);
        http.cluster.passSeconds(800);
        assertThat(held(JANE)).as("extended by the Start").isEqualTo(1);
        http.cluster.passSeconds(8 * 86_400);
        for (int minute = 0; minute < 15; minute++) {
            http.cluster.passSeconds(60);
        }
        assertThat(held(JANE))
                .as("no report for longer than a BNG may be silent")
                .isZero();

        assertThat(report("Interim-Update", JANE, "Framed-IP-Address", ip).status())
                .isEqualTo(204);
        assertThat(http.get("/api/v1/allocations/by-ip/" + ip).text("subscriber_id"))
                .isEqualTo(JANE);
        Answer taken = report("Alive", "joe", "Framed-IP-Address", ip);
        assertThat(taken.status()).isEqualTo(409);
        assertThat(taken.text("reason")).isEqualTo("ADDRESS_TAKEN");
        assertThat(report("Start", "joe", "Framed-IP-Address", "192.0.2.1").status())
                .as("not ours")
                .isEqualTo(204);
    }

    @Test
    void reportWithAnUnknownAttributeThatOccursTwice_isCarriedOut() {
        access("?pool_id=v4", packet(JANE));

        assertThat(report("Stop", JANE, "Attr-26.9999.1", "0x01", "Attr-26.9999.1", "0x02")
                        .status())
                .isEqualTo(204);
        assertThat(held(JANE)).isZero();
    }

    @Test
    void whoeverUsesWhatNoPoolGives_isOnlineToo() {
        String[] used = {"Framed-IP-Address", "10.0.0.7", "Framed-IPv6-Address", "2001:db8:2:5::7"};

        assertThat(report("Start", JANE, used).status()).isEqualTo(204);

        assertThat(http.get("/api/v1/subscribers/" + JANE + "/session").text("state"))
                .isEqualTo("active");
        assertThat(held(JANE)).isZero();
        assertThat(report("Stop", JANE, used).status()).isEqualTo(204);
    }

    @Test
    void reportedAddressInAPrefixPool_leasesThePrefixAroundIt() {
        String[] used = {"Framed-IPv6-Address", "2001:db8:1:5::7"};

        assertThat(report("Start", JANE, used).status()).isEqualTo(204);
        assertThat(http.get("/api/v1/allocations/" + JANE).text("ip")).isEqualTo("2001:db8:1:5::");

        assertThat(report("Stop", JANE, used).status()).isEqualTo(204);
        assertThat(held(JANE)).isZero();
    }

    @Test
    void stop_releasesWhatWasGivenThroughTheGateway_butNotWhatIsPermanent() {
        http.allocate(JANE, "pd", "\"alloc_type\":\"permanent\"");
        access("", packet(JANE));
        http.allocate("other", "v4");
        assertThat(held(JANE)).isEqualTo(3);

        assertThat(report("Stop", JANE).status()).isEqualTo(204);

        assertThat(http.get("/api/v1/allocations/" + JANE + "?all=true")
                        .json()
                        .at("/allocations/0/pool_id")
                        .asText())
                .isEqualTo("pd");
        assertThat(held(JANE)).isEqualTo(1);
        assertThat(held("other")).isEqualTo(1);
        assertThat(report("Stop", JANE).status()).as("again").isEqualTo(204);
    }

    @Test
    void stop_thatComesAfterTheSubscriberLoggedInAgain_releasesNothing() {
        access("?pool_id=v4", packet(JANE));
        report("Start", JANE, "Acct-Session-Id", "s1");
        assertThat(http.get("/api/v1/subscribers/" + JANE + "/session").text("session_id"))
                .isEqualTo("s1");
        access("?pool_id=v4", packet(JANE));

        report("Stop", JANE, "Acct-Session-Id", "s1", "Acct-Session-Time", "3600");
        assertThat(held(JANE)).as("accepted since").isEqualTo(1);
        report("Start", JANE, "Acct-Session-Id", "s2");
        report("Stop", JANE, "Acct-Session-Id", "s1");
        assertThat(held(JANE)).as("another session").isEqualTo(1);

        report("Stop", JANE, "Acct-Session-Id", "s2", "Acct-Session-Time", "60");
        assertThat(held(JANE)).isZero();
        assertThat(http.get("/api/v1/subscribers/" + JANE + "/session").text("state"))
                .isEqualTo("stopped");
    }

    @Test
    void sessions_areTimedByTheClockOfTheCluster() {
        access("?pool_id=v4", packet(JANE));

        assertThat(http.get("/api/v1/subscribers/" + JANE + "/session").text("started_at"))
                .isEqualTo(Instant.ofEpochMilli(http.cluster.clockMillis.get()).toString());
    }

    @Test
    void restartThatAnotherNodeWasAskedFirst_isOfTheTimeWhenTheServerHeardOfIt() {
        long received = http.cluster.clockMillis.get() / 1_000;
        http.cluster.passSeconds(20);
        access("?pool_id=v4", packet(JANE));
        http.cluster.passSeconds(5);
        String packet = "{\"Acct-Status-Type\":[\"Accounting-On\"],\"NAS-Identifier\":[\"bng-1\"]}";

        String path = "/api/v1/radius/accounting";
        assertThat(http.post(path + "?received_at=" + received, packet).status())
                .isEqualTo(204);
        assertThat(held(JANE)).isEqualTo(1);
        assertThat(http.post(path + "?received_at=now", packet).text("field")).isEqualTo("received_at");
        assertThat(http.post(path, packet).status()).isEqualTo(204);
        assertThat(held(JANE)).isZero();
    }

    @Test
    void gatewayThatRestarts_isReleasedInEveryPool() {
        access("", packet(JANE));
        http.cluster.passSeconds(1);
        assertThat(held(JANE)).isEqualTo(3);

        assertThat(report("Accounting-On", "").status()).isEqualTo(204);

        assertThat(held(JANE)).isZero();
    }

    @Test
    void mistakes_areNamed() {
        assertThat(http.post("/api/v1/radius/accounting", packet(JANE)).text("field"))
                .isEqualTo("Acct-Status-Type");
        assertThat(report("Start", "").text("field")).isEqualTo("User-Name");
        assertThat(http.post("/api/v1/radius/access", "{\"User-Name\":{\"value\":[{}]}}")
                        .text("field"))
                .isEqualTo("User-Name");
        assertThat(report("Tunnel-Start", JANE).status()).isEqualTo(204);
    }
}
