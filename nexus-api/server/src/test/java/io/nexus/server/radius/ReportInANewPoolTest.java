package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.error.Problem;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reports of an address whose pool the node's catalogue does not show yet. */
@Timeout(60)
class ReportInANewPoolTest {
    private static final Map<String, String> KNOWN_PREFIX = Map.of("Delegated-IPv6-Prefix", "2001:db8:0:100::/56");

    private final RadiusNode node = new RadiusNode();
    private CompletableFuture<Map<Integer, Long>> barrier;

    @BeforeEach
    void holdBarriers() {
        PoolSpec prefixes = NewPools.of("known", "2001:db8::/48", 56, "", List.of(), List.of(), "", 3_600, Map.of());
        node.cluster
                .pools
                .create(prefixes, "", Idempotency.NONE, LocalCluster.deadline())
                .join();
        barrier = node.cluster.lookups.holdBarriers();
    }

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest(name = "dual stack: {0}")
    @ValueSource(booleans = {false, true})
    void start_leasesItsAddressOnceTheCatalogueHasCaughtUp(boolean isDualStack) throws Exception {
        CompletableFuture<Void> start = report(isDualStack ? KNOWN_PREFIX : Map.of());
        await().until(() -> start.isDone() || barrier.getNumberOfDependents() > 0);

        node.createPool("new", "10.1.0.0/29", 3_600);
        barrier.complete(Map.of());
        start.get();

        assertThat(poolsWithALease()).contains("new").hasSize(isDualStack ? 2 : 1);
    }

    @Test
    void stopThatOvertakesItsStart_reachesTheNewPool() throws Exception {
        CompletableFuture<Void> stop = report(Map.of("Acct-Status-Type", "Stop"));
        await().until(() -> stop.isDone() || barrier.getNumberOfDependents() > 0);

        node.createPool("new", "10.1.0.0/29", 3_600);
        barrier.complete(Map.of());
        stop.get();
        report(Map.of()).get();

        assertThat(poolsWithALease()).isEmpty();
    }

    @Test
    void failedBarrier_failsTheStartAfterTheKnownPoolsHaveIt() {
        barrier.completeExceptionally(
                Problem.of(Reason.OWNER_UNREACHABLE, "no leader").exception());

        assertThatThrownBy(() -> report(Map.of()).get()).hasMessageContaining("no leader");
        assertThatThrownBy(() -> report(KNOWN_PREFIX).get()).hasMessageContaining("no leader");

        assertThat(poolsWithALease()).containsExactly("known");
    }

    @Test
    void staleCatalogue_failsOnlyAStartThatReachesNoPool() throws Exception {
        node.cluster.ageMillis.set(10_000);

        assertThatThrownBy(() -> report(Map.of()).get()).hasMessageContaining("no recent contact");
        report(KNOWN_PREFIX).get();

        assertThat(poolsWithALease()).containsExactly("known");
    }

    @Test
    void otherReports_doNotWaitForTheCatalogue() throws Exception {
        report(Map.of("Acct-Status-Type", "Interim-Update", "Acct-Session-Time", "300"))
                .get();
        report(Map.of("Acct-Status-Type", "Stop", "Acct-Session-Time", "300")).get();
        node.createPool("new", "10.1.0.0/29", 3_600);
        report(Map.of("Acct-Session-Id", "2", "Framed-IPv6-Prefix", "fe80::/64"))
                .get();

        assertThat(barrier.getNumberOfDependents()).isZero();
    }

    private List<String> poolsWithALease() {
        return node.held("cpe").stream().map(view -> view.allocation().poolId()).toList();
    }

    private CompletableFuture<Void> report(Map<String, String> overrides) {
        Map<String, List<String>> attributes = new HashMap<>(Map.of(
                "NAS-Identifier", List.of("bng-1"),
                "Acct-Status-Type", List.of("Start"),
                "Acct-Session-Id", List.of("1"),
                "Framed-IP-Address", List.of("10.1.0.5")));
        overrides.forEach((name, value) -> attributes.put(name, List.of(value)));
        return node.accounting().report(new RadiusPacket(attributes, "cpe", "bng-1", 0), "", LocalCluster.deadline());
    }
}
