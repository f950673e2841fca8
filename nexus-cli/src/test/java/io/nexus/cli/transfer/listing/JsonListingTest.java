package io.nexus.cli.transfer.listing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.validation.KnownPool;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads invented responses in the shape of RouterOS' REST API: one line of JSON without a final line break. */
final class JsonListingTest {
    private static final KnownPool POOL = KnownPool.of(
            PoolSpec.newBuilder().setId("homes").setCidr("100.64.0.0/16").build());

    /** The second session is an L2TP tunnel, which was opened from another address of the pool. */
    private static final String PPP = """
            [{".id":"*80000001","address":"100.64.0.2","caller-id":"02:00:00:00:00:01","encoding":"","limit-bytes-in":"0",\
            "name":"ann","radius":"true","service":"pppoe","session-id":"0x81000001","uptime":"1h2m3s"},\
            {".id":"*80000002","address":"100.64.0.30","caller-id":"100.64.0.99","encoding":"","limit-bytes-in":"0",\
            "name":"bob","radius":"true","service":"l2tp","session-id":"0x81000002","uptime":"5s"}]""";

    private static final String DHCP = """
            [{".id":"*1","active-address":"100.64.0.2","active-client-id":"1:2:0:0:0:0:1","active-mac-address":"02:00:00:00:00:01",\
            "address":"100.64.0.2","dynamic":"true","expires-after":"9m","host-name":"router","mac-address":"02:00:00:00:00:01",\
            "radius":"true","server":"fibre","status":"bound"},\
            {".id":"*2","active-address":"100.64.0.30","active-client-id":"1:2:0:0:0:0:2","active-mac-address":"02:00:00:00:00:02",\
            "address":"100.64.0.30","dynamic":"true","expires-after":"4m","host-name":"router","mac-address":"02:00:00:00:00:02",\
            "radius":"true","server":"fibre","status":"bound"}]""";

    private static final String SELECTED_PROPERTIES = """
            [{"address":"100.64.0.2","name":"ann"},{"address":"100.64.0.30","name":"bob"}]""";

    private static SessionListing read(String text) throws IOException {
        return new SessionListing(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static Map<String, List<String>> names(SessionListing listing) {
        Map<String, List<String>> names = new TreeMap<>();
        listing.unitsOf(POOL).forEach((unit, users) -> names.put(unit.address(), users));
        return names;
    }

    @ParameterizedTest
    @ValueSource(strings = {PPP, DHCP, SELECTED_PROPERTIES, PPP + DHCP})
    void response_isACompleteListing(String json) throws IOException {
        SessionListing listing = read(json);

        Set<String> listed = names(listing).keySet();
        assertThat(listed).containsExactly("100.64.0.2", "100.64.0.30");
        assertThat(names(listing).get("100.64.0.2")).isSubsetOf("ann", "02:00:00:00:00:01");
        assertThat(listing.doubts(0)).isEmpty();
        // A session that has ended, and whose address is the beginning of a listed one, is no damaged row.
        assertThat(listing.damagedRows()
                        .interpret(new TreeMap<>(Map.of("100.64.0.3", "cid")), listed::contains)
                        .cut())
                .isEmpty();
    }

    @Test
    void responseOfAnIdleRouter_isAnEmptyListing() throws IOException {
        assertThat(names(read("[]"))).isEmpty();
        assertThat(read("[]").doubts(0)).isEmpty();
    }

    @Test
    void responseThatIsCutAnywhere_isDoubted() throws IOException {
        for (int length = 1; length < PPP.length(); length++) {
            assertThat(read(PPP.substring(0, length)).doubts(0))
                    .as(PPP.substring(0, length))
                    .isNotEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"error\":401,\"message\":\"Unauthorized\"}",
                "{\"detail\":\"no such command\",\"error\":400,\"message\":\"Bad Request\"}"
            })
    void errorResponse_isNoEmptyListing(String json) throws IOException {
        assertThat(read(json).doubts(0)).singleElement().asString().contains("may be an error message");
    }

    @Test
    void longLineOfTunnels_givesEverySessionAndNoCaller() throws IOException {
        String json = IntStream.range(0, 20_000)
                .mapToObj(n -> "{\"address\":\"100.64.%d.%d\",\"caller-id\":\"100.64.200.7\",\"name\":\"user%d\"}"
                        .formatted(n / 200, 1 + n % 200, n))
                .collect(Collectors.joining(",", "[", "]"));

        SessionListing listing = read(json);

        assertThat(names(listing)).hasSize(20_000).doesNotContainKey("100.64.200.7");
        assertThat(listing.doubts(0)).isEmpty();
    }
}
