package io.nexus.api.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.KeyValue;
import io.nexus.statemachine.model.Ids;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class AllocationCacheTest {
    private static final long START = 1_790_000_000L;
    private static final Holder WALTER = Holder.of("walter", "p");

    private final AtomicLong seconds = new AtomicLong(START);
    private final AtomicLong nanos = new AtomicLong(5);
    private final AtomicInteger returns = new AtomicInteger();
    private final PoolGroups groups = new PoolGroups(List.of("g"));
    private final AllocationCache cache = new AllocationCache(
            groups, () -> Instant.ofEpochSecond(seconds.get()), nanos::get, returns::incrementAndGet);

    private static Allocation lease(String subscriber, String ip, long generation, long leftSeconds) {
        return Allocation.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId("p")
                .setIp(ip)
                .setGeneration(generation)
                .setExpiresAt(leftSeconds == 0 ? 0 : START + leftSeconds)
                .build();
    }

    private void put(Allocation allocation) {
        cache.put(value(allocation), null);
    }

    private static KeyValue value(Allocation allocation) {
        return KeyValue.newBuilder()
                .setKey("/nexus/allocations/by-pool/" + allocation.getPoolId() + "/" + allocation.getIp())
                .setAllocation(allocation)
                .build();
    }

    private void delete(Allocation previous) {
        cache.delete("/nexus/allocations/by-pool/p/" + previous.getIp(), value(previous));
    }

    private String address(Holder holder) {
        Cached found = cache.find(holder);
        return found == null ? "" : found.allocation().getIp();
    }

    @Test
    void subscriberThatIsAMac_isFoundInEitherCase() {
        put(lease(Ids.subscriber("AA:BB:CC:DD:EE:01"), "10.0.0.1", 1, 60));
        assertThat(address(Holder.of("AA:BB:CC:DD:EE:01", "p"))).isEqualTo("10.0.0.1");
        assertThat(address(Holder.of("aa:bb:cc:dd:ee:01", "p"))).isEqualTo("10.0.0.1");
    }

    @Test
    void snapshot_dropsWhatItDoesNotName() {
        cache.snapshotBegins();
        put(lease("walter", "10.0.0.1", 1, 60));
        put(lease("mary", "10.0.0.2", 1, 60));
        assertThat(cache.isCurrent()).as("before its end").isFalse();
        cache.snapshotEnds();
        assertThat(cache.isCurrent()).isTrue();

        cache.interrupted("gone");
        cache.snapshotBegins();
        put(lease("mary", "10.0.0.2", 1, 60));
        cache.onAllocated(lease("carol", "10.0.0.3", 1, 60), "p");
        assertThat(address(WALTER)).as("still known until its end").isEqualTo("10.0.0.1");
        cache.snapshotEnds();
        assertThat(address(WALTER)).isEmpty();
        assertThat(address(Holder.of("mary", "p"))).isEqualTo("10.0.0.2");
        assertThat(address(Holder.of("carol", "p")))
                .as("given meanwhile by an answer that the snapshot is older than")
                .isEqualTo("10.0.0.3");
    }

    @Test
    void poolThatWasCreatedAgain_lateNewsOfItsFormerLifeChangeNothing() {
        Allocation former = lease("walter", "10.0.0.1", 9, 60);
        Allocation now = lease("mary", "10.0.0.1", 1, 60);
        cache.put(inLife(1, former), null);
        cache.put(inLife(2, now), null);
        assertThat(address(Holder.of("mary", "p"))).isEqualTo("10.0.0.1");

        cache.delete("/nexus/allocations/by-pool/p/10.0.0.1", inLife(1, former));
        cache.put(inLife(1, former), null);
        assertThat(address(Holder.of("mary", "p")))
                .as("the segment of the former life tells late")
                .isEqualTo("10.0.0.1");

        cache.delete("/nexus/allocations/by-pool/p/10.0.0.1", inLife(2, now));
        assertThat(address(Holder.of("mary", "p"))).isEmpty();
        assertThat(address(WALTER)).isEmpty();
    }

    private static KeyValue inLife(int instance, Allocation allocation) {
        return value(allocation).toBuilder().setInstance(instance).build();
    }

    @Test
    void oldNews_neverWinOverLaterAnswers() {
        Allocation first = lease("walter", "10.0.0.1", 1, 60);
        put(first);
        cache.onReleased(first);
        cache.onAllocated(lease("walter", "10.0.0.2", 3, 60), "p");
        put(first);
        assertThat(address(WALTER)).as("the watch is behind").isEqualTo("10.0.0.2");
        delete(first);
        assertThat(address(WALTER)).isEqualTo("10.0.0.2");

        cache.onAllocated(lease("mary", "10.0.0.1", 5, 60), "p");
        delete(first);
        assertThat(address(Holder.of("mary", "p"))).isEqualTo("10.0.0.1");
    }

    @Test
    void answerThatWasOvertaken_doesNotBringBackWhatEnded() {
        Allocation first = lease("walter", "10.0.0.1", 1, 60);
        put(first);
        delete(first);
        cache.onAllocated(lease("walter", "10.0.0.1", 1, 600), "p");
        assertThat(address(WALTER)).as("a renewal from before the release").isEmpty();
        cache.onAllocated(lease("walter", "10.0.0.1", 3, 600), "p");
        assertThat(address(WALTER)).isEqualTo("10.0.0.1");
    }

    @Test
    void renewal_isNotTakenBack() {
        put(lease("walter", "10.0.0.1", 1, 60));
        cache.onAllocated(lease("walter", "10.0.0.1", 1, 600), "p");
        put(lease("walter", "10.0.0.1", 1, 60));
        assertThat(cache.find(WALTER).left()).isEqualTo(Duration.ofSeconds(600));
    }

    @Test
    void changeOfHands_evictsTheFormerHolder() {
        put(lease("walter", "10.0.0.1", 1, 60));
        put(lease("mary", "10.0.0.1", 3, 60));
        assertThat(address(WALTER)).isEmpty();
        assertThat(address(Holder.of("mary", "p"))).isEqualTo("10.0.0.1");
    }

    @Test
    void lease_isNotUsedBeyondItsEnd_permanentOnesAre() {
        put(lease("walter", "10.0.0.1", 1, 60));
        put(lease("mary", "10.0.0.2", 1, 0));
        seconds.addAndGet(59);
        assertThat(cache.find(WALTER).left()).isEqualTo(Duration.ofSeconds(1));
        seconds.addAndGet(1);
        assertThat(cache.find(WALTER)).isNull();
        assertThat(cache.find(Holder.of("mary", "p")).isPermanent()).isTrue();
    }

    @Test
    void age_isSaid_andGrowsWhileTheClusterIsAway() {
        put(lease("walter", "10.0.0.1", 1, 60));
        assertThat(cache.find(WALTER).ageMillis()).as("nobody said").isEqualTo(-1);
        cache.progress(250);
        assertThat(cache.find(WALTER).ageMillis()).isEqualTo(250);
        cache.interrupted("gone");
        nanos.addAndGet(Duration.ofSeconds(30).toNanos());
        assertThat(cache.find(WALTER).ageMillis()).isEqualTo(30_250);
        assertThat(cache.find(WALTER).connected()).isFalse();
        cache.progress(-1);
        assertThat(cache.find(WALTER).ageMillis()).isEqualTo(-1);
    }

    @Test
    void returnOfTheCluster_isTold_andNotEachWordOfIt() {
        cache.snapshotBegins();
        put(lease("walter", "10.0.0.1", 1, 60));
        cache.snapshotEnds();
        cache.progress(0);
        assertThat(returns).hasValue(1);
        cache.interrupted("gone");
        cache.progress(0);
        assertThat(returns).hasValue(2);
    }

    @Test
    void whatTheGatewayWasAnswered_isNotGoneBecauseANodeThatIsBehindDoesNotKnowIt() {
        nanos.set(10_000_000_000L);
        put(lease("ann", "10.0.0.2", 1, 60));
        cache.onAllocated(lease("walter", "10.0.0.1", 1, 60), "p");
        cache.snapshotBegins();
        cache.snapshotEnds();
        assertThat(address(Holder.of("ann", "p"))).isEmpty();
        nanos.addAndGet(1_000_000_000L);
        cache.progress(2_000);
        assertThat(address(WALTER)).as("its copy is older than the answer").isEqualTo("10.0.0.1");
        cache.progress(500);
        assertThat(address(WALTER)).isEmpty();
    }

    @Test
    void poolThatWasNotNamed_isWatchedOnceItGaveSomething() {
        assertThat(groups.filter().getPoolsList()).doesNotContain("other");
        cache.onAllocated(in("other", "10.9.0.1", 1), "other");
        assertThat(groups.filter().getPoolsList()).contains("other");
    }

    /* --------------- groups --------------- */

    private static Allocation in(String pool, String ip, long generation) {
        return lease("walter", ip, generation, 60).toBuilder().setPoolId(pool).build();
    }

    private void group(String... pools) {
        Group group = Group.newBuilder().setId("g").addAllPools(List.of(pools)).build();
        cache.put(
                KeyValue.newBuilder().setKey("/nexus/groups/g").setGroup(group).build(), null);
    }

    @Test
    void groupsId_findsWhatIsInItsPools_alsoInOnesThatCameLater() {
        Holder asked = Holder.of("walter", "g");
        put(in("q", "10.1.0.1", 1));
        assertThat(address(asked)).isEmpty();
        group("p", "q");
        assertThat(address(asked)).isEqualTo("10.1.0.1");
        assertThat(cache.aliases(asked)).containsExactlyInAnyOrder(asked, Holder.of("walter", "q"));
    }

    @Test
    void whatTheGroupGaveLast_goesBeforeWhatItsPoolsHave_andStaysWhenThePoolLeaves() {
        Holder asked = Holder.of("walter", "g");
        group("p", "q");
        put(in("p", "10.0.0.1", 7));
        cache.onAllocated(in("q", "10.1.0.1", 1), "g");
        put(in("p", "10.0.0.1", 7));
        assertThat(address(asked)).isEqualTo("10.1.0.1");
        assertThat(address(WALTER)).isEqualTo("10.0.0.1");

        group("p");
        put(in("q", "10.1.0.1", 1).toBuilder().setLastRenewed(5).build());
        assertThat(address(asked)).isEqualTo("10.1.0.1");
        assertThat(cache.aliases(Holder.of("walter", "q"))).contains(asked);
        cache.onReleased(in("q", "10.1.0.1", 1));
        assertThat(address(asked)).as("the next best").isEqualTo("10.0.0.1");
    }

    @Test
    void anAddressThatChangedHands_isNotFoundByWhoAskedTheGroupForItBefore() {
        group("p", "q");
        cache.onAllocated(in("q", "10.1.0.1", 1), "g");
        put(in("q", "10.1.0.1", 3).toBuilder().setSubscriberId("ann").build());
        assertThat(address(Holder.of("walter", "g"))).isEmpty();
        assertThat(address(Holder.of("ann", "g"))).isEqualTo("10.1.0.1");
    }
}
