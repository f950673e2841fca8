package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A session reports a prefix that spans more prefixes of a pool than a report leases, or more than one pool. */
final class RadiusWidePrefixHttpTest {
    /** Leaves 8 of the 512 prefixes in the upper half of 2001:db8::/54. */
    private static final String UPPER_EXCLUSION = "'2001:db8:0:208::-2001:db8:0:3ff:ffff:ffff:ffff:ffff'";

    private static final String LOWER_HALF = "2001:db8::/55";

    private final HttpFixture http = new HttpFixture();
    private int subscribers;

    @AfterEach
    void close() {
        http.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void noOtherLineGetsAPartOfIt_untilItsStop(int seed) {
        Random random = new Random(seed);
        String policy = List.of("rotate", "lowest", "lru", "random").get(seed % 4);
        pool(
                "wide",
                "2001:db8::/54",
                "'policy':'%s','subscriber_limit':%d,'hold_seconds':%d,'exclusions':[%s%s]"
                        .formatted(
                                policy,
                                random.nextInt(2),
                                random.nextInt(2) * 3_600,
                                UPPER_EXCLUSION,
                                random.nextBoolean() ? ",'2001:db8::/56'" : ""));
        assertThat(request("returning", "2001:db8:0:1f0::/64")).isEqualTo(201);
        assertThat(release("returning")).isIn(200, 204);

        assertThat(report("Start", "Delegated-IPv6-Prefix", LOWER_HALF)).isIn(204, 409);
        report("Interim-Update", "Framed-IP-Address", "192.0.2.1");

        assertThat(http.allocate("returning", "wide").text("ip")).startsWith("2001:db8:0:20");
        assertThat(request("other", "2001:db8:0:1f1::/64")).isEqualTo(409);
        assertThat(fill("wide")).hasSize(7).allMatch(prefix -> prefix.startsWith("2001:db8:0:20"));

        report("Stop", "Delegated-IPv6-Prefix", LOWER_HALF);
        assertThat(request("other", "2001:db8:0:1f1::/64")).isEqualTo(201);
    }

    @Test
    void itStaysCovered_whenItsFirstPrefixesBelongToOtherLinesThatLeave() {
        pool("wide", "2001:db8::/54", "'policy':'lowest'");
        IntStream.range(0, 256).forEach(i -> http.allocate("holder" + i, "wide"));

        assertThat(report("Start", "Delegated-IPv6-Prefix", LOWER_HALF)).isEqualTo(409);
        assertThat(request("other", "2001:db8:0:1f1::/64")).isEqualTo(409);

        IntStream.range(0, 256).forEach(i -> release("holder" + i));
        assertThat(request("other", "2001:db8:0:1f1::/64")).isEqualTo(409);
    }

    @Test
    void itCoversEveryPoolInIt() {
        pool("small", "2001:db8::/62", "'policy':'rotate'");
        pool("large", "2001:db8:0:400::/54", "'policy':'rotate'");
        pool("beside", "2001:db8:1::/62", "'policy':'rotate'");

        assertThat(report("Start", "Delegated-IPv6-Prefix", "2001:db8::/48")).isEqualTo(204);

        assertThat(fill("small")).isEmpty();
        assertThat(fill("large")).isEmpty();
        assertThat(http.allocate("bob", "large").text("error")).contains("a wider prefix that a session uses");
        assertThat(fill("beside")).hasSize(4);
    }

    @Test
    void anotherReportedPrefixInsideIt_stillGetsALease() {
        pool("wide", "2001:db8::/54", "'policy':'rotate'");
        report("Start", "Delegated-IPv6-Prefix", LOWER_HALF);

        assertThat(report("bob", "Start", "Delegated-IPv6-Prefix", "2001:db8:0:1f1::/64"))
                .isEqualTo(204);

        assertThat(http.get("/api/v1/allocations/bob").text("ip")).isEqualTo("2001:db8:0:1f1::");
    }

    @Test
    void theSharedPrefixOfALink_leavesItsPoolOfAddressesInService() {
        http.pool("link", "2001:db8::/112", "\"prefix_length\":128");

        assertThat(report("Start", "Framed-IPv6-Prefix", "2001:db8::/64")).isEqualTo(204);

        assertThat(http.allocate("bob", "link").status()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'policy':'lru'", "'hold_seconds':3600"})
    void aHeldPrefixInsideIt_doesNotBlockTheReuseOfOthers(String options) {
        pool("wide", "2001:db8::/54", options + ",'exclusions':[" + UPPER_EXCLUSION + "]");
        request("inside", "2001:db8:0:1f0::/64");
        release("inside");
        http.cluster.passSeconds(2);
        report("Start", "Delegated-IPv6-Prefix", LOWER_HALF);
        assertThat(fill("wide")).hasSize(8);

        release("s0");
        assertThat(fill("wide")).containsExactly("2001:db8:0:200::");

        report("Stop", "Delegated-IPv6-Prefix", LOWER_HALF);
        assertThat(fill("wide")).hasSize(512).contains("2001:db8:0:1f0::");
    }

    @Test
    void aSubscriberWithAReservationInsideIt_getsAnotherPrefix() {
        pool("wide", "2001:db8::/54", "'policy':'lowest'");
        reserve("bob", "2001:db8:0:1f0::/64");

        report("Start", "Delegated-IPv6-Prefix", LOWER_HALF);

        assertThat(http.allocate("bob", "wide").text("ip")).isEqualTo("2001:db8:0:200::");
    }

    @Test
    void itIsCovered_whenItsFirstPrefixesAreAllReserved() {
        pool("wide", "2001:db8::/54", "'policy':'lowest'");
        IntStream.range(0, 260).forEach(i -> reserve("fixed" + i, "2001:db8:0:%x::/64".formatted(i)));

        report("Start", "Delegated-IPv6-Prefix", LOWER_HALF);
        assertThat(http.allocate("bob", "wide").text("ip")).isEqualTo("2001:db8:0:200::");

        report("Stop", "Delegated-IPv6-Prefix", LOWER_HALF);
        assertThat(request("other", "2001:db8:0:1f1::/64")).isEqualTo(201);
    }

    @Test
    void itCoversWhatAPoolGainsByGrowing() {
        pool("wide", "2001:db8:0:c::/62", "'policy':'lowest'");
        report("Start", "Delegated-IPv6-Prefix", "2001:db8:0:8::/61");

        assertThat(http.send("PATCH", "/api/v1/pools/wide", "{\"cidr\":\"2001:db8::/60\"}")
                        .status())
                .isEqualTo(200);

        assertThat(fill("wide")).hasSize(8).allMatch(prefix -> prefix.matches("2001:db8(:0:[1-7])?::"));
    }

    /** The wide prefix covers many blocks, exactly one, or half of one. */
    @ParameterizedTest
    @CsvSource({"rotate, 62", "lowest, 58", "lru, 60", "random, 62", "lowest, 55", "rotate, 54", "random, 54"})
    void noLoginGetsAPartOfItThroughABlock(String policy, int blockLength) {
        pool(
                "wide",
                "2001:db8::/54",
                "'policy':'%s','block_length':%d,'exclusions':[%s]".formatted(policy, blockLength, UPPER_EXCLUSION));
        String last = blockLength > 55 ? "2001:db8:0:1c0::/" : "2001:db8::/";
        String binding = "{\"prefix\":\"" + last + blockLength + "\",\"gateway_id\":\"a\"}";
        assertThat(http.post("/api/v1/pools/wide/blocks", binding).status()).isEqualTo(201);
        request("returning", "2001:db8:0:1c0::/64");
        release("returning");
        report("Start", "Delegated-IPv6-Prefix", LOWER_HALF);

        assertThat(http.allocate("returning", "wide", "\"gateway_id\":\"a\"").text("ip"))
                .startsWith("2001:db8:0:20");
        assertThat(fill("wide", "\"gateway_id\":\"a\""))
                .hasSize(7)
                .allMatch(prefix -> prefix.startsWith("2001:db8:0:20"));
        assertThat(http.get("/api/v1/blocks?format=text&gateway=a").body().lines())
                .allMatch(block -> block.startsWith(last) || block.startsWith("2001:db8:0:20"));

        report("Stop", "Delegated-IPv6-Prefix", LOWER_HALF);
        assertThat(fill("wide", "\"gateway_id\":\"a\"")).hasSize(512).doesNotHaveDuplicates();
    }

    private void reserve(String subscriber, String prefix) {
        String body = "{\"ip\":\"%s\",\"subscriber_id\":\"%s\"}".formatted(prefix, subscriber);
        assertThat(http.post("/api/v1/pools/wide/reservations", body).status()).isEqualTo(201);
    }

    private void pool(String id, String cidr, String options) {
        http.pool(id, cidr, ("'prefix_length':64," + options).replace('\'', '"'));
    }

    private int request(String subscriber, String prefix) {
        return http.allocate(subscriber, "wide", "\"ip\":\"" + prefix + "\"").status();
    }

    private int release(String subscriber) {
        return http.delete("/api/v1/allocations/" + subscriber + "?pool_id=wide")
                .status();
    }

    /** Allocates until the pool refuses. */
    private List<String> fill(String pool, String... fields) {
        List<String> prefixes = new ArrayList<>();
        for (var answer = http.allocate("s" + subscribers++, pool, fields);
                answer.status() == 201;
                answer = http.allocate("s" + subscribers++, pool, fields)) {
            prefixes.add(answer.text("ip"));
        }
        return prefixes;
    }

    private int report(String type, String attribute, String value) {
        return report("ann", type, attribute, value);
    }

    private int report(String user, String type, String attribute, String value) {
        String packet =
                "{'User-Name':'%1$s','Acct-Session-Id':'%1$s','NAS-Identifier':'edge','Acct-Status-Type':'%2$s','%3$s':'%4$s'}"
                        .formatted(user, type, attribute, value);
        return http.post("/api/v1/radius/accounting", packet.replace('\'', '"')).status();
    }
}
