package io.nexus.statemachine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.CatalogueCommand.BeginRemoval;
import io.nexus.statemachine.command.CatalogueCommand.CreateGroup;
import io.nexus.statemachine.command.CatalogueCommand.FindGroup;
import io.nexus.statemachine.command.CatalogueCommand.FindIsp;
import io.nexus.statemachine.command.CatalogueCommand.GiveUpRemoval;
import io.nexus.statemachine.command.CatalogueCommand.PutIsp;
import io.nexus.statemachine.command.CatalogueCommand.RemoveGroup;
import io.nexus.statemachine.command.CatalogueCommand.RemoveIsp;
import io.nexus.statemachine.command.CatalogueCommand.UpdateGroup;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.GroupAccepted;
import io.nexus.statemachine.command.Outcome.IspAccepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pool groups and ISP configurations in the catalogue; each batch is also applied after a reload. */
final class CatalogueBooksTest {
    private final CatalogueFixture catalogue = CatalogueFixture.founded();
    private int poolA;

    @BeforeEach
    void pools() {
        poolA = ((Accepted) create("a", "default", "10.0.0.0/24")).pool().instance();
        create("b", "default", "10.0.1.0/24");
        create("other-space", "vrf", "10.0.0.0/24");
        create("six", "default", "2001:db8::/48");
    }

    private Outcome create(String id, String space, String cidr) {
        return catalogue.apply(new Command.CreatePool(CatalogueFixture.spec(id, space, cidr), List.of()));
    }

    private GroupEntry group(String id, String... pools) {
        return ((GroupAccepted) catalogue.apply(new CreateGroup(id, List.of(pools)))).group();
    }

    private void assertRejected(Outcome outcome, Reason reason, String field) {
        assertThat(outcome).isInstanceOf(Rejected.class);
        assertThat(((Rejected) outcome).reason()).isEqualTo(reason);
        assertThat(((Rejected) outcome).field()).isEqualTo(field);
    }

    /* --------------- groups --------------- */

    @Test
    void group_isCreatedOnce_andItsHomeIsThatOfItsFirstPool() {
        GroupEntry group = group("g", "b", "a");
        assertThat(group.pools()).containsExactly("b", "a");
        assertThat(group.home())
                .isEqualTo(((Accepted) catalogue.apply(new Command.FindPool("b")))
                        .pool()
                        .segment());
        assertThat(catalogue.apply(new CreateGroup("g", List.of("b", "a")))).isEqualTo(new GroupAccepted(false, group));
        assertRejected(catalogue.apply(new CreateGroup("g", List.of("a", "b"))), Reason.POOL_EXISTS, "id");
        assertThat(catalogue.apply(new FindGroup("g"))).isEqualTo(new GroupAccepted(false, group));
    }

    @Test
    void ids_ofGroupsAndPools_areOfOneNameSpace() {
        group("g", "a");
        assertRejected(catalogue.apply(new CreateGroup("a", List.of("b"))), Reason.POOL_EXISTS, "id");
        assertRejected(create("g", "default", "10.9.0.0/24"), Reason.POOL_EXISTS, "id");
    }

    @Test
    void group_isOfPoolsOfOneKind_eachOnce() {
        assertRejected(catalogue.apply(new CreateGroup("g", List.of())), Reason.INVALID_FIELD, "pools");
        assertRejected(catalogue.apply(new CreateGroup("g", List.of("a", "a"))), Reason.INVALID_FIELD, "pools");
        assertRejected(catalogue.apply(new CreateGroup("g", List.of("a", "none"))), Reason.NO_SUCH_POOL, "pools");
        assertRejected(
                catalogue.apply(new CreateGroup("g", List.of("a", "other-space"))), Reason.INVALID_FIELD, "pools");
        assertRejected(catalogue.apply(new CreateGroup("g", List.of("a", "six"))), Reason.INVALID_FIELD, "pools");
        GroupEntry group = group("g", "a");
        assertRejected(catalogue.apply(new CreateGroup("h", List.of("g"))), Reason.INVALID_FIELD, "pools");
        assertRejected(
                catalogue.apply(new UpdateGroup(group.instance(), -1, List.of("six"))), Reason.INVALID_FIELD, "pools");
    }

