package io.nexus.server.service.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Step;
import io.nexus.crdt.Token;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.HistoryQuery;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.Requests.Freshness;
import io.nexus.server.service.TestLog;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactories;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.lookup.LookupFixture;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.pool.BlockService;
import io.nexus.server.service.pool.PoolReader;
import io.nexus.server.service.pool.PoolReader.PoolListing;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.pool.ReservationQuery;
import io.nexus.server.service.pool.SingleReplicaPools;
import io.nexus.server.service.query.AllocationFilter;
import io.nexus.server.service.query.AllocationQueryService;
import io.nexus.server.service.query.AllocationQueryService.Listing;
import io.nexus.server.service.query.AllocationStream;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lists, pools and the past as fresh as callers demand, read at node c, whose copies are behind. */
final class DemandedReadsTest extends LookupFixture {
    private static final AllocationFilter ALL = AllocationFilter.of("", "", "", 0);
    private static final AllocationFilter OF_V4 = AllocationFilter.of("v4", "", "", 0);
    private static final AllocationFilter OF_YOUNG = AllocationFilter.of("young", "", "", 0);
    private static final PoolEntry YOUNG = TestLog.pool("young", "10.3.0.0/24", 3, 1);
    private static final Freshness OWNERS = new Freshness("", 0, true);
    private static final Freshness HALF_AN_HOUR = new Freshness("", TimeUnit.MINUTES.toMillis(30), false);

    private final AtomicInteger timesListed = new AtomicInteger();
    private AllocationQueryService lists;
    private PoolReader pools;

    @BeforeEach
    void readAtNodeC() {
        lab.owners.put(0, "a");
        ReplicaFreshness ages = new ReplicaFreshness(c.store, c, c, c.lookups, Map.of());
        PoolDirectory directory = counted();
        lists = new AllocationQueryService(ages, c.directory.catalogueDirectory(), InstantSource.system(), c.threads);
        CommandRouter none = (segment, commandId, command, deadline) -> {
            throw new AssertionError("nothing is written");
        };
        CommandIds ids = new CommandIds();
        PoolResolver poolResolver =
                new PoolResolver(c.directory, c.directory.catalogueDirectory(), none, ids, System::nanoTime);
        contexts = CallContextFactories.of(directory, poolResolver, ids);
        pools = new PoolReader(
                new PoolService(
                        none,
                        ages,
                        new SingleReplicaPools(c, ReplicationFactor.fixed(3)),
                        c.lookups,
                        new BlockService(none, ages, InstantSource.system(), Runnable::run),
                        InstantSource.system()),
                new LookupService(c.lookups, "c", new Meters()));
    }

    @Test
    void write_isWaitedFor() {
        Step alice = one.allocate(V4, "alice");
        Freshness written = atLeast(alice.after().token());
        var list = list(OF_V4, written, soon());
        var stream = lists.stream(OF_V4, "", written, soon());
        var pool = pools.get("v4", written, soon());
        var all = pools.list("", IdPage.ALL, written, soon());
        var reservations = pools.reservations("v4", ReservationQuery.of("", 0, ""), written, soon());
        assertThat(List.of(list, stream, pool, all, reservations)).noneMatch(CompletableFuture::isDone);
        c.copy(alice);
        assertThat(subscribers(join(list))).containsExactly("alice");
        try (AllocationStream open = join(stream)) {
            assertThat(subscribers(join(open.next()))).containsExactly("alice");
        }
        assertThat(allocated(join(pool))).containsExactly(1L);
        assertThat(allocated(join(all))).containsExactly(1L, 0L);
        assertThat(ReadPosition.position(join(reservations).asOf())).contains("1.1." + alice.seq());
    }

    @Test
    void writeThatDoesNotComeHere_isNotPassedOver() {
        Freshness written = atLeast(one.allocate(V4, "alice").after().token());
        assertProblem(list(OF_V4, written, inHalfASecond()), Reason.STALE_READ)
                .hasMessageContaining("behind its leader");
        a.kill();
        assertProblem(pools.list("", IdPage.ALL, written, inHalfASecond()), Reason.STALE_READ);
        assertThat(join(list(OF_V4, Freshness.ANY, soon())).allocations()).isEmpty();
    }

