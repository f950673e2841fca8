package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixed sequences of calls for the faults that the {@link ApiSimulation} has found. A call takes eight seconds. */
class ApiSequencesTest {
    private final Run run = new Run(new Setup(
            1,
            Population.IDENTIFIED,
            PoolSize.ROOMY,
            random -> new Model(false, true, Set.of(), false, false),
            random -> Faults.NONE));
    private final SimulatedCluster cluster = new SimulatedCluster(run, new Outages(run));
    private final Repairs repairs = new Repairs(run, cluster);
    private final String pool = Isp.source(run, cluster, PoolSettings.DEFAULT, "v4", List.of("10.0.0.0/28"), 0, 600);
    private int requests;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void standbyWithAnUnusedOffer_takesTheSessionOver() {
        Allocation session = allocate("a");
        call(ApiRequest.offer("ann", pool, "b"));

        assertThat(call(ApiRequest.renew(session, pool, "b"))).hasToString("10.0.0.2 g1 at b");
    }

    @Test
    void lateReleaseOfTheStandbysOffer_sparesTheSession() {
        Allocation session = allocate("a");
        ApiReply offer = call(ApiRequest.offer("ann", pool, "b"));
        call(ApiRequest.renew(session, pool, "b"));
        call(ApiRequest.release(offer.allocation(), pool, "b", offer.token()));

        assertThat(call(ApiRequest.renew(session, pool, "b")).refusal()).isNull();
    }

    @Test
    void restoredSession_doesNotReclaimTheSuspectAddressOfANewerOne() {
        Allocation stale = allocate("a");
        repairs.restore(backUp());
        repairs.endLearning();
        Allocation running = allocate("b");
        call(ApiRequest.releaseGateway("b", pool));

        assertThat(reclaim(stale, "a")).isEqualTo(Reason.NO_SUCH_ALLOCATION);
        assertThat(reclaim(running, "standby")).isNull();
    }

    @Test
    void renewal_confirmsNoOfferOfAThirdBng() {
        Allocation session = allocate("a");
        call(ApiRequest.offer("ann", pool, "c"));
        call(ApiRequest.releaseGateway("a", pool));

        assertThat(call(ApiRequest.renew(session, pool, "")).refusal()).isEqualTo(Reason.NO_SUCH_ALLOCATION);
        assertThat(call(ApiRequest.renew(session, pool, "b"))).hasToString("10.0.0.2 g1 at b");
    }

    @Test
    void newSessionAtTheBngThatHandedOver_displacesTheStandbysSession() {
        Allocation onStandby = call(ApiRequest.renew(allocate("a"), pool, "b")).allocation();
        call(ApiRequest.releaseGateway("b", pool));
        allocate("a");

        assertThat(reclaim(onStandby, "c")).isEqualTo(Reason.GENERATION_CHANGED);
    }

    @Test
    void lostMoveOfAPermanentAddress_isReclaimedByTheNewerSessionOnly() {
        call(ApiRequest.provision("ann", pool));
        Allocation stale = allocate("a");
        Map<Integer, SegmentImage> backup = backUp();
        Allocation running = allocate("b");
        repairs.restore(backup);

        assertThat(reclaim(running, "b")).isNull();
        assertThat(reclaim(stale, "a")).isEqualTo(Reason.GENERATION_CHANGED);
    }

    @Test
    void lostMoveAwayAndBack_refusesTheSessionInBetween() {
        allocate("a");
        Map<Integer, SegmentImage> backup = backUp();
        Allocation stale = allocate("b");
        Allocation running = allocate("a");
        repairs.restore(backup);

        assertThat(reclaim(running, "a")).isNull();
        assertThat(reclaim(stale, "b")).isEqualTo(Reason.GENERATION_CHANGED);
    }

