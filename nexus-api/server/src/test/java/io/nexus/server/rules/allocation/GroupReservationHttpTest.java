package io.nexus.server.rules.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.radius.http.RadiusHttpTestBase;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a reservation precedes a hold in another pool of a group, whichever segments have the two pools. */
final class GroupReservationHttpTest extends RadiusHttpTestBase {
    /** The numbers of the group's pools. The first two are in its home segment, and the last two are not. */
    private List<Integer> pools;

    @BeforeEach
    void createGroup() {
        List<Integer> segments = IntStream.range(0, 16)
                .mapToObj(number -> {
                    http.pool("p" + number, "10.1." + number + ".0/24", "\"ttl\":3600,\"hold_seconds\":3600");
                    return http.get("/api/v1/pools/p" + number)
                            .json()
                            .path("segment")
                            .asInt();
                })
                .toList();
        int[] elsewhere = IntStream.range(0, 16)
                .filter(i -> !segments.get(i).equals(segments.get(0)))
                .toArray();
        pools = List.of(0, segments.lastIndexOf(segments.get(0)), elsewhere[0], elsewhere[1]);
        post("/api/v1/groups", "{'id':'g','pools':['p%d','p%d','p%d','p%d']}".formatted(pools.toArray()));
        http.cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, false));
        http.cluster.passSeconds(0); // the leaders tell their segments the feature level
    }

    @ParameterizedTest
    @CsvSource({"0,1", "1,0", "0,2", "2,0", "2,3"})
    void everyLaterLogin_getsTheReservedAddress(int held, int reserved) {
        reserve(held);
        RadiusLine line = line("jane", 1).query("pool_id=g").up();
        moveReservation(held, reserved);
        assertThat(line.login().ip()).as("the running session").isEqualTo(address(held));

        for (String session : List.of("second", "third")) {
            line.report("Interim-Update").report("Stop");
            http.cluster.passSeconds(60);
            assertThat(line.with(ID, session).up().ip()).isEqualTo(address(reserved));
        }
    }

    @ParameterizedTest
    @CsvSource({"0,1", "1,0", "0,2", "2,0", "2,3"})
    void apiRequestAndItsRetry_getTheReservedAddress(int held, int reserved) {
        reserve(held);
        assertThat(allocate("first")).isEqualTo(address(held));
        moveReservation(held, reserved);
        assertThat(http.delete("/api/v1/allocations/jane?pool_id=g").status()).isEqualTo(204);

        assertThat(allocate("second")).isEqualTo(address(reserved));
        assertThat(allocate("second")).isEqualTo(address(reserved));
        assertThat(http.get("/api/v1/groups/g").json().path("allocated").asInt())
                .isEqualTo(1);
    }

    @Test
    void hold_staysFirstWhileAnotherLineUsesTheReservation() {
        RadiusLine first = line("jane", 1).query("pool_id=g").up();
        String dynamic = first.ip();
        reserve(2);
        assertThat(line("jane", 2).query("pool_id=g").up().ip()).isEqualTo(address(2));

        assertThat(first.report("Stop").with(ID, "second").up().ip()).isEqualTo(dynamic);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void suspectReservation_doesNotPrecedeTheHoldOfAnotherLine(int reserved) {
        RadiusLine first = line("jane", 1).query("pool_id=g").up();
        String dynamic = first.ip();
        reserve(reserved);
        assertThat(line("jane", 2).query("pool_id=g").up().ip()).isEqualTo(address(reserved));
        first.report("Stop");
        reloadBng();
        assertThat(first.with(ID, "second").up().ip()).isEqualTo(dynamic);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void runningSession_keepsItsSuspectAddress(int reserved) {
        RadiusLine line = line("jane", 1).query("pool_id=g").up();
        String dynamic = line.ip();
        reserve(reserved);
        reloadBng();
        assertThat(line.login().ip()).isEqualTo(dynamic);
    }

    private void reloadBng() {
        http.cluster.passSeconds(60);
        RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1", "Acct-Delay-Time", "0");
        assertThat(http.get("/api/v1/groups/g").json().path("allocated").asInt())
                .isZero();
    }

    private String address(int index) {
        return "10.1." + pools.get(index) + ".50";
    }

    private String reservations(int index) {
        return "/api/v1/pools/p" + pools.get(index) + "/reservations";
    }

    private void reserve(int index) {
        post(reservations(index), "{'subscriber_id':'jane','ip':'" + address(index) + "'}");
    }

    private void moveReservation(int from, int to) {
        assertThat(http.delete(reservations(from) + "/" + address(from)).status())
                .isLessThan(300);
        reserve(to);
    }

    private String allocate(String requestId) {
        return post("/api/v1/allocations", "{'subscriber_id':'jane','pool_id':'g','request_id':'" + requestId + "'}")
                .text("ip");
    }

    private HttpFixture.Answer post(String path, String json) {
        HttpFixture.Answer answer = http.post(path, json.replace('\'', '"'));
        assertThat(answer.status()).as(answer.body()).isLessThan(300);
        return answer;
    }
}
