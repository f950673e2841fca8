package io.nexus.server.rules.claims;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.rules.claims.ClaimFixture.Layout;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Role;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The role of the credential decides whether the pool's lease time applies. All transports get that role from one place. */
class BillingAllocationHttpTest {
    private final ClaimFixture nexus = new ClaimFixture();
    private String key;

    @AfterEach
    void close() {
        nexus.close();
    }

    @ParameterizedTest
    @EnumSource
    void provisionersAllocation_outlastsThePoolsLeaseTime(Layout layout) {
        create(layout, Role.PROVISIONER);
        HttpFixture.Answer ann = post("allocations", ",'request_id':'order'");
        assertThat(ann.status()).isEqualTo(201);
        assertThat(ann.text("alloc_type")).isEqualTo("permanent");
        assertThat(post("allocations", ",'request_id':'order'").text("ip")).isEqualTo(ann.text("ip"));

        nexus.pass(5 * ClaimFixture.TTL);

        assertThat(nexus.fill(16)).isNotEmpty().doesNotContain(ann.text("ip"));
        HttpFixture.Answer again = post("allocations", "");
        assertThat(again.status()).isEqualTo(200);
        assertThat(again.text("alloc_type")).isEqualTo("permanent");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "PROVISIONER | ,'ttl':60",
                "PROVISIONER | ,'gateway_id':'bng-1'",
                "PROVISIONER | ,'alloc_type':'session'",
                "BNG | \"\"",
                "ADMIN | \"\""
            })
    void otherRequest_getsALease(Role role, String fields) {
        create(Layout.POOL, role);

        assertThat(post("allocations", fields).text("alloc_type")).isEqualTo("session");
    }

    @ParameterizedTest
    @EnumSource(names = {"POOL", "GROUP_HOME", "GROUP_ELSEWHERE"})
    void existingLease_staysALease(Layout layout) {
        create(layout, Role.PROVISIONER);
        Allocation lease = nexus.anonymous.allocate("ann");

        HttpFixture.Answer again = post("allocations", "");

        assertThat(again.text("ip")).isEqualTo(lease.getIp());
        assertThat(again.text("alloc_type")).isEqualTo("session");
    }

    @ParameterizedTest
    @CsvSource({
        "POOL, '', permanent",
        "GROUP_HOME, '', permanent",
        "GROUP_ELSEWHERE, '', permanent",
        "POOL, bng-1, session"
    })
    void confirmedOffer_isPermanent_unlessItNamesABng(Layout layout, String bng, String type) {
        create(layout, Role.PROVISIONER);
        post("offers", ",'gateway_id':'" + bng + "'");

        assertThat(send("allocations/ann/confirm", "{'pool_id':'p'}").text("alloc_type"))
                .isEqualTo(type);
    }

    @Test
    void renewal_leavesThePermanentAllocationAsItIs() {
        create(Layout.POOL, Role.PROVISIONER);
        post("allocations", "");

        assertThat(send("allocations/ann/renew", "{'ttl':60}").status()).isEqualTo(200);

        assertThat(nexus.http.get("/api/v1/allocations/ann").text("alloc_type")).isEqualTo("permanent");
    }

    private void create(Layout layout, Role role) {
        nexus.create(layout);
        key = nexus.cluster.access.key("caller", role, Credential.Limits.NONE);
    }

    private HttpFixture.Answer post(String path, String fields) {
        return send(path, "{'subscriber_id':'ann','pool_id':'p'" + fields + "}");
    }

    private HttpFixture.Answer send(String path, String body) {
        return nexus.http.send("POST", "/api/v1/" + path, body.replace('\'', '"'), "Authorization", "Bearer " + key);
    }
}