    @Test
    void lostWrite_isSaidToBeLost() {
        Step kept = one.allocate(V4, "alice");
        c.copy(kept);
        Token lost = one.allocate(V4, "bob").after().token();
        HistoryQuery past = new HistoryQuery("default", one.given().prefix(), 0, Long.MAX_VALUE);
        rebuild(a, kept.seq());
        assertProblem(list(OF_V4, atLeast(lost), soon()), Reason.WRITE_LOST);
        assertProblem(pools.get("v4", atLeast(lost), soon()), Reason.WRITE_LOST);
        assertProblem(c.lookups.history(past, new ReadConsistency(lost, 0, false), soon()), Reason.WRITE_LOST);
    }

    @Test
    void writeOfAnotherSegment_isOfNoConsequence_andOneThatWasNeverMadeIsRefused() {
        c.copy(one.allocate(V4, "alice"));
        Freshness elsewhere = atLeast(two.allocate(V6, "alice").after().token());
        assertThat(subscribers(join(list(OF_V4, elsewhere, soon())))).containsExactly("alice");
        assertProblem(list(OF_V4, atLeast(new Token(1, 1, 999)), soon()), Reason.INVALID_FIELD);
        assertProblem(pools.list("", IdPage.ALL, atLeast(new Token(65_000, 1, 1)), soon()), Reason.INVALID_FIELD);
    }

    @Test
    void poolThatThisNodeHasNotHeardOf_isFoundWithTheTokenOfWhatWasGivenThere() {
        List<Step> steps = List.of(meta.enter(YOUNG), one.open(YOUNG), one.allocate(YOUNG, "alice"));
        Freshness written = atLeast(steps.get(2).after().token());
        var list = list(OF_YOUNG, written, soon());
        var pool = pools.get("young", written, soon());
        steps.forEach(c::copy);
        assertThat(subscribers(join(list))).containsExactly("alice");
        assertThat(allocated(join(pool))).containsExactly(1L);
    }

    @Test
    void poolThatThisNodeHasNotHeardOf_isNotLeftOutOfAList_withTheTokenOfWhatWasGivenThere() {
        GroupEntry group = new GroupEntry("g", "default", Family.IPV4, List.of("v4"), 1, 1, 0);
        c.copy(meta.enter(group));
        List<Step> unheard = List.of(meta.enter(YOUNG), meta.enter(group.with(List.of("v4", "young"))));
        c.copy(one.open(YOUNG));
        Step alice = one.allocate(YOUNG, "alice");
        c.copy(alice);
        Freshness written = atLeast(alice.after().token());
        AllocationFilter ofGroup = AllocationFilter.of("g", "", "", 0);
        assertProblem(list(ALL, written, inHalfASecond()), Reason.STALE_READ);
        assertProblem(list(ofGroup, written, inHalfASecond()), Reason.STALE_READ);
        assertProblem(pools.list("", IdPage.ALL, written, inHalfASecond()), Reason.STALE_READ);
        unheard.forEach(c::copy);
        assertThat(subscribers(join(list(ALL, written, soon())))).containsExactly("alice");
        assertThat(subscribers(join(list(ofGroup, written, soon())))).containsExactly("alice");
        assertThat(allocated(join(pools.list("", IdPage.ALL, written, soon())))).containsExactly(0L, 0L, 1L);
    }

    @Test
    void listOfAll_withATokenOfASegmentInWhichNoPoolIsKnownHere_waitsForTheWriteToo() {
        c.copy(meta.remove(V6));
        PoolEntry next = TestLog.pool("next", "10.4.0.0/24", 4, 2);
        Step entered = meta.enter(next);
        List<Step> steps = List.of(two.open(next), two.allocate(next, "alice"));
        Freshness written = atLeast(steps.get(1).after().token());
        assertProblem(list(ALL, written, inHalfASecond()), Reason.STALE_READ);
        c.copy(entered);
        assertProblem(list(ALL, written, inHalfASecond()), Reason.STALE_READ);
        steps.forEach(c::copy);
        assertThat(subscribers(join(list(ALL, written, soon())))).containsExactly("alice");
    }