    @Test
    void update_comparesTheRevision_andIsRepeatable() {
        GroupEntry group = group("g", "a");
        GroupEntry changed = ((GroupAccepted)
                        catalogue.apply(new UpdateGroup(group.instance(), group.revision(), List.of("b", "a"))))
                .group();
        assertThat(changed.revision()).isEqualTo(1);
        assertThat(changed.home()).isEqualTo(group.home());
        assertThat(catalogue.apply(new UpdateGroup(group.instance(), group.revision(), List.of("b", "a"))))
                .isEqualTo(new GroupAccepted(false, changed));
        assertRejected(
                catalogue.apply(new UpdateGroup(group.instance(), 0, List.of("b"))), Reason.VERSION_MISMATCH, null);
    }

    @Test
    void pool_thatIsInAGroup_isNotRemoved_untilTheGroupIs() {
        GroupEntry group = group("g", "a", "b");
        assertRejected(catalogue.apply(new Command.RemovePool(poolA)), Reason.POOL_IN_USE, null);
        assertThat(catalogue.apply(new RemoveGroup(group.instance()))).isEqualTo(new GroupAccepted(true, group));
        assertThat(catalogue.apply(new RemoveGroup(group.instance()))).isEqualTo(Accepted.UNCHANGED);
        assertThat(catalogue.apply(new Command.RemovePool(poolA))).isInstanceOf(Accepted.class);
        assertThat(group("g", "b").instance()).isGreaterThan(group.instance());
    }

    /* --------------- ISPs --------------- */

    private static IspSpec isp(String id, String realm, String... pools) {
        return new IspSpec(
                id, "", realm, List.of(pools), List.of(), Map.of("Session-Timeout", "600"), LoginPolicy.DEFAULT);
    }

    @Test
    void isp_hasARevisionThatOnlyGrows_andIsComparedBy() {
        IspAccepted first = (IspAccepted) catalogue.apply(new PutIsp(isp("acme", "acme.example", "a"), 0));
        assertThat(first.isp().revision()).isEqualTo(1);
        assertThat(catalogue.apply(new PutIsp(isp("acme", "acme.example", "a"), 0)))
                .isEqualTo(new IspAccepted(false, first.isp()));
        assertRejected(catalogue.apply(new PutIsp(isp("acme", "acme.example"), 0)), Reason.VERSION_MISMATCH, null);
        IspAccepted second = (IspAccepted) catalogue.apply(new PutIsp(isp("acme", "acme.example"), 1));
        assertThat(second.isp().revision()).isEqualTo(2);
        assertRejected(catalogue.apply(new RemoveIsp("acme", 1)), Reason.VERSION_MISMATCH, null);
        assertThat(catalogue.apply(new RemoveIsp("acme", 2))).isEqualTo(new IspAccepted(true, second.isp()));
        assertThat(catalogue.apply(new RemoveIsp("acme", 2))).isEqualTo(Accepted.UNCHANGED);
        assertRejected(catalogue.apply(new FindIsp("acme")), Reason.NO_SUCH_RECORD, "id");
        assertThat(((IspAccepted) catalogue.apply(new PutIsp(isp("acme", ""), 0)))
                        .isp()
                        .revision())
                .isEqualTo(3);
    }

    @Test
    void realm_isOfOneIsp_untilThatGivesItUp() {
        catalogue.apply(new PutIsp(isp("acme", "acme.example"), -1));
        assertRejected(catalogue.apply(new PutIsp(isp("other", "acme.example"), -1)), Reason.REALM_TAKEN, "realm");
        catalogue.apply(new PutIsp(isp("acme", ""), -1));
        assertThat(catalogue.apply(new PutIsp(isp("other", "acme.example"), -1)))
                .isInstanceOf(IspAccepted.class);
        assertThat(catalogue.apply(new PutIsp(isp("third", ""), -1))).isInstanceOf(IspAccepted.class);
    }

