package io.nexus.statemachine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Position;
import io.nexus.statemachine.command.CatalogueCommand.CreateGroup;
import io.nexus.statemachine.command.CatalogueCommand.FindGroup;
import io.nexus.statemachine.command.CatalogueCommand.FindIsp;
import io.nexus.statemachine.command.CatalogueCommand.PutIsp;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.GroupAccepted;
import io.nexus.statemachine.command.Outcome.IspAccepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The copy that the catalogue is rebuilt from has groups and ISPs from before pools were deleted. */
final class RebuiltBooksTest {
    private final CatalogueFixture catalogue = CatalogueFixture.founded();
    private PoolEntry stays;

    @BeforeEach
    void pools() {
        create("gone", "10.0.0.0/24");
        stays = create("stays", "10.0.1.0/24");
    }

    private PoolEntry create(String id, String cidr) {
        Command command = new Command.CreatePool(CatalogueFixture.spec(id, "default", cidr), List.of());
        return Objects.requireNonNull(((Accepted) catalogue.apply(command)).pool());
    }

    private GroupEntry group(String id, String... pools) {
        return ((GroupAccepted) catalogue.apply(new CreateGroup(id, List.of(pools)))).group();
    }

    private void isp(String id, String... pools) {
        IspSpec spec = new IspSpec(id, "", "", List.of(pools), List.of(), Map.of(), LoginPolicy.DEFAULT);
        assertThat(catalogue.apply(new PutIsp(spec, 0))).isInstanceOf(IspAccepted.class);
    }

    private void rebuild(PoolEntry... known) {
        Incarnation next = new Incarnation(0, 2, 5, Position.start(0, 1, 9), List.of("n2"), true);
        catalogue.apply(new Command.BeginIncarnation(next));
        assertRejected(catalogue.apply(new CreateGroup("early", List.of("stays"))), Reason.SEGMENT_RECOVERING);
        catalogue.apply(new Command.AdoptPools(List.of(known), 1_000));
    }

    private static PoolEntry known(String id, String space, String cidr) {
        return new PoolEntry(CatalogueFixture.spec(id, space, cidr), 7, 2);
    }

    private static void assertRejected(Outcome outcome, Reason reason) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(reason));
    }

    private List<String> poolsOfIsp(String id) {
        return ((IspAccepted) catalogue.apply(new FindIsp(id))).isp().spec().pools();
    }

    @Test
    void aDeletedPool_whoseRoomAnotherHas_isGone_alsoWhereTheCopyNamesIt() {
        GroupEntry group = group("both", "gone", "stays");
        group("alone", "gone");
        isp("acme", "alone", "gone", "both");
        PoolEntry instead = known("instead", "default", "10.0.0.0/25");

        rebuild(stays, instead);

        assertRejected(catalogue.apply(new Command.FindPool("gone")), Reason.NO_SUCH_POOL);
        assertThat(catalogue.apply(new Command.FindPool("instead"))).isEqualTo(Accepted.of(false, instead));
        GroupEntry left = ((GroupAccepted) catalogue.apply(new FindGroup("both"))).group();
        assertThat(left.pools()).containsExactly("stays");
        assertThat(left.home()).isEqualTo(group.home());
        assertRejected(catalogue.apply(new FindGroup("alone")), Reason.NO_SUCH_POOL);
        assertThat(poolsOfIsp("acme")).containsExactly("both");
    }

    @Test
    void aGroup_whoseNameOrPoolIsSomethingElseByNow_isGone() {
        group("name", "stays");
        group("moved", "gone");
        isp("acme", "name", "moved", "gone");

        rebuild(stays, known("name", "default", "10.0.2.0/24"));
        assertRejected(catalogue.apply(new FindGroup("name")), Reason.NO_SUCH_POOL);
        assertThat(((GroupAccepted) catalogue.apply(new FindGroup("moved")))
                        .group()
                        .pools())
                .as("nobody has the pool's room: it may be there still")
                .containsExactly("gone");
        assertThat(poolsOfIsp("acme")).containsExactly("name", "moved", "gone");
    }

    @Test
    void aPoolThatCameAgainInAnotherSpace_isNotInItsOldGroup() {
        group("g", "gone", "stays");
        rebuild(stays, known("gone", "vrf", "10.0.0.0/24"));
        assertThat(((GroupAccepted) catalogue.apply(new FindGroup("g"))).group().pools())
                .containsExactly("stays");
    }

    /** A group's home remembers claims by its number, and does not serve who knows an older list than it has heard of. */
    @Test
    void numbersAndRevisionsOfGroups_goOnAboveWhatMayHaveBeenGiven() {
        GroupEntry before = group("before", "stays");
        rebuild(stays);
        assertThat(((GroupAccepted) catalogue.apply(new FindGroup("before")))
                        .group()
                        .revision())
                .isGreaterThan(before.revision() + 1_000);
        assertThat(group("after", "stays").instance()).isGreaterThan(before.instance() + 1_000);
    }
}
