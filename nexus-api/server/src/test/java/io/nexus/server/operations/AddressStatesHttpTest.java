package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.service.cluster.CapacityGauge;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.statemachine.model.PoolEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that every view gives an address the same one state, and that the allocator agrees with it. */
final class AddressStatesHttpTest {
    private static final List<String> STATES = List.of("leased", "reserved", "withheld", "free");

    private final SyncOperator nexus = new SyncOperator();
    private final HttpFixture http = nexus.http;

    @AfterEach
    void close() {
        nexus.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'hold_seconds':300",
                "'hold_seconds':0",
                "'hold_policy':'strict','hold_seconds':120,'quarantine_seconds':60",
                "'hold_seconds':300,'quarantine_seconds':90",
                "'on_request':['10.0.0.4/31']"
            })
    void randomEvents_leaveAllViewsInAgreement_andANewcomerIsRefusedOnlyIfNoAddressIsFree(String terms) {
        http.pool("p", "10.0.0.0/29", "\"ttl\":86400,\"decline_seconds\":200", terms.replace('\'', '"'));
        Random random = new Random(terms.hashCode());
        List<RadiusLine> online = new ArrayList<>();
        int refusals = 0;
        for (int step = 0; step < 80; step++) {
            String address = "10.0.0." + (2 + random.nextInt(5));
            switch (random.nextInt(12)) {
                case 0, 1 -> {
                    if (!online.isEmpty()) {
                        online.remove(random.nextInt(online.size())).accounting("Stop");
                    }
                }
                case 2 -> {
                    restart();
                    online.clear();
                }
                case 3 -> post("pools/p/reservations", "{'ip':'" + address + "','subscriber_id':'s" + step + "'}");
                case 4, 5 -> http.delete("/api/v1/pools/p/reservations/" + address);
                case 6 -> {
                    post("offers", "{'subscriber_id':'d" + step + "','pool_id':'p'}");
                    post("allocations/d" + step + "/decline", "{'pool_id':'p'}");
                }
                case 7 -> nexus.pass(random.nextInt(400));
                case 8 -> post("pools/p/repair", "{'action':'release_suspects'}");
                default -> {
                    RadiusLine line = line(step);
                    boolean hasFree = counts("pools/p").get("free") > 0;
                    HttpFixture.Answer answer = line.access();
                    assertThat(answer.status() < 300).as(answer.body()).isEqualTo(hasFree);
                    refusals += hasFree ? 0 : 1;
                    if (hasFree) {
                        online.add(line.up());
                    }
                }
            }
            assertViewsAgree();
        }
        assertThat(refusals).isPositive();
    }

    @Test
    void growthAndExclusions_keepTheSumAtTheSize() {
        http.pool("p", "10.0.0.0/29", "\"hold_policy\":\"strict\"");
        IntStream.range(0, 3).forEach(i -> http.allocate("user" + i, "p"));
        http.delete("/api/v1/allocations/user0?pool_id=p");

        http.send("PATCH", "/api/v1/pools/p", "{\"cidr\":\"10.0.0.0/28\"}");
        assertThat(counts("pools/p")).isEqualTo(Map.of("leased", 2L, "reserved", 0L, "withheld", 1L, "free", 10L));

        http.send("PATCH", "/api/v1/pools/p", "{\"exclusions\":[\"10.0.0.2/31\"]}");
        assertThat(counts("pools/p")).isEqualTo(Map.of("leased", 1L, "reserved", 0L, "withheld", 0L, "free", 10L));
        assertThat(http.get("/api/v1/pools/p").json().path("size").asLong()).isEqualTo(11);
    }

    @Test
    void withheldAddresses_raiseTheWarningBeforeTheFirstRefusal() {
        http.pool("p", "10.0.0.0/28", "\"ttl\":3600");
        IntStream.range(0, 9).forEach(i -> line(i).up());
        restart();
        IntStream.range(9, 12).forEach(i -> line(i).up());

        assertThat(nexus.alert("POOL_NEARLY_FULL"))
                .contains("Pool p is 92% used", "9 addresses are withheld for BNG bng-1")
                .doesNotContain("release-suspects");
        assertThat(metrics())
                .contains("nexus_capacity_used{pool=\"p\"} 0.92", "nexus_capacity_utilization{pool=\"p\"} 0.23");
    }

    @Test
    void refusalAndAlert_sayHowManyAreWithheld_forWhichBng_untilWhen_andWhichCommandEndsTheWait() {
        http.pool("p", "10.0.0.0/29", "\"ttl\":3600");
        post("groups", "{'id':'town','pools':['p']}");
        String address =
                IntStream.range(0, 5).mapToObj(i -> line(i).up().ip()).toList().get(0);
        restart();
        JsonNode status = http.get("/api/v1/explain?ip=" + address).json().at("/units/0/status");
        String wait = "5 addresses are withheld for BNG bng-1 (192.0.2.1) until "
                + Instant.ofEpochMilli(status.path("until_ms").asLong());
        String command = "`nexus pool release-suspects p`";

        assertThat(status.path("cause").asText()).isEqualTo("RESTART");
        assertThat(http.get("/api/v1/search?q=" + address).json().at("/matches/0/status"))
                .isEqualTo(status);
        assertThat(line(5).access().body())
                .contains("POOL_EXHAUSTED", "Pool p is exhausted: 0 leased, 0 reserved and 5 withheld.", wait, command);
        assertThat(http.allocate("bob", "town").body())
                .contains("POOL_EXHAUSTED", "Pool group town is exhausted", "In pool p, " + wait, command);
        assertThat(nexus.alert("GROUP_FULL")).contains("has only withheld addresses left", wait, command);
        assertThat(nexus.getAsTenant("p", "pools/p"))
                .contains("5 addresses are withheld until")
                .doesNotContain("bng-1");

        post("pools/p/repair", "{'action':'release_suspects'}");
        assertThat(counts("groups/town").get("free")).isEqualTo(5);
        assertThat(line(5).access().status()).isLessThan(300);
    }

    private void assertViewsAgree() {
        Map<String, Long> counts = counts("pools/p");
        assertThat(counts.values().stream().mapToLong(Long::longValue).sum()).isEqualTo(5);
        assertThat(counts("pools/p/usage")).isEqualTo(counts);

        Map<String, Long> explained = new HashMap<>();
        STATES.forEach(state -> explained.put(state, 0L));
        JsonNode cells = http.get("/api/v1/pools/p/map").json().at("/pools/0/cells");
        for (int host = 2; host < 7; host++) {
            String state = http.get("/api/v1/explain?ip=10.0.0." + host)
                    .json()
                    .at("/units/0/status/state")
                    .asText()
                    .toLowerCase(Locale.ROOT);
            explained.merge(state, 1L, Long::sum);
            assertThat(cells.get(host).path("addresses").path(state).asInt()).isOne();
        }
        assertThat(explained).isEqualTo(counts);

        String metrics = metrics();
        counts.forEach((state, count) ->
                assertThat(metrics).contains("nexus_pool_" + state + "_addresses{pool=\"p\"} " + count + "\n"));

        StorePoolDirectory restarted = new StorePoolDirectory(http.cluster.store, LocalCluster.SEGMENTS);
        restarted.useClock(() -> Instant.ofEpochMilli(http.cluster.clockMillis.get()));
        restarted.start();
        PoolEntry pool = restarted.all().get(0);
        assertThat(restarted.unitCounts(pool).byCause())
                .isEqualTo(http.cluster.directory.unitCounts(pool).byCause());
    }

    private Map<String, Long> counts(String path) {
        JsonNode addresses = http.get("/api/v1/" + path).json().path("addresses");
        Map<String, Long> counts = new HashMap<>();
        STATES.forEach(state -> counts.put(state, addresses.path(state).asLong(-1)));
        return counts;
    }

    private String metrics() {
        Meters meters = new Meters(MetricNames.base());
        CapacityGauge.register(meters, http.cluster.directory, http.cluster.catalogueDirectory.catalogueDirectory());
        return PrometheusText.write(meters);
    }

    private RadiusLine line(int number) {
        return new RadiusLine(http, "user" + number, number).query("pool_id=p");
    }

    /** Sends an Accounting-On that is clearly newer than every session. */
    private void restart() {
        nexus.pass(10);
        RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1");
        nexus.pass(2);
    }

    private void post(String path, String json) {
        assertThat(http.post("/api/v1/" + path, json.replace('\'', '"')).status())
                .isNotIn(400, 405, 500);
    }
}
