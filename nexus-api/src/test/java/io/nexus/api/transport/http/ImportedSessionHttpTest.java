package io.nexus.api.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.local.LocalCluster;
import io.nexus.api.v1.AllocateRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an imported session whose first report comes after its lease has expired. */
class ImportedSessionHttpTest extends RadiusHttpTestBase {
    @ParameterizedTest
    @ValueSource(strings = {"", "bng-1"})
    void address_isSuspect_untilTheSessionReports(String bng) {
        http.pool("p", "10.1.0.0/28", "\"ttl\":180", "\"policy\":\"lowest\"", "\"hold_seconds\":0");
        AllocateRequest request = AllocateRequest.newBuilder()
                .setPoolId("p")
                .setSubscriberId("ann")
                .setIp("10.1.0.2")
                .setGatewayId(bng)
                .setRunningSession(true)
                .build();
        http.cluster.allocations.allocate(request, LocalCluster.deadline()).join();
        pass(200, 1, line("dan", 4).with("Framed-IP-Address", "10.1.0.9")); // an idle log would count as an outage
        http.cluster.router.reload();
        assertThat(RadiusLine.holder(http, "10.1.0.2")).isNotEqualTo("ann");
        assertThat(line("bob", 2).query("pool_id=p").up().ip()).isEqualTo("10.1.0.3");

        RadiusLine ann = line("ann", 1).with("Framed-IP-Address", "10.1.0.2").report("Interim-Update");
        assertThat(RadiusLine.holder(http, "10.1.0.2")).isEqualTo("ann");
        ann.report("Stop");

        assertThat(line("cid", 3).query("pool_id=p").up().ip()).isEqualTo("10.1.0.2");
    }
}
