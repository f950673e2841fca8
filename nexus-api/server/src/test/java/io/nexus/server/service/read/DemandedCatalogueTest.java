package io.nexus.server.service.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Step;
import io.nexus.crdt.Token;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.Requests.Freshness;
import io.nexus.server.service.TestLog;
import io.nexus.server.service.access.CallContextFactories;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.lookup.LookupFixture;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.pool.PoolGroupService;
import io.nexus.server.service.pool.PoolGroupService.GroupListing;
import io.nexus.statemachine.command.CatalogueCommand.FindIsp;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Groups and ISPs as fresh as callers demand, read at node c, whose copies are behind. */
final class DemandedCatalogueTest extends LookupFixture {
    private static final GroupEntry HOMES = new GroupEntry("homes", "default", Family.IPV4, List.of("v4"), 1, 1, 0);
    private static final IspEntry ACME = new IspEntry(
            new IspSpec("acme", "", "acme.example", List.of("homes"), List.of(), Map.of(), LoginPolicy.DEFAULT), 1);
    private static final Freshness OWNERS = new Freshness("", 0, true);
    private static final Freshness HALF_AN_HOUR = new Freshness("", TimeUnit.MINUTES.toMillis(30), false);

    private PoolGroupService groups;
    private IspService isps;

    @BeforeEach
    void readAtNodeC() {
        lab.owners.put(0, "a");
        ReplicaFreshness ages = new ReplicaFreshness(c.store, c, c, c.lookups, Map.of());
        CommandIds ids = new CommandIds();
        CommandRouter owner = (segment, commandId, command, deadline) -> CompletableFuture.completedFuture(
                new CommandResult(ownersWord(((FindIsp) command).id()), new Token(0, 1, 1)));

        CatalogueDirectory directory = c.directory.catalogueDirectory();
        contexts = CallContextFactories.of(
                c.directory, new PoolResolver(c.directory, directory, owner, ids, System::nanoTime), ids);
        groups = new PoolGroupService(directory, ages, owner);
        isps = new IspService(directory, ages, owner);
    }

    private Outcome ownersWord(String id) {
        IspEntry isp = a.directory.catalogueDirectory().isp(id);
        return isp == null
                ? new Outcome.Rejected(Reason.NO_SUCH_RECORD, "id", "there is none")
                : new Outcome.IspAccepted(false, isp);
    }

    @Test
    void write_isWaitedFor() {
        List<Step> steps = List.of(meta.enter(HOMES), meta.enter(ACME));
        Freshness written = atLeast(steps.get(1));
        var group = groups.get("homes", written, soon());
        var all = groups.list(IdPage.ALL, written, soon());
        var isp = isps.get("acme", written, soon());
        var listed = isps.list(IdPage.ALL, written, soon());
        assertThat(List.of(group, all, isp, listed)).noneMatch(CompletableFuture::isDone);
        steps.forEach(c::copy);
        assertThat(pools(join(group))).containsExactly(List.of("v4"));
        assertThat(pools(join(all))).containsExactly(List.of("v4"));
        assertThat(join(isp).entry()).isEqualTo(ACME);
        assertThat(join(listed).entries()).containsExactly(ACME);
    }

    @Test
    void changeOrDeletion_isSeenWithTheTokenOfThat() {
        List.of(meta.enter(HOMES), meta.enter(ACME)).forEach(c::copy);
        GroupEntry changed = HOMES.with(List.of("v4", "next"));
        Step change = meta.enter(changed);
        var group = groups.get("homes", atLeast(change), soon());
        c.copy(change);
        assertThat(pools(join(group))).containsExactly(changed.pools());
        List<Step> gone = List.of(meta.remove(ACME), meta.remove(changed));
        var noGroup = groups.get("homes", atLeast(gone.get(1)), soon());
        var noIsp = isps.get("acme", atLeast(gone.get(1)), soon());
        gone.forEach(c::copy);
        assertProblem(noGroup, Reason.NO_SUCH_POOL);
        assertProblem(noIsp, Reason.NO_SUCH_RECORD);
    }

    @Test
    void writeThatDoesNotComeHere_isNotPassedOver() {
        Freshness written = atLeast(meta.enter(ACME));
        assertProblem(isps.get("acme", written, inHalfASecond()), Reason.STALE_READ)
                .hasMessageContaining("behind its leader");
        assertProblem(groups.list(IdPage.ALL, written, inHalfASecond()), Reason.STALE_READ);
        assertThat(join(isps.list(IdPage.ALL, Freshness.ANY, soon())).entries()).isEmpty();
        assertThat(join(isps.get("acme", Freshness.ANY, soon())).entry()).isEqualTo(ACME);
    }

    @Test
    void useOfAGroup_isAsFreshAsItsPoolsAre() {
        c.copy(meta.enter(HOMES));
        Step alice = one.allocate(V4, "alice");
        var group = groups.get("homes", atLeast(alice), soon());
        var all = groups.list(IdPage.ALL, atLeast(alice), soon());
        assertThat(List.of(group, all)).noneMatch(CompletableFuture::isDone);
        c.copy(alice);
        assertThat(allocated(join(group))).isEqualTo(1);
        assertThat(allocated(join(all))).isEqualTo(1);
        assertThat(ReadPosition.position(join(group).asOf())).contains("1.1." + alice.seq());
        Step lost = one.allocate(V4, "bob");
        rebuild(a, alice.seq());
        assertProblem(groups.get("homes", atLeast(lost), soon()), Reason.WRITE_LOST);
    }

