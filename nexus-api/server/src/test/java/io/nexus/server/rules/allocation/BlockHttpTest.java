package io.nexus.server.rules.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.service.pool.BlockMetrics;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BlockHttpTest {
    private static final String BLOCKS = "\"all_addresses\":true,\"block_length\":30";

    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void createPool() {
        http.pool("p", "10.0.0.0/28", BLOCKS);
    }

    @AfterEach
    void close() {
        http.close();
    }

    private String login(String subscriber, String pool, String gateway) {
        return http.allocate(subscriber, pool, "\"gateway_id\":\"" + gateway + "\"")
                .text("ip");
    }

    private Answer send(String method, String path, String body) {
        return http.send(method, "/api/v1/pools/" + path, body.replace('\'', '"'));
    }

    private String routes(String query) {
        return http.get("/api/v1/blocks?format=text&" + query).body();
    }

    @Test
    void textList_hasTheBlocksOfOneBngInOneAddressSpace() {
        http.pool("vpn", "10.0.0.0/28", BLOCKS, "\"space\":\"red\"");
        login("jane", "p", "a");
        login("john", "p", "b");
        login("joe", "vpn", "b");

        assertThat(routes("gateway=b")).isEqualTo("10.0.0.4/30\n");
        assertThat(routes("gateway=b&space=red")).isEqualTo("10.0.0.0/30\n");
        assertThat(routes("gateway=b&pool_id=vpn")).isEqualTo("10.0.0.0/30\n");
        assertThat(routes("gateway=c")).isEmpty();
    }

    @Test
    void pages_coverEveryBlockOnce() {
        http.pool("q", "10.0.1.0/28", BLOCKS);
        for (String gateway : List.of("a", "b", "c")) {
            login(gateway, "p", gateway);
            login(gateway, "q", gateway);
        }

        List<String> prefixes = new ArrayList<>();
        String token = "";
        do {
            JsonNode page =
                    http.get("/api/v1/blocks?page_size=2&page_token=" + token).json();
            prefixes.addAll(page.path("blocks").findValuesAsText("prefix"));
            token = page.path("next_page_token").asText();
        } while (!token.isEmpty());
        assertThat(prefixes)
                .containsExactly(
                        "10.0.0.0/30", "10.0.0.4/30", "10.0.0.8/30", "10.0.1.0/30", "10.0.1.4/30", "10.0.1.8/30");
    }

    @Test
    void releasedBlock_isWithdrawn_andCanBeBoundAfterAnHour() {
        String ip = login("jane", "p", "a");
        String bind = "{'prefix':'10.0.0.0/30','gateway_id':'b'}";
        assertThat(send("POST", "p/blocks", bind).text("error")).contains("is bound to a");

        assertThat(send("POST", "p/blocks/release", "{'gateway_id':'a'}").text("released"))
                .isEqualTo("1");
        assertThat(routes("gateway=a")).isEmpty();
        assertThat(http.get("/api/v1/blocks").json().at("/blocks/0/state").asText())
                .isEqualTo("RESTING");
        assertThat(send("POST", "p/blocks", bind).status()).isEqualTo(409);

        http.cluster.passSeconds(3_601);
        assertThat(send("POST", "p/blocks", bind).status()).isEqualTo(201);
        assertThat(send("POST", "p/blocks", bind).status()).isEqualTo(200);
        assertThat(routes("gateway=b")).isEqualTo("10.0.0.0/30\n");
        assertThat(http.get("/api/v1/pools/p").text("outside_blocks")).isEqualTo("1");
        assertThat(login("jane", "p", "a")).isEqualTo(ip);
    }

    @Test
    void update_isRefusedWhileItAffectsABoundBlock() {
        send("POST", "p/blocks", "{'prefix':'10.0.0.8/30','gateway_id':'a'}");

        assertThat(send("PATCH", "p", "{'cidr':'10.0.0.0/29'}").text("error")).contains("block release 10.0.0.8/30");
        assertThat(send("PATCH", "p", "{'block_length':29}").text("reason")).isEqualTo("POOL_IN_USE");
        assertThat(http.delete("/api/v1/pools/p").status()).isEqualTo(409);
        assertThat(send("PATCH", "p", "{'cidr':'10.0.0.0/27','hold_seconds':5}").text("block_length"))
                .isEqualTo("30");
        assertThat(routes("gateway=a")).isEqualTo("10.0.0.8/30\n");

        send("POST", "p/blocks/release", "{'all':true}");
        assertThat(send("PATCH", "p", "{'block_length':29}").text("block_length"))
                .isEqualTo("29");
        login("jane", "p", "b");
        assertThat(routes("gateway=b")).isEmpty();
        http.cluster.passSeconds(3_601);
        login("john", "p", "b");
        assertThat(routes("gateway=b")).endsWith("/29\n");
    }

    @Test
    void explain_namesTheBlock_andTheCauseOfAHostRoute() {
        String ip = login("jane", "p", "a");
        http.allocate("server", "p", "\"gateway_id\":\"b\"", "\"ip\":\"10.0.0.2\"");
        http.allocate("script", "p", "\"ip\":\"10.0.0.13\"");
        send("POST", "p/reservations", "{'ip':'10.0.0.9','subscriber_id':'shop'}");
        login("shop", "p", "a");

        assertThat(why(ip)).endsWith("; in block 10.0.0.0/30, which is bound to a");
        assertThat(why("10.0.0.2"))
                .contains("is bound to a; it needs a host route")
                .endsWith("outside the blocks of its BNG, b");
        assertThat(why("10.0.0.13"))
                .contains("10.0.0.12/30, which is not bound")
                .endsWith("it has no gateway id");
        assertThat(why("10.0.0.9")).contains("because its reservation lies outside");
        assertThat(why("10.0.0.5")).doesNotContain("block");

        send("POST", "p/blocks/release", "{'gateway_id':'a'}");
        assertThat(why(ip)).contains("was released and rests until");
        send("POST", "p/blocks/release", "{'all':true}");
        assertThat(why(ip)).contains("because the pool's blocks are paused until");
    }

    @Test
    void explain_callsAPermanentAddressAmongLeasesStatic() {
        http.pool("leased", "10.0.1.0/28", BLOCKS, "\"ttl\":600");
        http.allocate("server", "leased", "\"gateway_id\":\"b\",\"ip\":\"10.0.1.2\",\"alloc_type\":\"permanent\"");

        assertThat(why("10.0.1.2")).contains("because this static address lies outside");
    }

    private String why(String ip) {
        return http.get("/api/v1/explain?ip=" + ip).json().findPath("why").asText();
    }

    @Test
    void gauges_coverOnlyPoolsWithBlocks() {
        http.pool("plain", "10.0.1.0/28");
        login("jane", "p", "a");
        login("john", "p", "b");
        http.allocate("script", "p");
        BlockMetrics.register(http.cluster.meters, http.cluster.directory);

        assertThat(http.get("/metrics").body().lines().filter(line -> line.matches("nexus_pool_\\w+_blocks.*")))
                .map(line -> line.replaceAll("\\.0$", ""))
                .containsExactlyInAnyOrder(
                        "nexus_pool_bound_blocks{pool=\"p\"} 2", "nexus_pool_leases_outside_blocks{pool=\"p\"} 1");
    }

    @ParameterizedTest
    @CsvSource({
        "format=text, gateway",
        "gateway=, gateway",
        "gateway=a&vrf=red, vrf",
        "page_token=x, page_token",
        "page_size=10001, page_size"
    })
    void badList_namesTheParameter(String query, String field) {
        assertThat(http.get("/api/v1/blocks?" + query, "Accept", "application/json")
                        .text("field"))
                .isEqualTo(field);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "p/blocks/release | {} | all",
                "p/blocks/release | {'all':true,'gateway_id':'a'} | all",
                "p/blocks/release | {'prefix':'10.0.0.0/30','gateway_id':''} | gateway_id",
                "p/blocks/release | {'prefix':'10.0.0.0/30','gateway':'a'} | gateway",
                "p/blocks | {'prefix':'10.0.0.0/29','gateway_id':'a'} | prefix",
                "p/blocks | {'prefix':'10.0.0.0/30'} | gateway_id"
            })
    void badCommand_namesTheField(String path, String body, String field) {
        assertThat(send("POST", path, body).text("field")).isEqualTo(field);
    }
}
