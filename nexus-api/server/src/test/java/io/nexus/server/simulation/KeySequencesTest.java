package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.TablePage;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixed sequences of calls under the gateway id {@code a} with two scopes. The pool has one address, and both scopes reach it. */
class KeySequencesTest {
    private static final int LEASE_SECONDS = 600;

    private final Run run = new Run(new Setup(
            1,
            Population.IDENTIFIED,
            PoolSize.SMALL,
            random -> new Model(false, true, Set.of(), false, false),
            random -> Faults.NONE));
    private final Outages outages = new Outages(run);
    private final SimulatedCluster cluster = new SimulatedCluster(run, outages);
    private final String pool =
            Isp.source(run, cluster, PoolSettings.DEFAULT, "v4", List.of("10.0.0.0/30"), 0, LEASE_SECONDS);
    private final Limits narrow = new Limits(List.of(pool), List.of(), List.of(), Grants.NONE, "");
    private final Limits wide = Limits.NONE;
    private int requests;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void restoredLeaseOfABngThatRenews_outlastsTheTablesOfItsNamesake() {
        Allocation ann = call(narrow, ApiRequest.allocate("ann", pool, "a")).allocation();
        restore();

        sendTables(wide, 6);

        assertThat(newcomer().refusal()).isNotNull();
        assertThat(call(narrow, ApiRequest.renew(ann, pool, "a")).allocation().getExpiresAt())
                .isPositive();
    }

    @Test
    void restoredPoolOfABngThatRenews_resumesWhileItsNamesakeCalls() {
        Allocation ann = call(narrow, ApiRequest.allocate("ann", pool, "a")).allocation();
        restore();

        for (int minute = 0; minute < 2 * LEASE_SECONDS / 60; minute++) {
            call(narrow, ApiRequest.renew(ann, pool, "a"));
            sendTables(wide, 6);
        }

        assertThat(cluster.learningPools()).isEmpty();
    }

    @Test
    void renewalWithoutGatewayId_doesNotPassForARequestOfTheNamesake() {
        Allocation ann = call(narrow, ApiRequest.allocate("ann", pool, "a")).allocation();
        sendTables(wide, 1);

        ApiReply renewed = call(narrow, ApiRequest.renew(ann, pool, ""));

        assertThat(renewed.allocation().getExpiresAt()).isPositive();
    }

    @Test
    void recoveredPool_resumesAlthoughItsBngHasANewKeyAndNoSessionLeft() {
        call(narrow, ApiRequest.allocate("ann", pool, "a", true));
        int segment = cluster.pool(pool).segment();
        Map<Integer, SegmentImage> survivor = Map.of(segment, cluster.image(segment));
        new Repairs(run, cluster).recover(survivor, survivor);

        sendTables(wide, 6);

        assertThat(cluster.learningPools()).isEmpty();
    }