    /** Its segment has ended the old one, and this node's catalogue has not. */
    @Test
    void poolThatWasCreatedAgain_isReadWithTheTokenOfWhatWasGivenThere() {
        PoolEntry next = TestLog.pool("v4", "100.64.0.0/24", 3, 1);
        List<Step> there = List.of(one.seal(V4), one.open(next), one.allocate(next, "alice"));
        there.forEach(c::copy);
        assertReadOnlyWithTheCatalogue(next, there.get(2));
    }

    @Test
    void poolThatWasCreatedAgainInAnotherSegment_isReadWithTheTokenOfWhatWasGivenThere() {
        PoolEntry next = TestLog.pool("v4", "100.64.0.0/24", 3, 2);
        List<Step> there = List.of(two.open(next), two.allocate(next, "alice"));
        there.forEach(c::copy);
        assertReadOnlyWithTheCatalogue(next, there.get(1));
    }

    private void assertReadOnlyWithTheCatalogue(PoolEntry next, Step written) {
        Freshness alice = atLeast(written.after().token());
        List<Step> unheard = List.of(meta.remove(V4), meta.enter(next));
        assertProblem(list(OF_V4, alice, inHalfASecond()), Reason.STALE_READ);
        assertProblem(pools.get("v4", alice, inHalfASecond()), Reason.STALE_READ);
        unheard.forEach(c::copy);
        assertThat(subscribers(join(list(OF_V4, alice, soon())))).containsExactly("alice");
        assertThat(allocated(join(pools.get("v4", alice, soon())))).containsExactly(1L);
    }

    @Test
    void poolThatGrew_isReadWhole_whereTheCatalogueHasNotHeardOfIt() {
        PoolEntry small = TestLog.pool("small", "10.5.0.0/31", 3, 1);
        PoolEntry grown =
                small.changed(TestLog.pool("small", "10.5.0.0/28", 3, 1).spec().after(small.spec()));
        List<Step> steps = new ArrayList<>(List.of(meta.enter(small), one.open(small), one.open(grown)));
        Set<String> subscribers = Set.of("ann", "bob");
        subscribers.forEach(subscriber -> steps.add(one.allocate(grown, subscriber)));
        steps.add(one.reserve(grown, "10.5.0.9/32", "cleo"));
        steps.forEach(c::copy);
        Listing found = join(list(AllocationFilter.of("small", "", "", 0), Freshness.ANY, soon()));
        assertThat(subscribers(found)).containsExactlyInAnyOrderElementsOf(subscribers);
        assertThat(join(pools.reservations("small", ReservationQuery.of("", 0, ""), Freshness.ANY, soon()))
                        .reservations())
                .extracting(reservation -> reservation.prefix().address())
                .containsExactly("10.5.0.9");
    }

    @Test
    void streamsThatWaitForOwners_areBounded() {
        Step alice = one.allocate(V4, "alice");
        List<CompletableFuture<AllocationStream>> waiting = new ArrayList<>();
        for (int i = 0; i < AllocationQueryService.STREAMS_MAX; i++) {
            waiting.add(lists.stream(OF_V4, "", atLeast(alice.after().token()), soon()));
        }
        assertProblem(lists.stream(OF_V4, "", Freshness.ANY, soon()), Reason.OVERLOADED);
        c.copy(alice);
        waiting.forEach(stream -> join(stream).close());
        join(lists.stream(OF_V4, "", Freshness.ANY, soon())).close();
    }

    @Test
    void poolThatWasCreatedOrDeleted_isSeenSoWithTheTokenOfThat() {
        Step entered = meta.enter(YOUNG);
        var created = pools.list("", IdPage.ALL, atLeast(entered.after().token()), soon());
        c.copy(entered);
        assertThat(join(created).pools()).hasSize(3);
        Step removed = meta.remove(YOUNG);
        var gone = pools.get("young", atLeast(removed.after().token()), soon());
        c.copy(removed);
        assertProblem(gone, Reason.NO_SUCH_POOL);
    }

