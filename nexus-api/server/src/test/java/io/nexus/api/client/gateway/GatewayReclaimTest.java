package io.nexus.api.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.gateway.ScriptedPools.Call;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.Resync;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how a gateway reclaims a kept allocation that a scripted cluster no longer shows. */
final class GatewayReclaimTest {
    private static final long START = 1_790_000_000L;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Holder BOB = Holder.of("bob", "p");
    private static final Allocation LEASE = lease("bob", 2, 9);

    private final AtomicLong seconds = new AtomicLong(START);
    private final ScriptedPools cluster = new ScriptedPools();
    private final NexusClient client = new NexusClient(List.of(cluster.address()), TIMEOUT);
    private final Gateway gateway = new Gateway(
            client,
            GatewaySettings.of(List.of()).withRetryEvery(Duration.ofMillis(20)),
            () -> Instant.ofEpochSecond(seconds.get()),
            () -> TimeUnit.SECONDS.toNanos(seconds.get()));

    @AfterEach
    void close() {
        gateway.close();
        client.close();
        cluster.close();
    }

    static Stream<Allocation> restoredRows() {
        return Stream.of(lease("ann", 3, 1), lease("ann", 2, 1), lease("bob", 3, 1), lease("bob", 2, 3));
    }

    @ParameterizedTest
    @MethodSource("restoredRows")
    void outdatedSnapshot_leadsToAReclaim_whoseGenerationIsRenewed(Allocation restored) throws InterruptedException {
        CompletableFuture<Void> lost = keep(LEASE);
        cluster.resync(Resync.Reason.LOST_BRANCH, restored);

        Call reclaim = nextReclaim(LEASE);
        assertThat(gateway.find(BOB).map(Cached::allocation)).contains(LEASE);
        grant(reclaim, lease("bob", 2, 3));
        seconds.addAndGet(40);

        RenewRequest renewal = (RenewRequest) cluster.next().request();
        assertThat(renewal.getGeneration()).isEqualTo(3);
        assertThat(renewal.hasInUse()).isFalse();
        assertThat(lost).isNotDone();
    }

    @Test
    void addressOfAnotherSubscriber_isLost_andTheCacheFollowsTheCluster() throws InterruptedException {
        CompletableFuture<Void> lost = keep(LEASE);
        cluster.resync(Resync.Reason.LOST_BRANCH, lease("ann", 2, 1), lease("bob", 3, 1));

        nextReclaim(LEASE).refuse(Reason.ADDRESS_TAKEN);

        assertThat(lost).succeedsWithin(TIMEOUT);
        assertThat(gateway.find(Holder.of("ann", "p")).map(Cached::allocation)).contains(lease("ann", 2, 1));
        assertThat(gateway.find(BOB).map(Cached::allocation)).contains(lease("bob", 3, 1));
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_SUCH_ALLOCATION", "GENERATION_CHANGED", "NO_SUCH_POOL"})
    void releaseThatTheWatchMissed_isLost(Reason reason) throws InterruptedException {
        CompletableFuture<Void> lost = keep(LEASE);
        seconds.addAndGet(40);
        cluster.next().refuse(reason);
        nextReclaim(LEASE).refuse(reason);
        assertThat(lost).succeedsWithin(TIMEOUT);
    }

    @Test
    void newClusterWithoutThePool_isAskedUntilTheLeaseEnds() throws InterruptedException {
        CompletableFuture<Void> lost = keep(LEASE);
        cluster.resync(Resync.Reason.OTHER_CLUSTER);
        nextReclaim(LEASE).refuse(Reason.NO_SUCH_POOL);
        nextReclaim(LEASE);
        assertThat(lost).isNotDone();

        seconds.addAndGet(60);
        assertThat(lost).succeedsWithin(TIMEOUT);
    }

    @Test
    void permanentAllocationThatTheWatchNeverShows_isReclaimed() throws InterruptedException {
        Allocation permanent = LEASE.toBuilder().clearExpiresAt().build();
        CompletableFuture<Void> lost = keep(permanent);
        seconds.incrementAndGet();
        cluster.progress();

        grant(nextReclaim(permanent), permanent.toBuilder().setGeneration(1).build());
        assertThat(lost).isNotDone();
    }

    @Test
    void releaseDuringAReclaim_namesTheNewGeneration() throws InterruptedException {
        CompletableFuture<Void> lost = keep(LEASE);
        cluster.resync(Resync.Reason.LOST_BRANCH);
        Call reclaim = nextReclaim(LEASE);

        assertThat(gateway.release(WiredGateway.release(BOB)).join()).isInstanceOf(Reply.Queued.class);
        grant(reclaim, lease("bob", 2, 3));

        assertThat(((ReleaseRequest) cluster.next().request()).getGeneration()).isEqualTo(3);
        assertThat(lost).isCancelled();
    }

    private CompletableFuture<Void> keep(Allocation allocation) throws InterruptedException {
        WiredGateway.await("the first snapshot", gateway::isCurrent);
        CompletableFuture<Reply> reply = gateway.allocate(AllocateRequest.newBuilder()
                .setSubscriberId("bob")
                .setPoolId("p")
                .build());
        cluster.next()
                .answer(AllocateResponse.newBuilder()
                        .setAllocation(allocation)
                        .setCreated(true)
                        .build());
        reply.join();
        return gateway.keep(BOB, 0);
    }

    private Call nextReclaim(Allocation expected) throws InterruptedException {
        Call call = cluster.next();
        assertThat(((RenewRequest) call.request()).getInUse()).isEqualTo(expected);
        return call;
    }

    private void grant(Call reclaim, Allocation allocation) {
        reclaim.answer(RenewResponse.newBuilder().setAllocation(allocation).build());
        WiredGateway.await(
                "the reclaimed allocation",
                () -> gateway.find(BOB).map(Cached::allocation).equals(Optional.of(allocation)));
    }

    private static Allocation lease(String subscriber, int host, long generation) {
        return Allocation.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId("p")
                .setIp("10.0.0." + host)
                .setGeneration(generation)
                .setLastRenewed(START)
                .setExpiresAt(START + 60)
                .build();
    }
}
