package io.nexus.server.rules.claims;

import static io.nexus.server.rules.claims.ClaimFixture.OK;
import static io.nexus.server.rules.claims.ClaimFixture.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.call.Caller;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.rules.claims.ClaimFixture.Layout;
import io.nexus.statemachine.allocator.lease.BngReleaseHandler;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what BNGs on the API get from a pool, which records their claims. */
final class ClaimCasesTest {
    private static final String GONE = "NO_SUCH_ALLOCATION";
    private static final String CHANGED = "GENERATION_CHANGED";

    private final ClaimFixture nexus = new ClaimFixture();
    private final ClaimFixture.Caller first = nexus.first;
    private final ClaimFixture.Caller second = nexus.second;

    @AfterEach
    void close() {
        nexus.close();
    }

    @ParameterizedTest
    @EnumSource
    void cutOffBng_reclaimsItsAddress_whichGoesLast(Layout layout) {
        nexus.create(layout);
        Allocation ann = first.allocate("ann");
        nexus.pass(280);
        List<String> given = nexus.fill(12);
        for (int i = 0; i < 20; i++) {
            Allocation other = second.allocate("other" + i);
            given.add(other.getIp());
            assertThat(second.release(other)).isEqualTo(OK);
        }

        assertThat(given).doesNotContain(ann.getIp());
        assertThat(first.reclaim(ann)).isEqualTo(OK);
    }

