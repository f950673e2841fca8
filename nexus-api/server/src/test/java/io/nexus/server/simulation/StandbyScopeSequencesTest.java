package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.TablePage;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.pool.IspService;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A failed BNG restarts and denies a session, while the pool lacks the table of its standby. The pool has one address. */
final class StandbyScopeSequencesTest {
    private static final Limits OF_ISP = new Limits(List.of(), List.of(), List.of(Operator.ISP), Grants.NONE, "");

    private final Run run = new Run(new Setup(
            1,
            Population.IDENTIFIED,
            PoolSize.SMALL,
            random -> new Model(false, true, Set.of(), false, false),
            random -> Faults.NONE));
    private final Outages outages = new Outages(run);
    private final SimulatedCluster cluster = new SimulatedCluster(run, outages);
    private final String pool = create(0);
    private int requests;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** The standby calls the pool's segment in the meantime only if it has another pool there. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void addressAwaitsTheStandby_onceItsCallsReachThePool(boolean sharesSegment, boolean getsNewKey) {
        String other = otherPool(sharesSegment);
        Limits key = OF_ISP;
        setPoolsOfIsp(pool, other);
        Allocation ann = allocateAtFailedBng();
        sendTables(key, "standby", 2);
        setPoolsOfIsp(other);
        sendTables(key, "standby", 4, ann);
        if (getsNewKey) {
            key = Limits.NONE;
        } else {
            setPoolsOfIsp(pool, other);
        }
        call(key, ApiRequest.sync("standby", "first", null));

        sendTables(Limits.NONE, "failed", 2);
        assertThat(newcomer().refusal()).isEqualTo(Reason.POOL_EXHAUSTED);

        sendTables(key, "standby", 1, ann);
        sendTables(Limits.NONE, "failed", 2);
        assertThat(newcomer().refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    /** The first of these tables may be wrong. */
    @Test
    void addressThatTheStandbyHasListed_isFreeOnlyAfterTwoOfItsTablesLackIt() {
        String other = otherPool(true);
        setPoolsOfIsp(other);
        Allocation ann = allocateAtFailedBng();
        sendTables(OF_ISP, "standby", 1, ann);
        setPoolsOfIsp(pool, other);

        sendTables(OF_ISP, "standby", 1);
        sendTables(Limits.NONE, "failed", 2);
        assertThat(newcomer().refusal()).isEqualTo(Reason.POOL_EXHAUSTED);

        sendTables(OF_ISP, "standby", 1);
        sendTables(Limits.NONE, "failed", 1);
        assertThat(newcomer().address()).isEqualTo(ann.getIp());
    }

    @Test
    void bngThatNeverUploadsATable_keepsTheAddressForTenMinutes() {
        Allocation ann = allocateAtFailedBng();

        for (int round = 0; round < 55; round++) {
            call(Limits.NONE, ApiRequest.sync("standby", "first", null));
            sendTables(Limits.NONE, "failed", 1);
        }
        assertThat(newcomer().refusal()).isEqualTo(Reason.POOL_EXHAUSTED);

        for (int round = 0; round < 4; round++) {
            call(Limits.NONE, ApiRequest.sync("standby", "first", null));
            sendTables(Limits.NONE, "failed", 1);
        }
        assertThat(newcomer().address()).isEqualTo(ann.getIp());
    }

    /** The log does not show an outage of under 90 seconds, because an idle segment has gaps of that length too. */
    @ParameterizedTest
    @ValueSource(ints = {45, 80, 200})
    void outageOfTheSegment_doesNotUseUpTheTenMinutes(int seconds) {
        allocateAtFailedBng();
        for (int round = 0; round < 55; round++) {
            call(Limits.NONE, ApiRequest.sync("standby", "first", null));
            sendTables(Limits.NONE, "failed", 1);
        }
        outages.failOver(cluster.pool(pool).segment(), seconds * 1_000L);
        cluster.run(seconds * 1_000L);

        sendTables(Limits.NONE, "failed", 3);

        assertThat(newcomer().refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    @Test
    void furtherRequestForTheTable_doesNotEndTheWait() {
        allocateAtFailedBng();
        call(Limits.NONE, ApiRequest.sync("standby", "first", null));
        SimulatedNode node = cluster.nodes().get(0);
        cluster.await(node.sync.requestTable("standby", node.context()));

        sendTables(Limits.NONE, "failed", 2);

        assertThat(newcomer().refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    /** The failed BNG may be the first to call again. */
    @ParameterizedTest
    @ValueSource(ints = {45, 200, 900})
    void outageOfTheSegment_doesNotEndTheWait(int seconds) {
        Allocation ann = allocateAtFailedBng();
        call(Limits.NONE, ApiRequest.sync("standby", "first", null));
        outages.failOver(cluster.pool(pool).segment(), seconds * 1_000L);
        cluster.run(seconds * 1_000L);

        sendTables(Limits.NONE, "failed", 3);
        assertThat(newcomer().refusal()).isEqualTo(Reason.POOL_EXHAUSTED);

        sendTables(Limits.NONE, "standby", 1);
        sendTables(Limits.NONE, "failed", 1);
        assertThat(newcomer().address()).isEqualTo(ann.getIp());
    }

    /** Otherwise a tenant could occupy the pool of another by listing its addresses. */
    @Test
    void bngWhoseKeyDoesNotReachThePool_delaysNothing() {
        setPoolsOfIsp(otherPool(true));
        Allocation ann = allocateAtFailedBng();
        sendTables(OF_ISP, "standby", 1, ann);
        call(OF_ISP, ApiRequest.sync("standby", "restarted", null));

        sendTables(Limits.NONE, "failed", 2);

        assertThat(newcomer().address()).isEqualTo(ann.getIp());
    }

    private Allocation allocateAtFailedBng() {
        return call(Limits.NONE, ApiRequest.allocate("ann", pool, "failed", true))
                .allocation();
    }

    private String create(int number) {
        return Isp.source(
                run, cluster, PoolSettings.DEFAULT, "v4-" + number, List.of("10.0." + number + ".0/30"), 0, 600);
    }

    private String otherPool(boolean sharesSegment) {
        for (int number = 1; ; number++) {
            String other = create(number);
            if (sharesSegment
                    == (cluster.pool(other).segment() == cluster.pool(pool).segment())) {
                return other;
            }
        }
    }

    private void setPoolsOfIsp(String... pools) {
        SimulatedNode node = cluster.nodes().get(0);
        IspService.Request isp =
                new IspService.Request(Operator.ISP, "", "", List.of(pools), List.of(), Map.of(), "", "");
        cluster.await(node.catalogue.isps().put(isp, null, Idempotency.NONE, node.context()));
    }

    /** Sends a complete table at each call interval. */
    private void sendTables(Limits key, String gateway, int count, Allocation... sessions) {
        for (int left = count; left > 0; left--) {
            TablePage page = TablePage.newBuilder()
                    .setToken(call(key, ApiRequest.sync(gateway, "first", null))
                            .sync()
                            .getTableToken())
                    .setLast(true)
                    .addAllSessions(List.of(sessions))
                    .build();
            call(key, ApiRequest.sync(gateway, "first", page));
            cluster.run(9_000);
        }
    }

    private ApiReply newcomer() {
        return call(Limits.NONE, ApiRequest.allocate("bob", pool, "third"));
    }

    private ApiReply call(Limits key, ApiRequest request) {
        CompletableFuture<ApiReply> reply = request.serve(cluster.nodes().get(0), key, "request-" + requests++, 0);
        cluster.run(500);
        return reply.getNow(null);
    }
}
