package io.nexus.server.rules.pools;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.local.LocalCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pools that are defined by a first and a last address, over HTTP. */
final class PoolRangeHttpTest extends CatalogueHttpTestBase {

    /** Allocates until the pool is full, and returns the addresses. */
    private List<String> fill(String pool) {
        List<String> addresses = new ArrayList<>();
        Answer answer = nexus.allocate(pool + "-0", pool);
        while (answer.status() < 300) {
            addresses.add(answer.text("ip"));
            answer = nexus.allocate(pool + "-" + addresses.size(), pool);
        }
        assertThat(answer.text("reason")).isEqualTo("POOL_EXHAUSTED");
        return addresses;
    }

    private boolean endShrinking(String pool) {
        return nexus.cluster
                .shrinking
                .tryComplete(nexus.cluster.directory.byId(pool), LocalCluster.deadline())
                .join();
    }

    private String holder(String ip) {
        return nexus.get("/api/v1/allocations/by-ip/" + ip).text("pool_id");
    }

    @Test
    void range_handsOutExactlyItsAddresses_exceptANamedGateway() {
        Answer pool = create("p", "'cidr':'10.0.0.254-10.0.1.1'");
        assertThat(pool.text("range")).isEqualTo("10.0.0.254-10.0.1.1");
        assertThat(pool.text("size")).isEqualTo("4");
        assertThat(fill("p")).containsExactly("10.0.0.254", "10.0.0.255", "10.0.1.0", "10.0.1.1");
        assertThat(create("p", "'range':'10.0.0.254-10.0.1.1'").status()).isEqualTo(200);
        assertThat(create("p", "'range':'10.0.0.254-10.0.1.2'").text("reason")).isEqualTo("POOL_EXISTS");

        create("q", "'range':'10.1.0.0-10.1.0.3','gateway':'10.1.0.2','policy':'random'");
        assertThat(fill("q")).containsExactlyInAnyOrder("10.1.0.0", "10.1.0.1", "10.1.0.3");
    }

    @Test
    void ipv6Range_handsOutAddressesOrWholePrefixes() {
        create("a", "'range':'2001:db8::-2001:db8::2','cidr':'2001:db8::/64'");
        assertThat(fill("a")).containsExactly("2001:db8::", "2001:db8::1", "2001:db8::2");
        create("pd", "'range':'2001:db8:0:100::-2001:db8:0:300::','prefix':56");
        assertThat(fill("pd")).containsExactly("2001:db8:0:100::", "2001:db8:0:200::", "2001:db8:0:300::");
        assertThat(holder("2001:db8:0:3ff::1")).isEqualTo("pd");
        assertThat(create("x", "'range':'2001:db9:0:180::-2001:db9:0:300::','prefix':56")
                        .body())
                .contains("is not the first address of a /56");
        assertThat(create("x", "'range':'2001:db9::-2001:db9:0:300::'").body()).contains("the limit is 2^32");
    }

    @Test
    void cidr_isTheSubnet_fromWhichABngDerivesTheMask() {
        assertThat(create("a", "'range':'10.0.0.10-10.0.3.200'").text("cidr")).isEqualTo("10.0.0.0/22");
        assertThat(create("b", "'range':'10.1.0.100-10.1.0.120','gateway':'10.1.0.1'")
                        .text("cidr"))
                .isEqualTo("10.1.0.0/25");
        assertThat(create("c", "'range':'10.2.0.100-10.2.0.120','gateway':'192.0.2.1'")
                        .text("cidr"))
                .isEqualTo("10.2.0.96/27");
        assertThat(create("d", "'range':'10.3.0.100-10.3.0.120','cidr':'10.3.0.0/24'")
                        .text("cidr"))
                .isEqualTo("10.3.0.0/24");
        assertThat(create("e", "'range':'10.4.0.100-10.4.1.120','cidr':'10.4.0.0/24'")
                        .body())
                .contains("does not contain");

        Answer writtenBack = update("d", "'cidr':'10.3.0.0/24','ttl':60");
        assertThat(writtenBack.text("range")).isEqualTo("10.3.0.100-10.3.0.120");
        assertThat(writtenBack.text("size")).isEqualTo("21");
    }