    @Test
    void poolThatThisNodeHasNotHeardOf_isNotLeftOutOfItsGroup_withTheTokenOfWhatWasGivenThere() {
        c.copy(meta.enter(HOMES));
        PoolEntry young = TestLog.pool("young", "10.3.0.0/24", 3, 2);
        List<Step> unheard = List.of(meta.enter(young), meta.enter(HOMES.with(List.of("v4", "young"))));
        List<Step> given = List.of(two.open(young), two.allocate(young, "alice"));
        Freshness written = atLeast(given.get(1));
        assertProblem(groups.get("homes", written, inHalfASecond()), Reason.STALE_READ);
        unheard.forEach(c::copy);
        assertProblem(groups.get("homes", written, inHalfASecond()), Reason.STALE_READ);
        given.forEach(c::copy);
        assertThat(allocated(join(groups.get("homes", written, soon())))).isEqualTo(1);
    }

    @Test
    void writeElsewhere_isOfNoConsequenceForIsps_andOneThatWasNeverMadeIsRefused() {
        c.copy(meta.enter(ACME));
        Freshness elsewhere = atLeast(one.allocate(V4, "alice"));
        lab.owners.remove(0);
        assertThat(join(isps.get("acme", elsewhere, soon())).entry()).isEqualTo(ACME);
        assertThat(join(isps.list(IdPage.ALL, elsewhere, soon())).entries()).containsExactly(ACME);
        lab.owners.put(0, "a");
        for (Token none : List.of(new Token(0, 1, 999), new Token(65_000, 1, 1))) {
            Freshness never = new Freshness(none.encode(), 0, false);
            assertProblem(isps.get("acme", never, soon()), Reason.INVALID_FIELD);
            assertProblem(groups.list(IdPage.ALL, never, soon()), Reason.INVALID_FIELD);
        }
    }

    @Test
    void groupThatOnlyOthersKnow_isNotDenied() {
        assertProblem(groups.get("homes", HALF_AN_HOUR, soon()), Reason.NO_SUCH_POOL);
        Step entered = meta.enter(HOMES);
        assertProblem(groups.get("homes", HALF_AN_HOUR, inHalfASecond()), Reason.STALE_READ);
        c.copy(entered);
        assertThat(join(groups.get("homes", HALF_AN_HOUR, soon())).groups()).hasSize(1);
    }

    @Test
    void copyThatIsTooOld_isBroughtLevelFirst_andSaysSo() {
        List.of(meta.enter(HOMES), meta.enter(ACME)).forEach(c::copy);
        lab.stalenessMillis = TimeUnit.HOURS.toMillis(1);
        Step renamed = meta.enter(new IspEntry(ACME.spec().withPools(List.of()), 2));
        var isp = isps.get("acme", HALF_AN_HOUR, soon());
        var group = groups.get("homes", HALF_AN_HOUR, soon());
        c.copy(renamed);
        assertThat(join(isp).entry().revision()).isEqualTo(2);
        assertThat(join(isp).asOf().stalenessMillis()).isBetween(0L, HALF_AN_HOUR.maxStalenessMillis());
        assertThat(ReadPosition.stalenessMillis(join(group).asOf())).isBetween(0L, HALF_AN_HOUR.maxStalenessMillis());
        lab.owners.remove(1);
        assertProblem(groups.get("homes", HALF_AN_HOUR, inHalfASecond()), Reason.STALE_READ);
        assertThat(join(isps.list(IdPage.ALL, HALF_AN_HOUR, soon())).entries()).hasSize(1);
    }

    @Test
    void ownersWord_isThatOfAllOwnersConcerned() {
        List<Step> steps = List.of(meta.enter(HOMES), meta.enter(ACME));
        var group = groups.get("homes", OWNERS, soon());
        var isp = isps.get("acme", OWNERS, soon());
        steps.forEach(c::copy);
        assertThat(join(group).groups()).hasSize(1);
        assertThat(join(isp).entry()).isEqualTo(ACME);
        lab.cannotProve.add("a");
        assertProblem(groups.list(IdPage.ALL, OWNERS, inHalfASecond()), Reason.OWNER_UNREACHABLE);
        assertProblem(isps.get("acme", OWNERS, inHalfASecond()), Reason.OWNER_UNREACHABLE);
        assertThat(join(isps.get("acme", Freshness.ANY, soon())).entry()).isEqualTo(ACME);
        assertThat(join(groups.get("homes", Freshness.ANY, soon())).groups()).hasSize(1);
    }

    private static Freshness atLeast(Step written) {
        return new Freshness(written.after().token().encode(), 0, false);
    }

    private static List<List<String>> pools(GroupListing seen) {
        return seen.groups().stream().map(group -> group.entry().pools()).toList();
    }

    private static long allocated(GroupListing seen) {
        return seen.groups().get(0).allocated();
    }
}
