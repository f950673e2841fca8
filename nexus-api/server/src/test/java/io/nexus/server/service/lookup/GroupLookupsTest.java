package io.nexus.server.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.crdt.Step;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.TestLog;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactories;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.read.LookupResult;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group of two pools, each in a segment of its own. */
final class GroupLookupsTest extends LookupFixture {
    private static final PoolEntry SECOND = TestLog.pool("second", "100.65.0.0/24", 3, 2);
    private static final GroupEntry GROUP =
            new GroupEntry("g", "default", Family.IPV4, List.of("v4", "second"), 1, 1, 0);

    private final List<Command> written = Collections.synchronizedList(new ArrayList<>());
    private final CommandIds ids = new CommandIds();

    private final PoolResolver groups =
            new PoolResolver(c.directory, c.directory.catalogueDirectory(), this::write, ids, System::nanoTime);
    private final PoolGroupLookups lookups = new PoolGroupLookups(c.lookups);

    @BeforeEach
    void useResolver() {
        contexts = CallContextFactories.of(c.directory, groups, ids);
    }

    @BeforeEach
    void openSecond() {
        lab.owners.put(0, "a");
        c.copy(two.open(SECOND));
        c.copy(meta.enter(SECOND));
        c.copy(meta.enter(GROUP));
    }

    private CompletableFuture<CommandResult> write(int segment, long commandId, Command command, long deadlineNanos) {
        written.add(command);
        return CompletableFuture.failedFuture(
                Problem.of(Reason.NO_SUCH_ALLOCATION, "it is gone by now").exception());
    }

    private LookupResult find(String subscriber, ReadConsistency demand) {
        return join(lookups.bySubscriber(subscriber, "g", demand, soon()));
    }

    private int ownersAsked() {
        return a.asked + b.asked + c.asked;
    }

    @Test
    void whatIsAtHand_isAnswered_withoutAskingForTheOtherPools() {
        c.copy(two.allocate(V6, "alice"));
        c.copy(one.allocate(V4, "alice"));
        assertThat(find("alice", ReadConsistency.LOCAL).allocations())
                .extracting(Allocation::poolId)
                .containsExactly("v4");
        assertThat(ownersAsked()).isZero();
    }

    @Test
    void whatIsNotHere_isAskedOfTheOwners() {
        two.allocate(SECOND, "bob");
        c.copy(one.allocate(V4, "carol"));
        assertThat(find("bob", ReadConsistency.LOCAL).allocations())
                .extracting(Allocation::poolId)
                .containsExactly("second");
        assertThat(find("nobody", ReadConsistency.LOCAL).allocations()).isEmpty();
        int before = ownersAsked();
        assertThat(find("carol", new ReadConsistency(null, 0, true)).allocations())
                .hasSize(1);
        assertThat(ownersAsked()).isGreaterThan(before);
    }

    /* --------------- node c has an old list of the pools --------------- */

    /** Another group, which has the second pool since a moment ago. */
    private Step grown() {
        GroupEntry young = new GroupEntry("young", "default", Family.IPV4, List.of("v4"), 2, 1, 0);
        c.copy(meta.enter(young));
        return meta.enter(young.with(List.of("v4", "second")));
    }

    private CompletableFuture<LookupResult> inYoung(String subscriber, ReadConsistency demand, CallContext context) {
        return lookups.bySubscriber(subscriber, "young", demand, context);
    }

    private static List<String> poolsOf(CompletableFuture<LookupResult> answer) {
        return join(answer).allocations().stream().map(Allocation::poolId).toList();
    }

    @Test
    void poolThatCameToTheGroup_isAskedToo_beforeItIsSaidThatThereIsNothing() {
        Step grown = grown();
        two.allocate(SECOND, "jane");
        var jane = inYoung("jane", ReadConsistency.LOCAL, soon());
        var nobody = inYoung("nobody", ReadConsistency.LOCAL, soon());
        c.copy(grown);
        assertThat(poolsOf(jane)).containsExactly("second");
        assertThat(poolsOf(nobody)).isEmpty();
    }

    @Test
    void groupThatThisNodeHasNotHeardOf_isFound() {
        Step entered = meta.enter(new GroupEntry("young", "default", Family.IPV4, List.of("second"), 2, 2, 0));
        two.allocate(SECOND, "jane");
        var jane = inYoung("jane", ReadConsistency.LOCAL, soon());
        c.copy(entered);
        assertThat(poolsOf(jane)).containsExactly("second");
    }

    @Test
    void withoutTheCataloguesWord_nothingIsNotSaid_exceptOfAPool() {
        grown();
        two.allocate(SECOND, "jane");
        assertProblem(inYoung("jane", ReadConsistency.LOCAL, inHalfASecond()), Reason.STALE_READ);
        lab.owners.remove(0);
        assertProblem(inYoung("jane", ReadConsistency.LOCAL, inHalfASecond()), Reason.OWNER_UNREACHABLE);
        assertProblem(
                lookups.bySubscriber("jane", "unheard-of", ReadConsistency.LOCAL, inHalfASecond()),
                Reason.OWNER_UNREACHABLE);
        assertThat(poolsOf(lookups.bySubscriber("jane", "v4", ReadConsistency.LOCAL, soon())))
                .isEmpty();
    }

    @Test
    void idOfNothing_hasNothing() {
        c.copy(one.allocate(V4, "jane"));
        assertThat(poolsOf(lookups.bySubscriber("jane", "no-such", ReadConsistency.LOCAL, soon())))
                .isEmpty();
    }

    @Test
    void write_isNotPassedOver_whereItsPoolCameToTheGroup() {
        Step grown = grown();
        c.copy(one.allocate(V4, "jane"));
        one.release(V4, "jane");
        ReadConsistency written =
                new ReadConsistency(two.allocate(SECOND, "jane").after().token(), 0, false);
        assertProblem(inYoung("jane", written, inHalfASecond()), Reason.STALE_READ);
        var jane = inYoung("jane", written, soon());
        c.copy(grown);
        assertThat(poolsOf(jane)).contains("second");
    }

    @Test
    void everything_isReleasedAndRenewed_alsoInAPoolThatCameToTheGroup() {
        AllocationService allocations = new AllocationService(
                new PoolGroupReader(c.store, c.threads),
                this::write,
                c.lookups,
                new Meters(MetricNames.base()),
                poolId -> 0);
        Step grown = grown();
        c.copy(one.allocate(V4, "jane"));
        two.allocate(SECOND, "jane");
        two.allocate(SECOND, "john");
        var released = allocations.releaseAll("jane", "young", Idempotency.NONE, soon());
        var renewed = allocations.renewAll("john", "young", 60, Idempotency.NONE, soon());
        c.copy(grown);
        join(released);
        join(renewed);
        assertThat(written)
                .map(DedupCommand::unwrap)
                .extracting(command -> command instanceof Command.Release release
                        ? "release in " + release.instance()
                        : "renew in " + ((Command.Renew) command).instance())
                .containsExactlyInAnyOrder("release in 1", "release in 3", "renew in 3");
    }

    @Test
    void whatWasFound_isTheOwnersAnswer_alsoWithoutTheCataloguesWord() {
        one.allocate(V4, "jane");
        lab.owners.remove(0);
        assertThat(find("jane", new ReadConsistency(null, 0, true)).allocations())
                .hasSize(1);
    }
}