    @Test
    void poolsInOneSubnet_coexist_andEachAnswersForItsOwnAddresses() {
        assertThat(create("mid", "'range':'10.0.0.7-10.0.0.9'").status()).isEqualTo(201);
        assertThat(create("high", "'range':'10.0.0.10-10.0.0.16'").status()).isEqualTo(201);
        assertThat(create("low", "'cidr':'10.0.0.0/30'").status()).isEqualTo(201);
        for (String overlapping : List.of("10.0.0.3-10.0.0.5", "10.0.0.4-10.0.0.7", "10.0.0.16/28", "10.0.0.0/8")) {
            assertThat(create("x", "'cidr':'" + overlapping + "'").text("reason"))
                    .isEqualTo("POOL_OVERLAPS");
        }
        List<String> all = new ArrayList<>();
        for (String pool : List.of("low", "mid", "high")) {
            for (String ip : fill(pool)) {
                all.add(ip);
                assertThat(holder(ip)).isEqualTo(pool);
                assertThat(nexus.get("/api/v1/history/" + ip).json().findValuesAsText("pool_id"))
                        .containsExactly(pool);
                assertThat(nexus.get("/api/v1/explain?ip=" + ip).json().findValuesAsText("pool_id"))
                        .containsOnly(pool);
            }
        }
        assertThat(nexus.get("/api/v1/allocations/by-ip/10.0.0.5").status()).isEqualTo(404);
        assertThat(send("POST", "pools/high/reservations", "{'ip':'10.0.0.9','subscriber_id':'s'}")
                        .body())
                .contains("is not inside 10.0.0.10-10.0.0.16");

        List<String> paged = new ArrayList<>();
        String token = "";
        do {
            JsonNode page = nexus.get("/api/v1/keys?prefix=/nexus/allocations/by-ip&limit=2&page_token=" + token)
                    .json();
            paged.addAll(page.findValuesAsText("ip"));
            token = page.path("next_page_token").asText();
        } while (!token.isEmpty());
        assertThat(paged).isEqualTo(all);
    }

    @Test
    void group_takesARequestedAddressFromThePoolThatOwnsIt() {
        create("a", "'range':'10.0.0.100-10.0.0.200'");
        create("b", "'range':'10.0.0.10-10.0.0.99'");
        send("POST", "groups", "{'id':'g','pools':['a','b']}");
        assertThat(nexus.allocate("s", "g", "\"ip\":\"10.0.0.99\"").text("pool_id"))
                .isEqualTo("b");
    }

    @Test
    void range_growsAndShrinks_andAnotherPoolGetsTheRest() {
        create("p", "'range':'10.0.0.12-10.0.0.14','hold_seconds':0");
        assertThat(fill("p")).hasSize(3);
        assertThat(update("p", "'range':'10.0.0.13-10.0.0.20'").body()).contains("neither contains");
        assertThat(update("p", "'cidr':'10.0.0.6-10.0.0.17'").text("size")).isEqualTo("12");
        assertThat(fill("p")).hasSize(12).doesNotHaveDuplicates().startsWith("10.0.0.12", "10.0.0.13", "10.0.0.14");

        JsonNode shrinking = update("p", "'range':'10.0.0.7-10.0.0.16'").json().path("shrinking");
        assertThat(shrinking.path("range").asText()).isEqualTo("10.0.0.7-10.0.0.16");
        assertThat(shrinking.path("allocated").asInt()).isEqualTo(2);
        assertThat(update("p", "'ttl':0").text("state")).isEqualTo("SHRINKING");
        assertThat(endShrinking("p")).isFalse();
        assertThat(create("q", "'range':'10.0.0.17-10.0.0.18'").text("reason")).isEqualTo("POOL_OVERLAPS");

        nexus.cluster.clockMillis.addAndGet(5_000);
        for (String ip : List.of("10.0.0.6", "10.0.0.17")) {
            nexus.delete("/api/v1/allocations/"
                    + nexus.get("/api/v1/allocations/by-ip/" + ip).text("subscriber_id"));
        }
        assertThat(endShrinking("p")).isTrue();
        assertThat(nexus.get("/api/v1/pools/p").text("range")).isEqualTo("10.0.0.7-10.0.0.16");
        create("q", "'range':'10.0.0.17-10.0.0.18'");
        assertThat(fill("q")).containsExactly("10.0.0.17", "10.0.0.18");
        assertThat(holder("10.0.0.17")).isEqualTo("q");
        assertThat(nexus.get("/api/v1/history/10.0.0.17").json().findValuesAsText("pool_id"))
                .containsExactlyInAnyOrder("p", "q");
        assertThat(update("p", "'range':'10.0.0.7-10.0.0.17'").text("reason")).isEqualTo("POOL_OVERLAPS");
    }

    @Test
    void cidrPool_becomesARange_andBack() {
        create("p", "'cidr':'10.0.0.0/28'");
        assertThat(nexus.allocate("s", "p").text("ip")).isEqualTo("10.0.0.2");
        update("p", "'range':'10.0.0.2-10.0.0.9'");
        assertThat(endShrinking("p")).isTrue();
        Answer range = nexus.get("/api/v1/pools/p");
        assertThat(range.text("cidr")).isEqualTo("10.0.0.0/28");
        assertThat(range.text("size")).isEqualTo("8");

        Answer whole = update("p", "'range':''");
        assertThat(whole.json().has("range")).isFalse();
        assertThat(whole.text("size")).isEqualTo("13");
        assertThat(holder("10.0.0.2")).isEqualTo("p");
    }
}
