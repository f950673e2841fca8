package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What operators write loses nothing without a word. */
final class UnknownFieldsHttpTest {
    private final HttpFixture nexus = new HttpFixture();

    @BeforeEach
    void pool() {
        nexus.pool("p", "10.0.0.0/24");
    }

    @AfterEach
    void close() {
        nexus.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "POST | /api/v1/pools | {'id':'q','cidr':'10.1.0.0/24','exclude':['10.1.0.2']} | exclude | exclusions",
                "POST | /api/v1/pools | {'id':'q','cidr':'10.1.0.0/24','lease_seconds':60} | lease_seconds | ",
                "POST | /api/v1/pools | {'id':'q','cidr':'10.1.0.0/24','hold_time':60} | hold_time | ",
                "PUT | /api/v1/subscribers/x | {'plan':'gold'} | plan | service_plan",
                "PUT | /api/v1/devices/x | {'serial_number':'7'} | serial_number | serial",
                "PUT | /api/v1/isps/x | {'radius':{}} | radius | radius_attributes",
                "POST | /api/v1/groups | {'id':'g','pools':['p'],'pool':'p'} | pool | pools",
                "PUT | /api/v1/groups/g | {'members':['p']} | members | "
            })
    void unknownField_isRefusedByName_withTheOneThatIsMeant(
            String method, String path, String body, String field, String meant) {
        Answer refused = nexus.send(method, path, body.replace('\'', '"'));
        assertThat(refused.status()).as(refused.body()).isEqualTo(400);
        assertThat(refused.text("reason")).isEqualTo("INVALID_FIELD");
        assertThat(refused.text("field")).isEqualTo(field);
        if (meant == null) {
            assertThat(refused.text("error")).doesNotContain("did you mean");
        } else {
            assertThat(refused.text("error")).contains("did you mean " + meant + "?");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "POST | /api/v1/gateways/bng-1/release | {'pool':'q'} | pool",
                "POST | /api/v1/gateways/bng-1/release?pool_id=q | | pool_id",
                "DELETE | /api/v1/allocations/jane?pool=q | | pool",
                "DELETE | /api/v1/allocations/jane?pool_id=p&gen=7 | | gen",
                "POST | /api/v1/allocations/jane/renew?pool=q | | pool",
                "DELETE | /api/v1/allocations/jane?pool_id= | | pool_id",
                "DELETE | /api/v1/allocations/jane?pool_id=p&gateway_id= | | gateway_id",
                "DELETE | /api/v1/allocations/jane?pool_id=p&generation= | | generation",
                "DELETE | /api/v1/allocations/jane?pool_id=p&request_id | | request_id",
                "DELETE | /api/v1/allocations/jane?iaid=0 | | pool_id",
                "POST | /api/v1/allocations/jane/renew?pool_id= | | pool_id",
                "POST | /api/v1/gateways/bng-1/release | {'pool_id':''} | pool_id"
            })
    void misspeltOrEmptyParameter_thatSaysWhatIsChanged_changesNothing(
            String method, String path, String body, String field) {
        nexus.allocate("jane", "p", "\"gateway_id\":\"bng-1\"");
        nexus.cluster.router.drainSubmitted();

        Answer refused = nexus.send(method, path, body == null ? "" : body.replace('\'', '"'));

        assertThat(refused.status()).isEqualTo(400);
        assertThat(nexus.cluster.router.drainSubmitted()).isEmpty();
        if (method.equals("POST")) { // errors of other methods have a body only for who reads it
            assertThat(refused.text("field")).isEqualTo(field);
        }
    }

    @Test
    void whatWasAnswered_canBeSentBack() {
        nexus.pool(
                "full",
                "2001:db8::/48",
                "\"prefix_length\":56",
                "\"ttl_seconds\":60",
                "\"exclusions\":[\"2001:db8::/56\"]",
                "\"thresholds\":[80]",
                "\"metadata\":{\"a\":\"b\"}");
        nexus.post("/api/v1/groups", "{\"id\":\"g\",\"pools\":[\"p\"]}");
        nexus.send("PUT", "/api/v1/isps/i", "{\"name\":\"Acme\",\"pools\":[\"g\"]}");
        nexus.send("PUT", "/api/v1/subscribers/s", "{\"name\":\"Ann\"}");
        nexus.send("PUT", "/api/v1/devices/d", "{\"serial\":\"7\"}");
        for (String path : new String[] {"/api/v1/pools/full", "/api/v1/pools/p", "/api/v1/groups/g"}) {
            String list = path.substring(0, path.lastIndexOf('/'));
            Answer again = nexus.post(list, nexus.get(path).body());
            assertThat(again.status()).as(again.body()).isEqualTo(200);
        }
        for (String path : new String[] {"groups/g", "isps/i", "subscribers/s", "devices/d"}) {
            String shown = nexus.get("/api/v1/" + path).body();
            Answer again = nexus.send("PUT", "/api/v1/" + path, shown);
            assertThat(again.status()).as(again.body()).isEqualTo(200);
        }
    }

    @Test
    void sessions_areTakenWithWhateverAGatewayWrites() {
        assertThat(nexus.send("PUT", "/api/v1/subscribers/s/session", "{\"vlan\":7}")
                        .status())
                .isEqualTo(201);
    }
}