    @ParameterizedTest
    @EnumSource
    void fullPool_reusesTheAddress_andTheReclaimIsAConflict(Layout layout) {
        nexus.create(layout);
        Allocation ann = first.allocate("ann");
        nexus.pass(280);
        assertThat(nexus.fill(16)).contains(ann.getIp());
        nexus.pass(5);

        assertThat(first.reclaim(ann)).isEqualTo("ADDRESS_TAKEN");
        assertThat(history(ann, "subscriber_id")).filteredOn("ann"::equals).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void move_refusesTheEarlierSessionsRenewal(Layout layout) {
        nexus.create(layout);
        Allocation earlier = first.allocate("ann");
        Allocation newer = second.allocate("ann");

        assertThat(newer.getIp()).isEqualTo(earlier.getIp());
        assertThat(nexus.anonymous.renew(earlier)).isEqualTo(CHANGED);
        assertThat(first.reclaim(earlier)).isEqualTo(CHANGED);
        assertThat(nexus.anonymous.renew(newer)).isEqualTo(OK);
    }

    @ParameterizedTest
    @EnumSource
    void earlierBng_cannotFreeTheLiveAddress(Layout layout) {
        nexus.create(layout);
        Allocation earlier = first.allocate("ann");
        Allocation newer = second.allocate("ann");

        assertThat(first.renew(earlier)).isEqualTo(CHANGED);
        assertThat(first.release(earlier)).isEqualTo(GONE);
        assertThat(nexus.fill(16)).hasSize(15);
        assertThat(second.renew(newer)).isEqualTo(OK);
    }

    @ParameterizedTest
    @EnumSource
    void standby_keepsItsSessionsWhenTheFailedBngRestarts(Layout layout) {
        nexus.create(layout);
        Allocation unnamed = first.allocate("ann");
        Allocation named = first.allocate("bob");
        assertThat(nexus.anonymous.renew(unnamed)).isEqualTo(OK);
        assertThat(second.renew(named)).isEqualTo(OK);
        nexus.pass(5);

        assertThat(first.releaseGateway()).isEqualTo(1);
        assertThat(second.renew(named)).isEqualTo(OK);
        assertThat(nexus.anonymous.reclaim(unnamed)).isEqualTo(OK);
    }

    @ParameterizedTest
    @EnumSource
    void lateRelease_sparesTheRedial(Layout layout) {
        nexus.create(layout);
        Allocation earlier = first.allocate("ann");
        nexus.pass(30);
        Allocation redial = first.allocate("ann");
        nexus.pass(1);

        assertThat(first.release(first.end(earlier).setRetryAgeMs(4_000))).isEqualTo(CHANGED);
        assertThat(first.renew(redial)).isEqualTo(OK);
    }

    @ParameterizedTest
    @EnumSource
    void history_followsTheDevice(Layout layout) {
        nexus.create(layout);
        String before = "02:00:00:00:00:01";
        String after = "02:00:00:00:00:02";
        first.allocate(first.request("ann").setMac(before));
        nexus.pass(5);
        Allocation ann = first.allocate(first.request("ann").setMac(after));
        nexus.pass(5);

        assertThat(ann.getMac()).isEqualTo(after);
        assertThat(history(ann, "mac")).isEqualTo(List.of(before, after));
    }

    @ParameterizedTest
    @EnumSource
    void withdrawnOffer_sparesAnotherBngsOffer(Layout layout) {
        nexus.create(layout);
        Allocation chosen = first.offer("ann");

        assertThat(second.release(second.offer("ann"))).isEqualTo(OK);
        assertThat(first.confirm(chosen)).isEqualTo(OK);
    }

    @ParameterizedTest
    @EnumSource
    void permanentAddressOfBillingOrAnImport_outlastsASession(Layout layout) {
        nexus.create(layout);
        Allocation billed = nexus.anonymous.allocate(permanent("joe"));
        Allocation imported = nexus.anonymous.allocate(permanent("kim")
                .setPoolId(nexus.pool)
                .setImported(true)
                .setIp(
                        layout == Layout.PREFIXES
                                ? "2001:db8:0:900::"
                                : billed.getIp().replaceAll("[0-9]+$", "9")));
        nexus.pass(5);

        for (Allocation fixed : List.of(billed, imported)) {
            Allocation session = first.allocate(fixed.getSubscriberId());
            assertThat(session.getIp()).isEqualTo(fixed.getIp());
            assertThat(first.release(session)).isEqualTo(OK);
        }
        nexus.pass(3 * TTL);
        assertThat(nexus.fill(16)).hasSize(14);
    }

    @ParameterizedTest
    @EnumSource
    void decliningRouter_blocksFewAddresses(Layout layout) {
        nexus.create(layout);
        String last = OK;
        for (int i = 0; i <= 16; i++) {
            last = ClaimFixture.result(
                    () -> assertThat(first.decline(first.allocate("faulty"))).isEqualTo(OK));
        }

        assertThat(last).isEqualTo("SUBSCRIBER_LIMIT");
        assertThat(nexus.fill(16)).hasSize(12);
    }

    /** The lost writes have released ann's address and given it to bob. */
    @ParameterizedTest
    @EnumSource
    void poolWithLostWrites_waitsForItsBngs(Layout layout) {
        nexus.create(layout);
        Allocation ann = first.allocate("ann");
        Allocation bob = ann.toBuilder()
                .setSubscriberId("bob")
                .setLastRenewed(ann.getLastRenewed() + 5)
                .build();
        nexus.pass(10);
        loseWrites();

        assertThat(ClaimFixture.result(() -> second.allocate("ann"))).isEqualTo("SEGMENT_RECOVERING");
        for (int seconds = 0; seconds < TTL * 3 / 2; seconds += TTL / 4) {
            assertThat(first.reclaim(bob)).isEqualTo(OK);
            nexus.pass(TTL / 4);
        }
        assertThat(second.allocate("ann").getIp()).isNotEqualTo(bob.getIp());
    }

    @ParameterizedTest
    @EnumSource
    void claimsBeyondTheLimit_stillKeepOthersOut(Layout layout) {
        nexus.create(layout);
        Allocation oldest = first.allocate("ann");
        Map<ClaimFixture.Caller, Allocation> sessions = new LinkedHashMap<>();
        for (int i = 0; i < Claims.MAX + 2; i++) {
            ClaimFixture.Caller bng = nexus.new Caller("edge-" + i);
            sessions.put(bng, bng.allocate("ann"));
        }
        assertThat(nexus.row(oldest).claims().all()).hasSize(Claims.MAX);
        sessions.forEach(ClaimFixture.Caller::release);

        assertThat(nexus.fill(16)).hasSize(15);
        nexus.pass(TTL + 5);
        assertThat(nexus.fill(16)).contains(oldest.getIp());
    }

    @ParameterizedTest
    @EnumSource
    void radiusSession_displacesTheApiSession_whoseClaimOutlastsIt(Layout layout) {
        nexus.create(layout);
        Allocation ann = second.allocate(second.request("ann").setMac("02:aa:00:00:00:01"));
        nexus.pass(5);
        RadiusLine line =
                new RadiusLine(nexus.http, "ann", 1).query("pool_id=p").up();
        assertThat(((AllocationRow) nexus.row(ann)).attachment().gateway()).isEqualTo("bng-1");

        assertThat(nexus.anonymous.renew(ann)).isEqualTo(CHANGED);
        line.report("Stop");
        assertThat(nexus.fill(16)).hasSize(15).doesNotContain(ann.getIp());
    }

    @ParameterizedTest
    @EnumSource
    void releaseWithoutAGatewayId_leavesASuspectAddress_thatCannotBeReclaimed(Layout layout) {
        nexus.create(layout);
        Allocation ann = first.allocate("ann");

        assertThat(nexus.anonymous.release(ann)).isEqualTo(OK);
        assertThat(nexus.isSuspect(ann)).isTrue();
        assertThat(first.reclaim(ann)).isEqualTo(GONE);
    }

    @ParameterizedTest
    @EnumSource
    void releaseAfterAMoveFromRadius_returnsTheLeaseToTheRadiusSession(Layout layout) {
        nexus.create(layout);
        RadiusLine line =
                new RadiusLine(nexus.http, "ann", 1).query("pool_id=p").up();
        nexus.pass(5);
        Allocation ann = second.allocate("ann");
        assertThat(second.release(ann)).isEqualTo(OK);

        assertThat(nexus.fill(16)).doesNotContain(ann.getIp());
        line.report("Stop");
        assertThat(nexus.fill(1)).hasSize(1);
    }

    @Test
    void unprovenReleaseInAPoolWithoutTtl_staysSuspectWhileItsBngCalls() {
        nexus.create(Layout.POOL);
        nexus.http.pool("static", "10.8.0.0/28");
        Allocation earlier = first.allocate(first.request("ann").setPoolId("static"));
        Allocation running = first.allocate(first.request("ann").setPoolId("static"));
        assertThat(first.release(first.end(earlier).setPoolId("static"))).isEqualTo(OK);
        for (int minutes = 0; minutes < 240; minutes += 5) {
            nexus.cluster.passSeconds(300);
            first.allocate(first.request("bob").setPoolId("static"));
        }

        assertThat(nexus.isSuspect(running)).isTrue();
        nexus.cluster.passSeconds(86_400);
        assertThat(nexus.isSuspect(running)).isFalse();
    }

    @Test
    void oneCallAfterASilence_settlesNoUnprovenRelease() {
        nexus.create(Layout.POOL);
        Allocation earlier = first.allocate("ann");
        Allocation running = first.allocate("ann");
        assertThat(first.release(earlier)).isEqualTo(OK);
        nexus.pass(2 * TTL - 10);
        assertThat(first.renew(running)).isEqualTo(GONE);
        nexus.pass(20);

        assertThat(first.reclaim(running)).isEqualTo(OK);
    }

    @Test
    void poolWithLostWrites_waitsForASilentBngWhoseOnlySessionHasMoved() {
        nexus.create(Layout.POOL);
        Allocation ann = first.allocate("ann");
        Allocation moved = ann.toBuilder()
                .setGeneration(ann.getGeneration() + 2)
                .setLastRenewed(ann.getLastRenewed() + 5)
                .build();
        nexus.pass(10);
        loseWrites();
        for (int seconds = 0; seconds < 2 * TTL; seconds += TTL / 4) {
            assertThat(second.reclaim(moved)).isEqualTo(OK);
            nexus.pass(TTL / 4);
        }

        assertThat(ClaimFixture.result(() -> second.allocate("bob"))).isEqualTo("SEGMENT_RECOVERING");
    }

    @Test
    void sessionThatALateReleaseHasHit_isReclaimedAfterItsDeadline() {
        nexus.create(Layout.POOL);
        Allocation other = first.allocate("bob");
        Allocation earlier = first.allocate("ann");
        Allocation running = first.allocate("ann");
        assertThat(first.release(earlier)).isEqualTo(OK);
        for (int seconds = 0; seconds < TTL * 3 / 2; seconds += TTL / 4) {
            nexus.pass(TTL / 4);
            assertThat(first.renew(other)).isEqualTo(OK);
        }

        assertThat(first.reclaim(running)).isEqualTo(OK);
    }

    @Test
    void lateReleaseOfALostSession_doesNotFreeANewOneWithItsGeneration() {
        nexus.create(Layout.POOL);
        loseWrites();
        assertThat(ClaimFixture.result(() -> first.allocate("ann"))).isEqualTo("SEGMENT_RECOVERING");
        nexus.pass(30);
        Allocation running = first.allocate("ann");
        assertThat(first.release(running)).isEqualTo(OK);

        assertThat(nexus.isSuspect(running)).isTrue();
        assertThat(first.reclaim(running)).isEqualTo(OK);
    }

    @Test
    void releaseOfALostSession_sparesBillingsAddressInAPoolWithoutTtl() {
        nexus.create(Layout.POOL);
        nexus.pool = "static";
        nexus.http.pool(nexus.pool, "10.8.0.0/28");
        Allocation joe = nexus.anonymous.allocate(permanent("joe").setPoolId(nexus.pool));
        nexus.pass(10);
        loseWrites();
        ReleaseRequest release = ReleaseRequest.newBuilder()
                .setSubscriberId("joe")
                .setPoolId(nexus.pool)
                .setGatewayId("bng-1")
                .build();

        assertThat(ClaimFixture.result(() -> nexus.cluster
                        .allocations
                        .release(release, LocalCluster.deadline())
                        .join()))
                .isEqualTo(GONE);
        assertThat(nexus.row(joe)).isInstanceOf(AllocationRow.class);
    }

    private void loseWrites() {
        PoolEntry pool = nexus.entry();
        nexus.cluster
                .router
                .submit(pool.segment(), 7, new LearningCommand.Begin(pool.instance(), 7, 0, 0, 0), Long.MAX_VALUE)
                .join();
        nexus.pass(1);
    }

    @Test
    void supersededLeaseOfACutOffBng_keepsTheAddressSuspect() {
        nexus.create(Layout.POOL);
        Allocation ann = first.allocate("ann");
        Allocation bob = ann.toBuilder()
                .setSubscriberId("bob")
                .setGeneration(0)
                .setLastRenewed(ann.getLastRenewed() + 5)
                .build();
        nexus.pass(10);
        loseWrites();
        assertThat(second.reclaim(bob)).isEqualTo(OK);
        assertThat(second.release(bob)).isEqualTo(OK);

        assertThat(nexus.isSuspect(ann)).isTrue();
    }

    @Test
    void lostRedial_withinTheSecondOfTheRelease_isReclaimed() {
        nexus.create(Layout.POOL);
        Allocation earlier = first.allocate("ann");
        nexus.pass(5);
        nexus.cluster.clockMillis.addAndGet(100);
        assertThat(first.release(earlier)).isEqualTo(OK);
        Allocation redial = earlier.toBuilder()
                .setGeneration(earlier.getGeneration() + 2)
                .setLastRenewed(earlier.getLastRenewed() + 5)
                .build();
        nexus.pass(10);
        loseWrites();

        assertThat(first.reclaim(redial)).isEqualTo(OK);
    }

    @Test
    void reportOfAnEarlierRadiusSession_displacesNoApiSession() {
        nexus.create(Layout.POOL);
        RadiusLine line =
                new RadiusLine(nexus.http, "ann", 1).query("pool_id=p").up();
        nexus.pass(5);
        Allocation ann = second.allocate("ann");
        nexus.http.post("/api/v1/gateways/bng-2/release", "{}");
        line.report("Interim-Update");

        assertThat(second.reclaim(ann)).isEqualTo(OK);
    }

    @Test
    void releaseGateway_sparesMorePermanentAddressesThanOneBatchHolds() {
        nexus.create(Layout.POOL);
        nexus.http.pool("large", "10.8.0.0/19", "\"ttl\":120");
        List<Allocation> sessions = new ArrayList<>();
        for (int i = 0; i < BngReleaseHandler.ROWS_PER_BATCH + 10; i++) {
            nexus.anonymous.allocate(permanent("s" + i).setPoolId("large"));
            sessions.add(first.allocate(first.request("s" + i).setPoolId("large")));
        }
        Allocation dynamic = first.allocate(first.request("ann").setPoolId("large"));
        first.releaseGateway();
        nexus.pass(10);

        assertThat(sessions)
                .allMatch(session -> nexus.row(session) instanceof AllocationRow lease
                        && lease.attachment().isNone());
        assertThat(nexus.isSuspect(dynamic)).isTrue();
    }

    @Test
    void http_refusesTheEarlierSessionAfterAMove() {
        nexus.create(Layout.POOL);
        String body = "{\"subscriber_id\":\"ann\",\"pool_id\":\"p\",\"gateway_id\":\"%s\"}";
        assertThat(nexus.http.post("/allocate", body.formatted("bng-1")).status())
                .isBetween(200, 201);
        assertThat(nexus.http.post("/allocate", body.formatted("bng-2")).status())
                .isEqualTo(200);

        assertThat(nexus.http.post("/renew", body.formatted("bng-1")).body()).contains(CHANGED);
        assertThat(nexus.http.post("/release", body.formatted("bng-1")).body()).contains(GONE);
        assertThat(nexus.http.post("/renew", body.formatted("bng-2")).status()).isEqualTo(200);
    }

    private AllocateRequest.Builder permanent(String subscriber) {
        return nexus.anonymous.request(subscriber).setAllocType(AllocType.ALLOC_TYPE_PERMANENT);
    }

    private List<String> history(Allocation lease, String field) {
        return nexus.http.get("/api/v1/history/" + lease.getIp()).json().findValuesAsText(field);
    }
}
