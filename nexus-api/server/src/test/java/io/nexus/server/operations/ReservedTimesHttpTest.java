package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** For whom an address was reserved, beside who had it. */
final class ReservedTimesHttpTest {
    private static final String IP = "10.0.0.5";
    private static final String RESERVATIONS = "/api/v1/pools/p/reservations";

    private final HttpFixture nexus = new HttpFixture();
    private long start;

    @BeforeEach
    void reserveOnceAndAgain() {
        nexus.pool("p", "10.0.0.0/29", "\"history_seconds\":600");
        start = nexus.cluster.clockMillis.get();
        nexus.post(RESERVATIONS, "{\"ip\":\"" + IP + "\",\"subscriber_id\":\"vip\"}");
        nexus.cluster.passSeconds(100);
        nexus.delete(RESERVATIONS + "/" + IP);
        nexus.cluster.passSeconds(100);
        nexus.post(RESERVATIONS, "{\"ip\":\"" + IP + "\",\"mac\":\"02:00:00:00:00:07\"}");
    }

    @AfterEach
    void close() {
        nexus.close();
    }

    private JsonNode history(String query) {
        return nexus.get("/api/v1/history/" + IP + query).json();
    }

    private String at(long seconds) {
        return Instant.ofEpochMilli(start + seconds * 1_000).toString();
    }

    @Test
    void reservations_areTold_butNeverAsIfSomebodyHadTheAddress() {
        JsonNode all = history("");
        assertThat(all.path("count").asInt()).isZero();
        assertThat(all.path("tenures")).isEmpty();
        assertThat(all.path("reservations")).hasSize(2);
        JsonNode first = all.path("reservations").path(0);
        assertThat(first.path("reserved_for").asText()).isEqualTo("subscriber vip");
        assertThat(first.path("reserved_from").asText()).isEqualTo(at(0));
        assertThat(first.path("reserved_to").asText()).isEqualTo(at(100));
        assertThat(first.has("subscriber_id") || first.has("from") || first.has("to"))
                .isFalse();
        assertThat(all.path("reservations").path(1).has("reserved_to")).isFalse();

        assertThat(history("?at=" + at(99)).path("reservations")).hasSize(1);
        assertThat(history("?at=" + at(100)).path("reservations")).isEmpty();
        assertThat(history("?at=" + at(200)).path("reservations").path(0).path("reserved_for"))
                .hasToString("\"MAC 02:00:00:00:00:07\"");
    }

    @Test
    void tableOfWhoHadTheAddress_hasNoReservation_andThatOfReservationsNobodyWhoHadIt() {
        nexus.allocate("b", "p", "\"mac\":\"02:00:00:00:00:07\"");
        assertThat(nexus.get("/api/v1/history/" + IP + "?format=csv").body().lines())
                .hasSize(2)
                .element(1)
                .asString()
                .startsWith(IP + ",32,default,p,b,02:00:00:00:00:07,");
        assertThat(nexus.get("/api/v1/history/" + IP + "?format=csv&reservations=true")
                        .body()
                        .lines())
                .containsExactly(
                        "ip,prefix,space,pool_id,reserved_for,reserved_from,reserved_to",
                        IP + ",32,default,p,subscriber vip," + at(0) + "," + at(100),
                        IP + ",32,default,p,MAC 02:00:00:00:00:07," + at(200) + ",");
    }

    @Test
    void reservations_outliveTheirPool_asLongAsItsHistoryIsKept() {
        nexus.cluster.passSeconds(10);
        assertThat(nexus.delete("/api/v1/pools/p").status()).isEqualTo(204);
        assertThat(history("").path("reservations").path(1).path("reserved_to").asText())
                .isEqualTo(at(210));
        nexus.cluster.passSeconds(550);
        assertThat(history("").path("reservations")).hasSize(1);
    }
}