    @Test
    void listOfAPoolThatOnlyOthersKnow_isNotRefusedAsIfThereWereNone() {
        assertProblem(list(OF_YOUNG, Freshness.ANY, soon()), Reason.NO_SUCH_POOL);
        Step entered = meta.enter(YOUNG);
        assertProblem(list(OF_YOUNG, Freshness.ANY, inHalfASecond()), Reason.STALE_READ);
        lab.owners.remove(0);
        assertProblem(list(OF_YOUNG, Freshness.ANY, inHalfASecond()), Reason.OWNER_UNREACHABLE);
        c.copy(entered);
        assertThat(join(list(OF_YOUNG, Freshness.ANY, soon())).allocations()).isEmpty();
    }

    @Test
    void copyThatIsTooOld_isBroughtLevelFirst_andSaysSo() {
        lab.stalenessMillis = TimeUnit.HOURS.toMillis(1);
        Step alice = one.allocate(V4, "alice");
        var list = list(ALL, HALF_AN_HOUR, soon());
        var all = pools.list("", IdPage.ALL, HALF_AN_HOUR, soon());
        c.copy(alice);
        assertThat(subscribers(join(list))).containsExactly("alice");
        assertThat(allocated(join(all))).containsExactly(1L, 0L);
        assertThat(ReadPosition.stalenessMillis(join(all).asOf())).isBetween(0L, HALF_AN_HOUR.maxStalenessMillis());
        lab.owners.remove(2);
        assertProblem(list(ALL, HALF_AN_HOUR, inHalfASecond()), Reason.STALE_READ);
        assertThat(subscribers(join(list(OF_V4, HALF_AN_HOUR, soon())))).containsExactly("alice");
    }

    @Test
    void ownersWord_isThatOfAllOwnersConcerned() {
        Step alice = one.allocate(V4, "alice");
        var list = list(ALL, OWNERS, soon());
        var pool = pools.get("v4", OWNERS, soon());
        c.copy(alice);
        assertThat(subscribers(join(list))).containsExactly("alice");
        assertThat(allocated(join(pool))).containsExactly(1L);
        lab.cannotProve.add("b");
        assertProblem(list(ALL, OWNERS, inHalfASecond()), Reason.OWNER_UNREACHABLE);
        assertProblem(pools.get("v6", OWNERS, inHalfASecond()), Reason.OWNER_UNREACHABLE);
        assertThat(join(pools.get("v6", Freshness.ANY, soon())).pools()).hasSize(1);
    }

    @Test
    void copyThatIsKnownToBeWrong_isReadOnlyByWhoDemandsNothing() {
        Step alice = one.allocate(V4, "alice");
        c.copy(alice);
        c.suspect.add(1);
        assertProblem(list(OF_V4, atLeast(alice.after().token()), soon()), Reason.STALE_READ);
        assertThat(join(list(OF_V4, Freshness.ANY, soon())).allocations()).hasSize(1);
    }

    @Test
    void listWithoutAnyDemand_goesThroughThePoolsOnce() {
        join(list(ALL, Freshness.ANY, soon()));
        assertThat(timesListed).hasValue(1);
        join(pools.list("", IdPage.ALL, Freshness.ANY, soon()));
        assertThat(timesListed).hasValue(2);
    }

    /** The node's directory, which counts how often all pools are asked for. */
    private PoolDirectory counted() {
        Class<?>[] type = {PoolDirectory.class};
        return (PoolDirectory) Proxy.newProxyInstance(getClass().getClassLoader(), type, (proxy, method, arguments) -> {
            if (method.getName().equals("all")) {
                timesListed.incrementAndGet();
            }
            return method.invoke(c.directory, arguments);
        });
    }

    private CompletableFuture<Listing> list(AllocationFilter filter, Freshness freshness, CallContext context) {
        return lists.list(filter, new AllocationQueryService.PageRequest(0, ""), freshness, context);
    }

    private static Freshness atLeast(Token token) {
        return new Freshness(token.encode(), 0, false);
    }

    private static List<String> subscribers(Listing listing) {
        return listing.allocations().stream()
                .map(holding -> holding.allocation().holder().subscriber())
                .toList();
    }

    private static List<Long> allocated(PoolListing seen) {
        return seen.pools().stream().map(pool -> pool.usage().allocated()).toList();
    }
}