    @Test
    void namesakeThatCallsFirstAfterARestore_freesNothingWhenTheBngIsCutOffLater() {
        Allocation ann =
                call(narrow, ApiRequest.allocate("ann", pool, "a", true)).allocation();
        restore();
        for (int round = 0; round < 3; round++) {
            sendTables(wide, 1);
            sendTables(narrow, 1, ann);
        }
        assertThat(cluster.learningPools()).isEmpty();

        sendTables(wide, 6);

        assertThat(newcomer().refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    @Test
    void namesakeThatCallsFirstAfterAnOutage_doesNotEndTheWaitOfAddedAddresses() {
        Allocation ann =
                call(narrow, ApiRequest.allocate("ann", pool, "a", true)).allocation();
        Allocation outside =
                ann.toBuilder().setSubscriberId("eve").setIp("10.0.0.4").build();
        sendTables(narrow, 1, ann, outside);
        grow();
        outages.failOver(cluster.pool(pool).segment(), 60_000);
        cluster.run(60_000);

        sendTables(wide, 2);
        assertThat(newcomer().refusal()).isNotNull();

        sendTables(narrow, 1, ann, outside);
        assertThat(newcomer().address()).isEqualTo("10.0.0.3");
    }

    @ParameterizedTest
    @ValueSource(ints = {19, 45, 200, 900})
    void namesakeThatCallsFirstAfterAnOutage_freesNothingInARestoredPool(int seconds) {
        Allocation ann =
                call(narrow, ApiRequest.allocate("ann", pool, "a", true)).allocation();
        restore();
        for (int round = 0; round < 4; round++) {
            call(narrow, ApiRequest.sync("a", "first", null));
            sendTables(wide, 1);
        }
        outages.failOver(cluster.pool(pool).segment(), seconds * 1_000L);
        cluster.run(seconds * 1_000L);

        for (int round = 0; round < 3; round++) {
            sendTables(wide, 1);
            assertThat(newcomer().refusal()).isNotNull();
        }

        for (int round = 0; round < 4; round++) {
            sendTables(narrow, 1, ann);
            sendTables(wide, 1);
        }
        assertThat(cluster.learningPools()).isEmpty();
        assertThat(newcomer().refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "second"})
    void secondProcessThatCallsFirstAfterAnOutage_freesNothing(String lastBeforeOutage) {
        call(wide, ApiRequest.allocate("ann", pool, "a", true));
        for (int round = 0; round < 3; round++) {
            call(wide, ApiRequest.sync("a", "first", null));
            call(wide, ApiRequest.sync("a", "second", null));
        }
        call(wide, ApiRequest.sync("a", lastBeforeOutage, null));
        outages.failOver(cluster.pool(pool).segment(), 60_000);
        cluster.run(60_000);

        sendTables(wide, 3);
        assertThat(newcomer().refusal()).isEqualTo(Reason.POOL_EXHAUSTED);

        sendTables(wide, 2);
        assertThat(newcomer().refusal()).isNull();
    }

    @Test
    void processThatCallsOnlyEveryMinute_freesAddressesOnceTheOtherHasStopped() {
        call(wide, ApiRequest.allocate("ann", pool, "a", true));
        for (int round = 0; round < 3; round++) {
            call(wide, ApiRequest.sync("a", "second", null));
            call(wide, ApiRequest.sync("a", "first", null));
        }

        for (int minute = 0; minute < 3; minute++) {
            cluster.run(50_000);
            sendTables(wide, 1);
        }

        assertThat(newcomer().refusal()).isNull();
    }

    @Test
    void newKey_takesOverWithAListedSessionWhoseAddressHasTwoClaims() {
        Allocation ann =
                call(narrow, ApiRequest.allocate("ann", pool, "a", true)).allocation();
        sendTables(narrow, 1, ann, ann.toBuilder().setSubscriberId("eve").build());

        sendTables(wide, 1, ann);

        assertThat(cluster.bngRow(cluster.pool(pool), "a").onApi().belongsToOtherThan(0))
                .isFalse();
    }

    @Test
    void gainedAddresses_stopWaitingOnceTheBngHasSentTablesWithItsNewKey() {
        Allocation ann =
                call(narrow, ApiRequest.allocate("ann", pool, "a", true)).allocation();
        Allocation unplaced =
                ann.toBuilder().setSubscriberId("eve").setIp("10.0.0.3").build();
        sendTables(narrow, 1, ann, unplaced);
        grow();
        assertThat(newcomer().refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);

        sendTables(wide, 5, ann, unplaced);

        assertThat(newcomer().address()).isEqualTo("10.0.0.4");
    }

    @Test
    void gainedAddresses_awaitTheirBngWhileItsNamesakeSendsTables() {
        Allocation ann =
                call(narrow, ApiRequest.allocate("ann", pool, "a", true)).allocation();
        sendTables(
                narrow,
                1,
                ann,
                ann.toBuilder().setSubscriberId("eve").setIp("10.0.0.3").build());
        grow();

        for (int round = 0; round < 5; round++) {
            call(narrow, ApiRequest.sync("a", "first", null));
            sendTables(wide, 1);
        }

        assertThat(newcomer().refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);
    }

    @Test
    void releaseWithoutId_isProofOnlyWithTheScopeOfTheBng() {
        assertThat(isSuspectAfterReleaseWithoutId(narrow, narrow)).isFalse();
        assertThat(isSuspectAfterReleaseWithoutId(narrow, wide)).isTrue();
    }

    @Test
    void releaseWithoutId_isNoProofIfTheKeyOfTheBngIsBound() {
        Limits bound = new Limits(List.of(), List.of(), List.of(), wide.grants(), "a");

        assertThat(isSuspectAfterReleaseWithoutId(bound, wide)).isTrue();
    }

    private boolean isSuspectAfterReleaseWithoutId(Limits ofBng, Limits ofRelease) {
        Map<String, UnitRow> rows = new HashMap<>();
        cluster.listenToRows(rows::put);
        Allocation lease =
                call(ofBng, ApiRequest.allocate("user-" + requests, pool, "a")).allocation();
        assertThat(call(ofRelease, ApiRequest.releaseWithoutId(lease, pool, true)))
                .isEqualTo(ApiReply.DONE);
        return rows.get(lease.getIp()) instanceof FormerRow former && former.suspicion() != null;
    }

    /** This is a limit of the guarantee; see {@link Exemption#UNKNOWN_CUT_OFF_BNG}. */
    @Test
    void limit_restoredPoolThatTheKeyOfANewBngDoesNotReach_reusesItsAddress() {
        String other =
                Isp.source(run, cluster, PoolSettings.DEFAULT, "other", List.of("10.0.1.0/30"), 0, LEASE_SECONDS);
        Map<Integer, SegmentImage> backup = new HashMap<>();
        cluster.pools().forEach(each -> backup.put(each.segment(), cluster.image(each.segment())));
        ApiReply ann = call(narrow, ApiRequest.allocate("ann", pool, "a", true));
        new Repairs(run, cluster).restore(backup);
        assertThat(newcomer().refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);

        sendTables(new Limits(List.of(other), List.of(), List.of(), Grants.NONE, ""), 4, ann.allocation());

        assertThat(newcomer().address()).isEqualTo(ann.address());
    }

    /** Two BNGs that share the id would make the same calls, and one release must not free the addresses of both. */
    @Test
    void releaseOfAnIdWithTwoScopes_isRefusedForAPoolGroup_andAcceptedForEachPool() {
        String group = Isp.source(
                run, cluster, PoolSettings.DEFAULT, "group", List.of("10.0.1.0/30", "10.0.2.0/30"), 0, LEASE_SECONDS);
        List<String> pools =
                cluster.nodes().get(0).context().resolver().localGroup(group).pools();
        Limits own = new Limits(List.of(group), List.of(), List.of(), Grants.NONE, "");
        call(own, ApiRequest.allocate("bob", pools.get(0), "a"));
        Allocation ann =
                call(own, ApiRequest.allocate("ann", pools.get(1), "a")).allocation();
        assertThat(call(wide, ApiRequest.reclaim(ann, "")).refusal()).isNull(); // from a standby with another scope

        assertThat(call(own, ApiRequest.releaseGateway("a", group)).refusal()).isEqualTo(Reason.INVALID_FIELD);
        for (String member : pools) {
            assertThat(call(own, ApiRequest.releaseGateway("a", member))).isEqualTo(ApiReply.DONE);
        }
    }

    private void grow() {
        PoolSpec wider = NewPools.of(pool, "10.0.0.0/29", 0, "", List.of(), List.of(), "", 0, Map.of());
        SimulatedNode node = cluster.nodes().get(0);
        cluster.await(node.pools.update(
                new Requests.PoolChange(wider, Set.of("cidr"), false, null), Idempotency.NONE, node.context()));
    }

    private void restore() {
        int segment = cluster.pool(pool).segment();
        new Repairs(run, cluster).restore(Map.of(segment, cluster.image(segment)));
        cluster.run(1_000);
    }

    /** Sends a complete table at each call interval. */
    private void sendTables(Limits key, int count, Allocation... sessions) {
        for (int left = count; left > 0; left--) {
            TablePage page = TablePage.newBuilder()
                    .setToken(call(key, ApiRequest.sync("a", "first", null))
                            .sync()
                            .getTableToken())
                    .setLast(true)
                    .addAllSessions(List.of(sessions))
                    .build();
            call(key, ApiRequest.sync("a", "first", page));
            cluster.run(9_000);
        }
    }

    private ApiReply newcomer() {
        return call(wide, ApiRequest.allocate("bob", pool, "c"));
    }

    private ApiReply call(Limits key, ApiRequest request) {
        CompletableFuture<ApiReply> reply = request.serve(cluster.nodes().get(0), key, "request-" + requests++, 0);
        cluster.run(500);
        return reply.getNow(null);
    }
}
