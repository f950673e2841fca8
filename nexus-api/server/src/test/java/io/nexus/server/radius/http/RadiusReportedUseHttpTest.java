package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A session reports an address that the pool would not have given to it. No other line may get that address. */
final class RadiusReportedUseHttpTest {
    private static final String ADDRESS = "10.0.0.9";

    private final HttpFixture http = new HttpFixture();

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void addressBeyondTheSubscriberLimit_getsALease() {
        http.pool("homes", "10.0.0.0/28", "\"subscriber_limit\":1");
        assertThat(report("first", "10.0.0.5")).isEqualTo(204);

        assertThat(report("second", ADDRESS)).isEqualTo(204);

        assertThat(http.allocate("bob", "homes", "\"ip\":\"" + ADDRESS + "\"").status())
                .isEqualTo(409);
    }

    @Test
    void addressThatIsReservedForAnother_isKeptFromThatSubscriberUntilTheSessionStops() {
        http.pool("homes", "10.0.0.0/28", "\"ttl\":180");
        http.post("/api/v1/pools/homes/reservations", "{\"ip\":\"" + ADDRESS + "\",\"subscriber_id\":\"bob\"}");

        for (int i = 0; i < 5; i++) {
            assertThat(report("first", ADDRESS)).isEqualTo(409);
            http.cluster.passSeconds(60);
        }
        assertThat(http.allocate("bob", "homes").text("ip")).isNotEqualTo(ADDRESS);

        http.delete("/api/v1/allocations/bob?pool_id=homes");
        http.cluster.passSeconds(3_600); // an accounting outage of twenty lease times
        assertThat(http.allocate("bob", "homes").text("ip"))
                .startsWith("10.0.0.")
                .isNotEqualTo(ADDRESS);

        http.delete("/api/v1/allocations/bob?pool_id=homes");
        assertThat(report("Stop", "first", ADDRESS)).isEqualTo(204);
        http.cluster.passSeconds(180);
        assertThat(http.allocate("bob", "homes").text("ip")).isEqualTo(ADDRESS);
    }

    @Test
    void reservedAddressThatAnotherLineReports_isNotGivenBackAfterARelease() {
        http.pool("homes", "10.0.0.0/28", "\"ttl\":180");
        http.post("/api/v1/pools/homes/reservations", "{\"ip\":\"" + ADDRESS + "\",\"subscriber_id\":\"bob\"}");
        assertThat(http.allocate("bob", "homes").text("ip")).isEqualTo(ADDRESS);
        http.cluster.passSeconds(5);
        assertThat(report("first", ADDRESS)).isEqualTo(409);

        http.delete("/api/v1/allocations/bob?pool_id=homes");

        assertThat(http.allocate("bob", "homes").text("ip"))
                .startsWith("10.0.0.")
                .isNotEqualTo(ADDRESS);
    }

    @Test
    void addressInADrainingPool_getsALease() {
        http.pool("homes", "10.0.0.0/28", "\"draining\":true");

        assertThat(report("first", ADDRESS)).isEqualTo(204);

        assertThat(http.get("/api/v1/allocations/ann").text("ip")).isEqualTo(ADDRESS);
        assertThat(http.allocate("bob", "homes").text("reason")).isEqualTo("POOL_DRAINING");
    }

    private int report(String session, String address) {
        return report("Interim-Update", session, address);
    }

    private int report(String type, String session, String address) {
        String packet = "{'User-Name':'ann','Acct-Session-Id':'%1$s','NAS-Port-Id':'%1$s','NAS-Identifier':'edge',"
                + "'Acct-Status-Type':'%3$s','Framed-IP-Address':'%2$s'}";
        return http.post(
                        "/api/v1/radius/accounting",
                        packet.formatted(session, address, type).replace('\'', '"'))
                .status();
    }
}
