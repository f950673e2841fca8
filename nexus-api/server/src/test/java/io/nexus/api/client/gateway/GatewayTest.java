package io.nexus.api.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.gateway.ScriptedPools.Call;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a gateway asks the cluster for, in which order, and what each request means by then; answered by hand. */
final class GatewayTest {
    private static final long START = 1_790_000_000L;
    private static final Holder WALTER = Holder.of("walter", "v4");
    private static final String HERE = "bng-1";
    private static final Duration LONG = Duration.ofSeconds(20);

    private final AtomicLong seconds = new AtomicLong(START);
    private final AtomicLong wallClockError = new AtomicLong();
    private final ScriptedPools pools = new ScriptedPools();
    private final NexusClient client = new NexusClient(List.of(pools.address()), LONG);
    private final Gateway gateway = new Gateway(
            client,
            GatewaySettings.of(List.of()).withRetryEvery(Duration.ofMillis(50)).withPatience(LONG),
            () -> Instant.ofEpochSecond(seconds.get() + wallClockError.get()),
            () -> TimeUnit.SECONDS.toNanos(seconds.get()));

    @BeforeEach
    void begin() {
        WiredGateway.await("it follows the watch", gateway::isCurrent);
    }

    @AfterEach
    void end() {
        gateway.close();
        client.close();
        pools.close();
    }

    @Test
    void poolThatIsAway_leavesTheSubscribersOthersAlone() throws InterruptedException {
        given(WALTER, 1);
        pools.goesAway("v6");
        assertThat(reply(allocate(Holder.of("walter", "v6")))).isInstanceOf(Reply.Queued.class);

        CompletableFuture<Reply> again = allocate(WALTER);
        answer(pools.next(), 1, false);
        assertThat(reply(again)).as("the cluster extended the lease").isInstanceOf(Reply.Done.class);
    }

    @Test
    void allocateOfWhatIsCached_reachesTheCluster_whereOnlyTheWatchIsMissing() throws InterruptedException {
        given(WALTER, 1);
        pools.endsTheWatch();
        WiredGateway.await("the gateway noticed", () -> !gateway.isCurrent());
        assertThat(reply(allocate(WALTER))).as("at once").isInstanceOf(Reply.FromCache.class);

        pools.next().answer(given(lease(WALTER, 1).toBuilder().setExpiresAt(START + 600), false));
        WiredGateway.await(
                "the lease is extended",
                () -> gateway.find(WALTER).orElseThrow().left().toSeconds() > 60);
    }

    @Test
    void release_isSentAfterTheAllocateBeforeIt_andMeansWhatThatGave() throws InterruptedException {
        CompletableFuture<Reply> allocated = allocate(WALTER);
        CompletableFuture<Reply> released = release(WALTER);
        answer(pools.next(), 6, true);
        assertThat(reply(allocated)).isInstanceOf(Reply.Done.class);

        Call release = pools.next();
        assertThat(((ReleaseRequest) release.request()).getGeneration()).isEqualTo(6);
        release.answer(ReleaseResponse.getDefaultInstance());
        assertThat(reply(released)).isInstanceOf(Reply.Done.class);
    }

    @Test
    void whoAsksForTheSameAgain_whileThatIsUnderWay_getsTheSameReply() throws InterruptedException {
        CompletableFuture<Reply> first = allocate(WALTER);
        CompletableFuture<Reply> again = allocate(WALTER);
        answer(pools.next(), 1, true);
        assertThat(reply(again)).isEqualTo(reply(first));
        assertThat(pools.isQuiet()).isTrue();
    }

