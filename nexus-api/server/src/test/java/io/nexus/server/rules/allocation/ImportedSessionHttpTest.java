package io.nexus.server.rules.allocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusHttpTestBase;
import io.nexus.server.radius.http.RadiusLine;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the lease of an imported session ends. */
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

        // A Stop without Class leaves the address suspect for a lease time.
        pass(4, 60, line("dan", 4).with("Framed-IP-Address", "10.1.0.9"));

        assertThat(line("cid", 3).query("pool_id=p").up().ip()).isEqualTo("10.1.0.2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "login", "report", "renewal", "allocate", "offer"})
    void conditionalRelease_endsOnlyAnUnusedLease(String use) {
        http.pool("p", "10.1.0.0/28", "\"ttl\":180");
        AllocateRequest request = AllocateRequest.newBuilder()
                .setPoolId("p")
                .setSubscriberId("ann")
                .setIp("10.1.0.2")
                .setRunningSession(true)
                .build();
        http.cluster.allocations.allocate(request, LocalCluster.deadline()).join();
        AllocateRequest ofHolder = request.toBuilder().clearRunningSession().build();
        if (use.equals("login")) {
            line("ann", 1).query("pool_id=p").up();
        } else if (use.equals("allocate")) {
            http.cluster.allocations.allocate(ofHolder, LocalCluster.deadline()).join();
        } else if (use.equals("offer")) {
            http.cluster.allocations.offer(ofHolder, LocalCluster.deadline()).join();
        } else if (use.equals("report")) {
            line("ann", 1).with("Framed-IP-Address", "10.1.0.2").report("Interim-Update");
        }
        long renewedAt = http.cluster
                        .allocations
                        .allocate(request, LocalCluster.deadline())
                        .join()
                        .view()
                        .allocation()
                        .renewedAtMillis()
                / 1_000;
        ReleaseRequest release = ReleaseRequest.newBuilder()
                .setPoolId("p")
                .setSubscriberId("ann")
                .setUnusedSince(use.equals("renewal") ? renewedAt - 1 : renewedAt)
                .build();

        var released = http.cluster.allocations.release(release, LocalCluster.deadline());

        if (use.equals("none")) {
            assertThat(released.join().views()).hasSize(1);
        } else {
            assertThatThrownBy(released::join).hasMessageContaining("is not generation");
            assertThat(RadiusLine.holder(http, "10.1.0.2")).isEqualTo("ann");
        }
    }
}