    @Test
    void standby_reclaimsALostSession_whoseBngNeverGotTheAnswerToItsReclaim() {
        allocate("standby");
        Allocation earlier = allocate("a");
        Map<Integer, SegmentImage> backup = backUp();
        call(ApiRequest.release(earlier, pool, "a", ""));
        Allocation running = allocate("a");
        repairs.restore(backup);
        assertThat(reclaim(running, "a")).isNull();

        assertThat(reclaim(running, "standby")).isNull();
    }

    @Test
    void releaseOfABng_withholdsAnAddressUntilADeadlineThatAnOutageHasPostponed() {
        String brief = Isp.source(run, cluster, PoolSettings.DEFAULT, "brief", List.of("10.0.1.0/30"), 0, 60);
        Allocation session = call(ApiRequest.allocate("ann", brief, "a")).allocation();
        Map<Integer, SegmentImage> survivor = new HashMap<>();
        cluster.pools().forEach(each -> survivor.put(each.segment(), cluster.image(each.segment())));
        cluster.run(100_000);
        cluster.clocks.restart();
        repairs.recover(survivor, survivor);
        repairs.endLearning();
        Allocation renewed = call(ApiRequest.renew(session, brief, "a")).allocation();
        call(ApiRequest.releaseGateway("a", brief));
        cluster.run(70_000);

        assertThat(renewed.getExpiresAt() * 1_000).isGreaterThan(run.loop().now() + 10_000);
        assertThat(call(ApiRequest.allocate("bob", brief, "b")).refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    @Test
    void reclaimInTheLastSecondOfALoss_doesNotOutrankTheNewerSession() {
        Map<Integer, SegmentImage> backup = backUp();
        Allocation stale = allocate("a");
        Allocation running = allocate("b");
        cluster.run(5_000);
        repairs.restore(backup);
        long lossEnded =
                cluster.learning(cluster.pools().iterator().next()).loss().endedMillis() / 1_000;
        Allocation reclaimed = call(ApiRequest.reclaim(stale, "a")).allocation();

        assertThat(reclaim(running, "b")).isNull();
        assertThat(reclaim(reclaimed.toBuilder().setLastRenewed(lossEnded).build(), "a"))
                .isEqualTo(Reason.GENERATION_CHANGED);
    }

    @Test
    void lostMove_outlastsTheRestartOfTheEarlierBng() {
        allocate("a");
        Map<Integer, SegmentImage> backup = backUp();
        Allocation running = allocate("b");
        repairs.restore(backup);
        call(ApiRequest.releaseGateway("a", pool));

        assertThat(reclaim(running, "b")).isNull();
    }

    @Test
    void lostRedial_outlastsTheRetryOfTheEarlierRelease() {
        Allocation earlier = allocate("a");
        Map<Integer, SegmentImage> backup = backUp();
        long hungUpMillis = run.loop().now();
        Allocation running = allocate("a");
        repairs.restore(backup);
        ApiReply released = cluster.await(send(
                ApiRequest.release(earlier, pool, "a", ""), (int) (run.loop().now() - hungUpMillis)));

        assertThat(released.refusal()).isNull();
        assertThat(reclaim(running, "a")).isNull();
    }

    @Test
    void releaseOfABng_asTheFirstCallAfterARestore_sparesBillingsAddress() {
        call(ApiRequest.provision("ann", pool));
        allocate("a");
        repairs.restore(backUp());
        call(ApiRequest.releaseGateway("a", pool));
        repairs.endLearning();

        assertThat(allocate("a").getAllocType()).isEqualTo(AllocType.ALLOC_TYPE_PERMANENT);
    }

    @Test
    void rebuiltSegment_beginsNoSessionBeforeItsPoolsLearn() {
        allocate("a");
        Map<Integer, SegmentImage> survivor = backUp();
        CompletableFuture<ApiReply> redial = send(ApiRequest.allocate("ann", pool, "b"), 0);
        repairs.recover(survivor, survivor);

        assertThat(cluster.await(redial).refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);
    }

    @Test
    void restoredOffer_doesNotOutrankALaterSessionOnItsAddress() {
        Allocation offer = call(ApiRequest.offer("bob", pool, "b")).allocation();
        Map<Integer, SegmentImage> survivor = backUp();
        cluster.run(120_000);
        Allocation running = call(ApiRequest.allocate("ann", pool, "a", false, offer.getIp()))
                .allocation();
        cluster.clocks.restart();
        repairs.recover(survivor, survivor);

        assertThat(reclaim(running, "a")).isNull();
    }

    @Test
    void restoredOffer_doesNotOutrankALaterSessionOfItsSubscriber() {
        call(ApiRequest.offer("ann", pool, "b"));
        Map<Integer, SegmentImage> survivor = backUp();
        cluster.run(120_000);
        Allocation running =
                call(ApiRequest.allocate("ann", pool, "a", false, "10.0.0.9")).allocation();
        cluster.clocks.restart();
        repairs.recover(survivor, survivor);

        assertThat(reclaim(running, "a")).isNull();
    }

    @Test
    void restoredLease_whoseClaimHasThePostponedDeadline_doesNotOutrankALaterSession() {
        ApiReply earlier = call(ApiRequest.allocate("ann", pool, "a"));
        ApiReply unused = call(ApiRequest.offer("ann", pool, "c"));
        Map<Integer, SegmentImage> survivor = backUp();
        call(ApiRequest.release(unused.allocation(), pool, "c", unused.token()));
        call(ApiRequest.release(earlier.allocation(), pool, "a", earlier.token()));
        Allocation running =
                call(ApiRequest.allocate("ann", pool, "b", false, "10.0.0.9")).allocation();
        cluster.run(600_000);
        cluster.clocks.restart();
        repairs.recover(survivor, survivor);
        call(ApiRequest.releaseGateway("c", pool)); // this stores all claims of the restored lease again

        assertThat(reclaim(running, "b")).isNull();
    }

    @Test
    void lateReleaseOfAnUnnamedStandby_leavesItsNextSessionReclaimable() {
        Allocation takenOver = allocate("a");
        call(ApiRequest.offer("ann", pool, "c"));
        call(ApiRequest.releaseGateway("a", pool));
        ApiReply unused = call(ApiRequest.offer("ann", pool, "a"));
        Allocation offer = call(ApiRequest.offer("ann", pool, "b")).allocation();
        call(ApiRequest.release(unused.allocation(), pool, "a", unused.token()));
        Allocation running = call(ApiRequest.confirm(offer, pool, "b", false)).allocation();

        call(ApiRequest.release(takenOver, pool, "b", ""));
        cluster.run(60_000); // the remaining offer ends

        assertThat(reclaim(running, "b")).isNull();
    }

    @Test
    void lateRelease_sparesTheThirdSession_ofALeaseThatAnOfferHasKept() {
        ApiReply first = call(ApiRequest.allocate("ann", pool, "a"));
        ApiReply second = call(ApiRequest.allocate("ann", pool, "a"));
        call(ApiRequest.offer("ann", pool, "b"));
        call(ApiRequest.release(second.allocation(), pool, "a", second.token()));
        Allocation running = allocate("a");

        call(ApiRequest.release(first.allocation(), pool, "a", first.token()));
        cluster.run(120_000);

        assertThat(call(ApiRequest.renew(running, pool, "a")).refusal()).isNull();
    }

    @Test
    void claimOfAnEarlierSession_preventsNoReclaim() {
        allocate("a");
        Allocation running = allocate("b");
        keepCalling("b", 30);

        call(ApiRequest.releaseGateway("a", pool));

        assertThat(reclaim(running, "b")).isNull();
    }

    @Test
    void unprovenRelease_staysSuspect_ifItsBngIsCutOffAsTheRenewalFallsDue() {
        Allocation earlier = allocate("a");
        Allocation running = allocate("a");
        call(ApiRequest.release(earlier, pool, "a", ""));

        keepCalling("a", 8);
        cluster.run(7_200_000);

        assertThat(reclaim(running, "a")).isNull();
    }

    @Test
    void lostSessionOnAPermanentAddress_outlastsTheReclaimAndEndOfAnEarlierOne() {
        call(ApiRequest.provision("ann", pool));
        allocate("a");
        Map<Integer, SegmentImage> backup = backUp();
        Allocation stale = allocate("b");
        Allocation running = allocate("a");
        repairs.restore(backup);
        ApiReply reclaimed = call(ApiRequest.reclaim(stale, "b"));
        call(ApiRequest.release(reclaimed.allocation(), pool, "b", reclaimed.token()));

        assertThat(reclaim(running, "a")).isNull();
    }

    @Test
    void offer_outlastsTheReleaseOfAnotherBngsRepeatedOffer() {
        call(ApiRequest.offer("ann", pool, "a"));
        ApiReply unused = call(ApiRequest.offer("ann", pool, "a"));
        Allocation chosen = call(ApiRequest.offer("ann", pool, "b")).allocation();
        call(ApiRequest.release(unused.allocation(), pool, "a", unused.token()));

        assertThat(call(ApiRequest.renew(chosen, pool, "b")).refusal()).isNull();
    }

    @Test
    void lateReleaseOfAnOffer_sparesTheSessionThatFollowsAnotherBngs() {
        ApiReply earlier = call(ApiRequest.allocate("ann", pool, "b"));
        ApiReply first = call(ApiRequest.offer("ann", pool, "a"));
        ApiReply second = call(ApiRequest.offer("ann", pool, "a"));
        call(ApiRequest.release(second.allocation(), pool, "a", second.token()));
        call(ApiRequest.offer("ann", pool, "a"));
        call(ApiRequest.release(earlier.allocation(), pool, "b", earlier.token()));
        Allocation running = allocate("a");

        call(ApiRequest.release(first.allocation(), pool, "a", first.token()));

        assertThat(call(ApiRequest.renew(running, pool, "a")).refusal()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a"})
    void standbyWithoutAnId_endsNoWaitBeforeTheDeadlinesOfLostLeases(String firstCaller) {
        Allocation onStandby = allocate("a");
        Map<Integer, SegmentImage> backup = backUp();
        long deadlineMillis = run.loop().now() + 600_000;
        call(ApiRequest.allocate("bob", pool, "a"));
        repairs.restore(backup);

        call(ApiRequest.renew(onStandby, pool, firstCaller));
        while (run.loop().now() < deadlineMillis + 60_000
                && !cluster.learningPools().isEmpty()) {
            call(ApiRequest.renew(onStandby, pool, ""));
        }
        assertThat(cluster.learningPools()).isEmpty();
        assertThat(run.loop().now()).isGreaterThan(deadlineMillis);
    }

    /** Lets the BNG call for another subscriber about once a minute. */
    private void keepCalling(String gateway, int minutes) {
        for (int minute = 0; minute < minutes; minute++) {
            cluster.run(55_000);
            call(ApiRequest.allocate("bob", pool, gateway));
        }
    }

    private Allocation allocate(String gateway) {
        return call(ApiRequest.allocate("ann", pool, gateway)).allocation();
    }

    /** Returns the refusal, or null. */
    private @Nullable Reason reclaim(Allocation stored, String gateway) {
        return call(ApiRequest.reclaim(stored, gateway)).refusal();
    }

    private ApiReply call(ApiRequest request) {
        return cluster.await(send(request, 0));
    }

    private CompletableFuture<ApiReply> send(ApiRequest request, int ageMillis) {
        return request.serve(cluster.nodes().get(0), "request-" + requests++, ageMillis);
    }

    private Map<Integer, SegmentImage> backUp() {
        int segment = cluster.pools().iterator().next().segment();
        return Map.of(segment, cluster.image(segment));
    }
}
