package io.nexus.server.rules.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.rules.scopes.TwoIsps;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which allocations a renewal extends, and how it reclaims one that the cluster has lost. */
final class RenewHttpTest {
    private final TwoIsps isps = new TwoIsps();
    private final HttpFixture http = isps.http;

    @AfterEach
    void close() {
        isps.close();
    }

    @Test
    void lostAllocation_isReclaimed_untilItIsReleased() {
        JsonNode lost = lostAllocation();
        assertThat(renewAsAcme("zoe", "acme-1", "null").status()).isEqualTo(404);

        Answer reclaimed = renewAsAcme("zoe", "acme-1", lost);

        assertThat(reclaimed.status()).as(reclaimed.body()).isEqualTo(200);
        Answer found = isps.get("/api/v1/allocations/zoe");
        assertThat(found.text("ip")).isEqualTo("10.1.0.77");
        assertThat(found.text("ttl")).isEqualTo("600");
        assertThat(found.text("gateway_id")).isEqualTo("bng-1");

        http.cluster.passSeconds(5);
        isps.write("DELETE", "allocations/zoe", "");
        assertThat(renewAsAcme("zoe", "acme-1", lost).text("reason")).isEqualTo("NO_SUCH_ALLOCATION");
    }

    @Test
    void reclaim_inAForeignPoolOrRealm_isForbidden() {
        isps.write("PUT", "isps/rival", "{'realm':'rival.example','pools':['rival-all']}");
        JsonNode lost = lostAllocation();

        assertThat(renewAsAcme("zoe", "rival-1", lost).status()).isEqualTo(403);
        assertThat(renewAsAcme("zoe@rival.example", "acme-1", lost).status()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"true, in_use", "{}, in_use", "{\"last_renewed\":\"2026-03-01T10:00:00Z\"}, last_renewed"})
    void malformedAllocation_isRejected(String inUse, String field) {
        Answer refused = renewAsAcme("ann", "acme-1", inUse);

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text("field")).isEqualTo(field);
    }

    /** The manual of release 85b8ff37 shows such a body, and a client that sends it relies on the renewal of all its leases. */
    @Test
    void poolInTheBody_doesNotLimitTheRenewal() {
        isps.write("POST", "allocations", "{'subscriber_id':'zoe','pool_id':'acme-2','ttl':60}");
        isps.write("POST", "allocations/zoe/renew", "{'ttl':900,'pool_id':'acme-1'}");
        assertThat(isps.get("/api/v1/allocations/zoe?pool_id=acme-2").text("ttl"))
                .isEqualTo("900");
    }

    /** Returns an allocation that another cluster made, and tells the pool that it has lost writes. */
    private JsonNode lostAllocation() {
        try (HttpFixture former = new HttpFixture()) {
            former.pool("acme-1", "10.1.0.0/24");
            Answer granted = former.post("/allocate", """
                    {"subscriber_id":"zoe","pool_id":"acme-1","ip":"10.1.0.77","ttl_seconds":600,"gateway_id":"bng-1"}""");
            http.cluster.passSeconds(60);
            isps.write("POST", "pools/acme-1/repair", "{'action':'learn','wait_seconds':600}");
            return granted.json().required("allocation");
        }
    }

    private Answer renewAsAcme(String subscriber, String pool, Object inUse) {
        String body = "{\"subscriber_id\":\"%s\",\"pool_id\":\"%s\",\"in_use\":%s}".formatted(subscriber, pool, inUse);
        return http.post("/renew", body, "Authorization", "Bearer " + isps.key);
    }
}