    @Test
    void releaseThatWaits_namesWhatItWasFor_alsoIfThatLeaseIsOver() throws InterruptedException {
        given(WALTER, 5);
        seconds.addAndGet(120);
        pools.goesAway("v4");
        Reply released = reply(release(WALTER));
        pools.isBack("v4");

        Call release = pools.next();
        assertThat(((ReleaseRequest) release.request()).getGeneration()).isEqualTo(5);
        assertThat(((ReleaseRequest) release.request()).getGatewayId())
                .as("it may be used at another one by now")
                .isEqualTo(HERE);
        release.refuse(Reason.GENERATION_CHANGED);
        assertThat(((Reply.Queued) released).outcome().join()).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void releaseThatWaits_ofWhatTheGatewayDoesNotKnow_freesNothing() throws InterruptedException {
        pools.goesAway("v4");
        Reply released = reply(release(WALTER));
        pools.isBack("v4");

        assertThat(WiredGateway.later(released)).isEmpty();
        assertThat(pools.isQuiet()).isTrue();
    }

    @Test
    void releaseBehindAnAllocate_freesWhatThatGave() throws InterruptedException {
        pools.goesAway("v4");
        assertThat(reply(allocate(WALTER))).isInstanceOf(Reply.Queued.class);
        assertThat(reply(release(WALTER))).isInstanceOf(Reply.Queued.class);
        pools.isBack("v4");

        answer(pools.next(), 6, true);
        assertThat(((ReleaseRequest) pools.next().request()).getGeneration()).isEqualTo(6);
    }

    @Test
    void releaseBehindAnAllocate_leavesWhatAnotherGatewayGaveMeanwhile() throws InterruptedException {
        pools.goesAway("v4");
        assertThat(reply(allocate(WALTER))).isInstanceOf(Reply.Queued.class);
        Reply released = reply(release(WALTER));
        pools.isBack("v4");

        answer(pools.next(), 7, false);
        assertThat(WiredGateway.later(released)).isEmpty();
        assertThat(pools.isQuiet()).isTrue();
    }

    @Test
    void closedGateway_renewsNothing_andRefusesWhatComesLater() throws InterruptedException {
        Holder ann = Holder.of("ann", "v4");
        given(WALTER, 5);
        given(ann, 6);
        pools.goesAway("v4");
        gateway.keep(WALTER, 0);
        gateway.keep(ann, 0);
        long before = client.stats().calls().attempts();
        seconds.addAndGet(40);
        WiredGateway.await(
                "both failed, and one is tried", () -> client.stats().calls().attempts() >= before + 3);
        pools.isBack("v4");
        Call renewal = pools.next(); // one at a time, to see whether the pool is back

        gateway.close();
        renewal.answer(
                RenewResponse.newBuilder().setAllocation(lease(WALTER, 5)).build());
        assertThat(((Reply.Refused) reply(allocate(WALTER))).reason()).isEqualTo(Failure.CLIENT_CLOSED);
        WiredGateway.await("the answer came", () -> client.stats().underWay() == 0);
        assertThat(pools.isQuiet()).isTrue();
    }

    @Test
    void whatWasUnderWay_whenGatewayAndClientWereClosed_mayBeDone() throws InterruptedException {
        CompletableFuture<Reply> allocated = allocate(WALTER);
        pools.next();
        gateway.close();
        client.close();
        assertThat(((Reply.Queued) reply(allocated)).outcome().join()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void releaseBehindAnAllocate_ofWhatTheSubscriberBroughtAlong_frees() throws InterruptedException {
        CompletableFuture<Reply> before = allocate(WALTER);
        pools.next().answer(given(lease(WALTER, 5).toBuilder().setGatewayId("bng-0"), false));
        reply(before);
        seconds.addAndGet(120);
        pools.goesAway("v4");
        assertThat(reply(allocate(WALTER))).isInstanceOf(Reply.Queued.class);
        assertThat(reply(release(WALTER))).isInstanceOf(Reply.Queued.class);
        pools.isBack("v4");

        answer(pools.next(), 5, false);
        ReleaseRequest release = (ReleaseRequest) pools.next().request();
        assertThat(release.getGeneration()).isEqualTo(5);
        assertThat(release.getGatewayId()).isEqualTo(HERE);
    }

    /* --------------- kept leases --------------- */

    @Test
    void renewalThatIsAnsweredLate_doesNotEndTheKeepingOfWhatWasGivenSince() throws InterruptedException {
        given(WALTER, 5);
        gateway.keep(WALTER, 0);
        seconds.addAndGet(40);
        Call late = pools.next();
        assertThat(((RenewRequest) late.request()).getGeneration()).isEqualTo(5);

        CompletableFuture<Reply> released = release(WALTER);
        answer(pools.next(), lease(WALTER, 5));
        reply(released);
        given(WALTER, 6);
        gateway.keep(WALTER, 0);
        late.refuse(Reason.GENERATION_CHANGED);
        seconds.addAndGet(40);
        assertThat(((RenewRequest) pools.next().request()).getGeneration()).isEqualTo(6);
    }

    @Test
    void leaseThatSomebodyElseReleased_isKeptNoLonger() throws InterruptedException {
        given(WALTER, 5);
        CompletableFuture<Void> lost = gateway.keep(WALTER, 0);
        pools.ended(lease(WALTER, 5));
        pools.next().refuse(Reason.NO_SUCH_ALLOCATION); // the reclaim
        assertThat(lost).succeedsWithin(LONG);
        assertThat(gateway.keptCount()).isZero();
    }

    @Test
    void upgradeThatIsNotFinalized_isRetried_andEndsNoSession() throws InterruptedException {
        given(WALTER, 5);
        CompletableFuture<Void> lost = gateway.keep(WALTER, 0);
        seconds.addAndGet(40);

        pools.next().refuse(Reason.UPGRADE_NOT_FINALIZED);
        renew(pools.next(), START + 40);

        assertThat(lost).isNotDone();
        assertThat(gateway.keptCount()).isOne();
    }

    @Test
    void leaseThatThisGatewayReleases_isNotLost() throws InterruptedException {
        given(WALTER, 5);
        CompletableFuture<Void> lost = gateway.keep(WALTER, 0);
        CompletableFuture<Reply> released = release(WALTER);
        answer(pools.next(), lease(WALTER, 5));
        reply(released);
        assertThat(lost).isCancelled();
    }

    @Test
    void closedGateway_keepsNothing_andSaysSo() {
        gateway.close();
        assertThat(gateway.keep(WALTER, 0)).isCancelled();
        assertThat(gateway.keptCount()).isZero();
    }

    @Test
    void whatIsBeingAskedFor_isKeptOnceItIsGiven() throws InterruptedException {
        given(WALTER, 5);
        CompletableFuture<Reply> released = release(WALTER);
        CompletableFuture<Reply> allocated = allocate(WALTER);
        gateway.keep(WALTER, 0);
        answer(pools.next(), lease(WALTER, 5));
        reply(released);
        answer(pools.next(), 6, true);
        reply(allocated);
        seconds.addAndGet(40);
        assertThat(((RenewRequest) pools.next().request()).getGeneration()).isEqualTo(6);
    }

    @Test
    void queuedRelease_waitsForValidCredentials() throws InterruptedException {
        given(WALTER, 5);
        pools.goesAway("v4");
        Reply released = reply(release(WALTER));
        pools.isBack("v4");

        pools.next().refuse(Reason.UNAUTHENTICATED);
        pools.next().refuse(Reason.PERMISSION_DENIED);
        answer(pools.next(), lease(WALTER, 5));

        assertThat(WiredGateway.later(released)).containsExactly(lease(WALTER, 5));
    }

    @Test
    void refusedCredentials_endNewAndQueuedAllocates() throws InterruptedException {
        CompletableFuture<Reply> direct = allocate(WALTER);
        pools.next().refuse(Reason.UNAUTHENTICATED);
        assertThat(reply(direct)).isEqualTo(new Reply.Refused("UNAUTHENTICATED", "no"));

        pools.goesAway("v4");
        Reply.Queued queued = (Reply.Queued) reply(allocate(WALTER));
        pools.isBack("v4");
        pools.next().refuse(Reason.UNAUTHENTICATED);
        assertThat(queued.outcome().join()).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void refusedCredentials_doNotEndAKeptLease() throws InterruptedException {
        given(WALTER, 5);
        CompletableFuture<Void> lost = gateway.keep(WALTER, 0);
        seconds.addAndGet(40);

        pools.next().refuse(Reason.UNAUTHENTICATED);

        assertThat(pools.next().request()).isInstanceOf(RenewRequest.class);
        assertThat(lost).isNotDone();
        assertThat(gateway.find(WALTER)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -3_600, 3_600})
    void keptLease_endsByTheMonotonicClock_whileCutOff(long wallClockErrorSeconds) throws InterruptedException {
        wallClockError.set(wallClockErrorSeconds);
        given(WALTER, 5);
        CompletableFuture<Void> lost = gateway.keep(WALTER, 0);
        pools.endsTheWatch();
        seconds.addAndGet(57);
        assertThat(pools.next().request()).as("never answered").isInstanceOf(RenewRequest.class);
        assertThat(lost).isNotDone();

        seconds.addAndGet(1);

        assertThat(lost).succeedsWithin(LONG);
        assertThat(gateway.find(WALTER)).isEmpty();
        assertThat(gateway.keptCount()).isZero();
    }

    @Test
    void keptLease_countsFromWhenTheAllocateWasSent() throws InterruptedException {
        wallClockError.set(-3_600);
        CompletableFuture<Reply> allocated = allocate(WALTER);
        CompletableFuture<Void> lost = gateway.keep(WALTER, 0);
        Call slow = pools.next();
        seconds.addAndGet(20);
        answer(slow, 5, true);
        reply(allocated);

        seconds.addAndGet(38);

        assertThat(lost).succeedsWithin(LONG);
    }

    @Test
    void keptLease_countsFromWhenTheRenewalWasSent() throws InterruptedException {
        given(WALTER, 5);
        CompletableFuture<Void> lost = gateway.keep(WALTER, 0);
        seconds.addAndGet(30);
        Call slow = pools.next();
        seconds.addAndGet(20);
        renew(slow, START + 30);

        seconds.addAndGet(37);
        assertThat(gateway.find(WALTER)).isPresent();
        assertThat(lost).isNotDone();
        seconds.addAndGet(1);
        assertThat(lost).succeedsWithin(LONG);
    }

    @Test
    void keptLease_endsWhileARepeatedAllocateIsUnanswered() throws InterruptedException {
        given(WALTER, 5);
        pools.endsTheWatch();
        WiredGateway.await("the gateway noticed", () -> !gateway.isCurrent());
        assertThat(reply(allocate(WALTER))).isInstanceOf(Reply.FromCache.class);
        CompletableFuture<Void> lost = gateway.keep(WALTER, 0);

        seconds.addAndGet(58);

        assertThat(gateway.keep(WALTER, 0)).isDone();
        assertThat(lost).isDone();
    }

    @Test
    void leaseOfUnknownAge_isRenewedAtOnce() throws InterruptedException {
        wallClockError.set(-3_600);
        CompletableFuture<Reply> repeated = gateway.allocate(AllocateRequest.newBuilder()
                .setSubscriberId(WALTER.subscriber())
                .setPoolId(WALTER.pool())
                .build());
        answer(pools.next(), 5, false);
        reply(repeated);
        CompletableFuture<Void> lost = gateway.keep(WALTER, 0);

        renew(pools.next(), START + 1);
        seconds.addAndGet(58);

        assertThat(lost).succeedsWithin(LONG);
    }

    @Test
    void keptLease_endsBetweenTwoPolls() throws InterruptedException {
        GatewaySettings rarely = GatewaySettings.of(List.of()).withRetryEvery(Duration.ofDays(1));
        try (Gateway idle = new Gateway(client, rarely)) {
            CompletableFuture<Reply> allocated = idle.allocate(AllocateRequest.newBuilder()
                    .setSubscriberId(WALTER.subscriber())
                    .setPoolId(WALTER.pool())
                    .build());
            CompletableFuture<Void> lost = idle.keep(WALTER, 0);
            pools.next().answer(given(lease(WALTER, 5).toBuilder().setExpiresAt(START + 3), true));
            reply(allocated);

            assertThat(lost).succeedsWithin(LONG);
        }
    }

    /* --------------- steps --------------- */

    private void given(Holder holder, long generation) throws InterruptedException {
        CompletableFuture<Reply> reply = allocate(holder);
        answer(pools.next(), generation, true);
        assertThat(reply(reply)).isInstanceOf(Reply.Done.class);
    }

    /** Answers a renewal of Walter's lease with another 60 seconds, and waits until the gateway has the answer. */
    private void renew(Call renewal, long renewedAt) {
        Allocation renewed = lease(WALTER, 5).toBuilder()
                .setLastRenewed(renewedAt)
                .setExpiresAt(renewedAt + 60)
                .build();
        renewal.answer(RenewResponse.newBuilder().setAllocation(renewed).build());
        WiredGateway.await(
                "the lease is renewed",
                () -> gateway.find(WALTER).orElseThrow().allocation().equals(renewed));
    }

    private CompletableFuture<Reply> allocate(Holder holder) {
        return gateway.allocate(AllocateRequest.newBuilder()
                .setSubscriberId(holder.subscriber())
                .setPoolId(holder.pool())
                .setGatewayId(HERE)
                .build());
    }

    private CompletableFuture<Reply> release(Holder holder) {
        return gateway.release(WiredGateway.release(holder));
    }

    private static Reply reply(CompletableFuture<Reply> reply) {
        return WiredGateway.reply(reply);
    }

    /** @param created false: the subscriber had it already, from wherever */
    private static void answer(Call call, long generation, boolean created) {
        AllocateRequest request = (AllocateRequest) call.request();
        Allocation.Builder allocation = lease(Holder.of(request), generation).toBuilder();
        call.answer(given(allocation.setGatewayId(request.getGatewayId()), created));
    }

    private static AllocateResponse given(Allocation.Builder allocation, boolean created) {
        return AllocateResponse.newBuilder()
                .setAllocation(allocation)
                .setCreated(created)
                .build();
    }

    private static void answer(Call release, Allocation released) {
        release.answer(ReleaseResponse.newBuilder().addReleased(released).build());
    }

    private static Allocation lease(Holder holder, long generation) {
        return Allocation.newBuilder()
                .setSubscriberId(holder.subscriber())
                .setPoolId(holder.pool())
                .setIp("10.0.0." + generation)
                .setGeneration(generation)
                .setLastRenewed(START)
                .setExpiresAt(START + 60)
                .build();
    }
}