    @Test
    void pools_thatAnIspNames_existAndStay() {
        GroupEntry group = group("g", "b");
        assertRejected(catalogue.apply(new PutIsp(isp("acme", "", "none"), -1)), Reason.NO_SUCH_POOL, "pools");
        catalogue.apply(new PutIsp(isp("acme", "", "a", "g"), -1));
        assertRejected(catalogue.apply(new Command.RemovePool(poolA)), Reason.POOL_IN_USE, null);
        assertRejected(catalogue.apply(new RemoveGroup(group.instance())), Reason.POOL_IN_USE, null);
        catalogue.apply(new PutIsp(isp("acme", ""), -1));
        assertThat(catalogue.apply(new Command.RemovePool(poolA))).isInstanceOf(Accepted.class);
    }

    /* --------------- pools that are being deleted --------------- */

    @Test
    void pool_thatIsBeingDeleted_isNamedByNobody_untilAllWhoAreAtItGiveUp() {
        GroupEntry group = group("g", "b");
        catalogue.apply(new BeginRemoval(poolA, 7));
        catalogue.apply(new BeginRemoval(poolA, 8));
        assertRejected(catalogue.apply(new CreateGroup("h", List.of("a"))), Reason.POOL_SEALED, "pools");
        assertRejected(
                catalogue.apply(new UpdateGroup(group.instance(), -1, List.of("b", "a"))), Reason.POOL_SEALED, "pools");
        assertRejected(catalogue.apply(new PutIsp(isp("acme", "", "a"), -1)), Reason.POOL_SEALED, "pools");
        catalogue.apply(new GiveUpRemoval(poolA, 7, true));
        assertRejected(catalogue.apply(new PutIsp(isp("acme", "", "a"), -1)), Reason.POOL_SEALED, "pools");
        catalogue.apply(new GiveUpRemoval(poolA, 8, true));
        assertThat(catalogue.apply(new PutIsp(isp("acme", "", "a"), -1))).isInstanceOf(IspAccepted.class);
        assertRejected(catalogue.apply(new BeginRemoval(poolA, 9)), Reason.POOL_IN_USE, null);
    }

    @Test
    void deletion_whoseNodeStopped_bindsNobody_onceItIsKnownThatThePoolIsAlive() {
        catalogue.applyAt(1_000, List.of(new BeginRemoval(poolA, 7)));
        catalogue.applyAt(1_000 + PendingRemovals.ABANDONED_MILLIS, List.of(new GiveUpRemoval(poolA, 8, false)));
        assertRejected(catalogue.apply(new PutIsp(isp("acme", "", "a"), -1)), Reason.POOL_SEALED, "pools");
        catalogue.apply(new GiveUpRemoval(poolA, 9, true));
        assertThat(catalogue.apply(new PutIsp(isp("acme", "", "a"), -1))).isInstanceOf(IspAccepted.class);
    }

    @Test
    void deletion_thatWasGivenUpBeforeItsBeginningCame_bindsNobody() {
        catalogue.applyAt(1_000, List.of(new GiveUpRemoval(poolA, 7, false)));
        catalogue.applyAt(2_000, List.of(new BeginRemoval(poolA, 7)));
        assertThat(catalogue.apply(new PutIsp(isp("acme", "", "a"), -1))).isInstanceOf(IspAccepted.class);
    }

    @Test
    void deletions_thatWereGivenUp_areForgotten() {
        catalogue.applyAt(1_000, List.of(new GiveUpRemoval(poolA, 7, false), new GiveUpRemoval(poolA, 8, false)));
        int before = catalogue.rows.size();
        catalogue.applyAt(1_000 + PendingRemovals.ABANDONED_MILLIS, List.of(new GiveUpRemoval(poolA, 9, false)));
        assertThat(catalogue.rows.size()).isEqualTo(before - 1);
        catalogue.apply(new Command.RemovePool(poolA));
        assertThat(catalogue.apply(new GiveUpRemoval(poolA, 9, false))).isEqualTo(Accepted.UNCHANGED);
        assertThat(catalogue.rows.size()).isEqualTo(before - 3);
    }

    @Test
    void deletion_thatIsDone_leavesNothing() {
        int before = catalogue.rows.size();
        catalogue.apply(new BeginRemoval(poolA, 7));
        catalogue.apply(new Command.RemovePool(poolA));
        assertThat(catalogue.rows.size()).isEqualTo(before - 1);
        assertThat(catalogue.apply(new BeginRemoval(poolA, 8))).isEqualTo(Accepted.UNCHANGED);
    }
}
