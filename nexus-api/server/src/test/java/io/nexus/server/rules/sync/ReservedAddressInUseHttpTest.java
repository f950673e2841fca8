package io.nexus.server.rules.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.Allocation;
import io.nexus.server.radius.http.RadiusHttpTestBase;
import io.nexus.server.radius.http.RadiusLine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what RADIUS and the operator see while bob's listed session uses an address that is reserved for joe. */
class ReservedAddressInUseHttpTest extends RadiusHttpTestBase {
    private static final String ADDRESS = "10.0.0.5";

    private final SyncCaller bng = new SyncCaller(http.cluster, "api-1", "first");

    @BeforeEach
    void listBob() {
        String reservation = "{\"ip\":\"" + ADDRESS + "\",\"subscriber_id\":\"joe\"}";
        assertThat(http.post("/api/v1/pools/v4/reservations", reservation).status())
                .isLessThan(300);
        bng.list(Allocation.newBuilder()
                .setSubscriberId("bob")
                .setPoolId("v4")
                .setIp(ADDRESS)
                .setMac("02:aa:00:00:00:02")
                .setGeneration(9)
                .build());
    }

    @Test
    void operator_seesTheLeaseAndTheWaitingReservation() {
        assertThat(RadiusLine.holder(http, ADDRESS)).isEqualTo("bob");
        assertThat(http.get("/api/v1/bngs").body()).contains("\"added\":1,\"removed\":0,\"conflicts\":0");
        assertThat(http.get("/api/v1/explain?ip=" + ADDRESS).body())
                .contains("allocated to bob")
                .contains("the reservation for subscriber joe applies only after the lease has ended");
    }

    @Test
    void login_getsAnotherAddress_untilTheSessionHasEnded() {
        RadiusLine joe = line("joe", 1).up();
        assertThat(joe.ip()).isNotEqualTo(ADDRESS);
        joe.stop();

        bng.list();
        bng.list();

        assertThat(joe.with(ID, "redial").up().ip()).isEqualTo(ADDRESS);
    }

    @Test
    void loginWhoseReplyNamesTheAddress_isRefused() {
        assertThat(line("joe", 1).access("reply:Framed-IP-Address", ADDRESS).body())
                .contains("ADDRESS_TAKEN");
    }

    @Test
    void moveToRadius_keepsTheAddress_andPassesTheAudit() {
        RadiusLine bob = line("bob", 2).up();
        bng.list();
        bng.list();
        assertThat(bob.ip()).isEqualTo(ADDRESS);
        assertThat(http.post("/api/v1/verify", "{}").status()).isEqualTo(202);
        await().until(() -> http.get("/api/v1/verify").text("state").equals("done"));
        assertThat(http.get("/api/v1/verify").body()).contains("\"clean\":true");
        assertThat(line("joe", 1).up().ip()).isNotEqualTo(ADDRESS);
    }
}
