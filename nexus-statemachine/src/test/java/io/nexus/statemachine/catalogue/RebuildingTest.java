package io.nexus.statemachine.catalogue;

import static io.nexus.statemachine.catalogue.CatalogueFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Position;
import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.codec.IncarnationCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.PoolsPage;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RebuildingTest {
    private final CatalogueFixture catalogue = CatalogueFixture.founded();

    private static Incarnation incarnation(int segment, int number, long nonce, String... members) {
        Position parent = Position.start(segment, 1, 9);
        return new Incarnation(segment, number, nonce, parent, List.of(members), segment == 0);
    }

    private static Prefix prefix(String text) {
        return AddressText.parsePrefix(text).get();
    }

    private ClusterPlan plan() {
        return PlanCodec.decode(ByteBuffer.wrap(Objects.requireNonNull(catalogue.rows.get(CatalogueKeys.plan()))));
    }

    private Reason reason(Command command) {
        Outcome outcome = catalogue.apply(command);
        assertThat(outcome).isInstanceOf(Rejected.class);
        return ((Rejected) outcome).reason();
    }

    @Test
    void aSegment_goesOnWithOtherMembers_once() {
        Incarnation next = incarnation(1, 2, 5, "n3", "n1");
        assertThat(catalogue.apply(new Command.RecoverSegment(next))).isEqualTo(Accepted.CHANGED);
        assertThat(plan().version()).isEqualTo(2);
        assertThat(plan().votersBySegment())
                .containsExactly(List.of("n1", "n2", "n3"), List.of("n3", "n1"), List.of("n3", "n1"));
        byte[] row = Objects.requireNonNull(catalogue.rows.get(CatalogueKeys.incarnation(1)));
        assertThat(IncarnationCodec.decode(ByteBuffer.wrap(row))).isEqualTo(next);

        assertThat(catalogue.apply(new Command.RecoverSegment(next))).isEqualTo(Accepted.UNCHANGED);
        assertThat(plan().version()).isEqualTo(2);
        assertThat(reason(new Command.RecoverSegment(incarnation(1, 2, 6, "n1"))))
                .isEqualTo(Reason.INVALID_FIELD);
        assertThat(catalogue.apply(new Command.RecoverSegment(incarnation(1, 3, 7, "n1"))))
                .isEqualTo(Accepted.CHANGED);
    }

    @Test
    void whatCannotBe_isRefused() {
        assertThat(reason(new Command.RecoverSegment(incarnation(3, 2, 5, "n1"))))
                .isEqualTo(Reason.INVALID_FIELD);
        assertThat(reason(new Command.RecoverSegment(incarnation(0, 2, 5, "n1"))))
                .isEqualTo(Reason.INVALID_FIELD);
        assertThat(reason(new Command.RecoverSegment(incarnation(1, 2, 5, "n9"))))
                .isEqualTo(Reason.INVALID_FIELD);
    }

    /** A node that returns from the lost branch has its versions, and takes only higher ones. */
    @Test
    void aRebuiltCatalogue_hasVersionsThatTheLostBranchNeverReached() {
        catalogue.apply(new Command.BeginMove(1, 2, "n1", "n2"));
        catalogue.apply(new Command.BeginIncarnation(incarnation(0, 2, 5, "n2")));
        assertThat(plan().version()).isEqualTo(2L << 32);
        assertThat(changes().version()).isEqualTo(2L << 32);
        assertThat(changes().moves()).hasSize(1);
        catalogue.apply(new Command.MarkNode("n3", null, MembershipState.DRAINING));
        assertThat(changes().version()).isEqualTo((2L << 32) + 1);
        catalogue.apply(new Command.BeginIncarnation(incarnation(0, 3, 6, "n1")));
        assertThat(plan().version()).isEqualTo(3L << 32);
        assertThat(changes().version()).isEqualTo(3L << 32);
    }

    private ClusterChanges changes() {
        return ChangesCodec.decode(
                ByteBuffer.wrap(Objects.requireNonNull(catalogue.rows.get(CatalogueKeys.changes()))));
    }

    @Test
    void aRebuiltCatalogue_givesNoNumberTwice() {
        PoolEntry known = ((Accepted)
                        catalogue.apply(new Command.CreatePool(spec("p", "default", "10.0.0.0/24"), List.of())))
                .pool();
        assertThat(catalogue.apply(new Command.BeginIncarnation(incarnation(0, 2, 5, "n2"))))
                .isEqualTo(Accepted.CHANGED);
        assertThat(plan().votersBySegment().get(0)).containsExactly("n2");
        assertThat(catalogue.apply(new Command.BeginIncarnation(incarnation(0, 2, 5, "n2"))))
                .isEqualTo(Accepted.UNCHANGED);

        Command create = new Command.CreatePool(spec("q", "default", "10.1.0.0/24"), List.of());
        assertThat(reason(create)).isEqualTo(Reason.SEGMENT_RECOVERING);

        PoolEntry lost = new PoolEntry(spec("lost", "default", "10.2.0.0/24"), 7, 2);
        PoolEntry overlapping = new PoolEntry(spec("overlapping", "default", "10.0.0.0/25"), 8, 2);
        assertThat(catalogue.apply(
                        new Command.AdoptPools(List.of(lost, overlapping, Objects.requireNonNull(known)), 1_000)))
                .isEqualTo(Accepted.CHANGED);
        assertThat(catalogue.apply(new Command.FindPool("lost"))).isEqualTo(Accepted.of(false, lost));
        assertThat(reason(new Command.FindPool("overlapping"))).isEqualTo(Reason.NO_SUCH_POOL);
        assertThat(Objects.requireNonNull(((Accepted) catalogue.apply(create)).pool())
                        .instance())
                .isEqualTo(1_000);
        assertThat(catalogue.apply(new Command.AdoptPools(List.of(), 5_000))).isEqualTo(Accepted.UNCHANGED);
    }

    /** The copy is from before a pool was deleted and others got its name and its room. */
    @Test
    void aRebuiltCatalogue_hearsThatPoolsHaveTakenThePlacesOfDeletedOnes() {
        PoolEntry homes = pool(new Command.CreatePool(spec("homes", "default", "10.0.0.0/24"), List.of()));
        PoolEntry offices = pool(new Command.CreatePool(spec("offices", "default", "10.0.1.0/24"), List.of()));
        PoolEntry stays = pool(new Command.CreatePool(spec("stays", "default", "10.0.2.0/24"), List.of()));
        catalogue.apply(new Command.BeginIncarnation(incarnation(0, 2, 5, "n2")));

        PoolEntry again = new PoolEntry(spec("homes", "default", "10.0.0.0/23"), 7, 2);
        PoolEntry tooWide = new PoolEntry(spec("wide", "default", "10.0.2.0/23"), 8, 2);
        catalogue.apply(new Command.AdoptPools(List.of(stays, tooWide, again), 1_000));

        assertThat(pool(new Command.FindPool("homes"))).isEqualTo(again);
        assertThat(reason(new Command.FindPool("offices"))).isEqualTo(Reason.NO_SUCH_POOL);
        assertThat(catalogue.rows.get(CatalogueKeys.entry(homes.instance()))).isNull();
        assertThat(catalogue.rows.get(CatalogueKeys.entry(offices.instance()))).isNull();
        assertThat(pool(new Command.FindPool("stays")))
                .as("its segment knows it")
                .isEqualTo(stays);
        assertThat(reason(new Command.FindPool("wide"))).isEqualTo(Reason.NO_SUCH_POOL);
    }

    /** Where the deleted pool has the higher number, only the revision says that the copy is from before. */
    @Test
    void aRebuiltCatalogue_hearsThatPoolsHaveGrownIntoThePlacesOfDeletedOnes() {
        PoolEntry lower = pool(new Command.CreatePool(spec("lower", "default", "10.0.1.0/24"), List.of()));
        PoolEntry grows = pool(new Command.CreatePool(spec("grows", "default", "10.0.0.0/24"), List.of()));
        PoolEntry higher = pool(new Command.CreatePool(spec("higher", "default", "10.0.2.0/23"), List.of()));
        PoolEntry aside = pool(new Command.CreatePool(spec("aside", "default", "10.0.4.0/24"), List.of()));
        catalogue.apply(new Command.BeginIncarnation(incarnation(0, 2, 5, "n2")));

        PoolEntry grown = grows.changed(spec("grows", "default", "10.0.0.0/22").after(grows.spec()));
        catalogue.apply(new Command.AdoptPools(List.of(grown), 1_000));

        assertThat(pool(new Command.FindPool("grows"))).isEqualTo(grown);
        assertThat(catalogue.rows.get(CatalogueKeys.entry(lower.instance()))).isNull();
        assertThat(catalogue.rows.get(CatalogueKeys.entry(higher.instance()))).isNull();
        assertThat(pool(new Command.FindPool("aside")))
                .as("nobody has its room")
                .isEqualTo(aside);
    }

    private PoolEntry pool(Command command) {
        return Objects.requireNonNull(((Accepted) catalogue.apply(command)).pool());
    }

    /** The pools are told in any order, and each of them has what another one had before. */
    @Test
    void aRebuiltCatalogue_hearsThatPoolsHaveShrunk_andWhatIsInTheRest() {
        PoolEntry wide = pool(new Command.CreatePool(spec("wide", "default", "10.0.0.0/23"), List.of()));
        PoolEntry next = pool(new Command.CreatePool(spec("next", "default", "10.0.2.0/24"), List.of()));
        catalogue.apply(new Command.BeginIncarnation(incarnation(0, 2, 5, "n2")));

        PoolEntry shrinking = wide.changed(wide.spec().shrinkingTo(prefix("10.0.0.0/24")));
        PoolEntry moved = new PoolEntry(spec("moved", "default", "10.0.1.0/24"), 7, 2);
        PoolEntry grown = next.changed(spec("next", "default", "10.0.2.0/23").after(next.spec()));
        catalogue.apply(new Command.AdoptPools(List.of(moved, grown, shrinking.shrunk()), 1_000));

        assertThat(pool(new Command.FindPool("moved"))).isEqualTo(moved);
        assertThat(pool(new Command.FindPool("next"))).isEqualTo(grown);
        assertThat(pool(new Command.FindPool("wide")))
                .as("as if the catalogue had heard of it from the segment, which waits for that revision")
                .isEqualTo(shrinking.changed(shrinking.spec().shrunk()));
    }

    /** The catalogue knows that the pool shrinks, and not that its segment has done it. */
    @Test
    void aRebuiltCatalogue_hearsThatASegmentHasShrunkAPool() {
        PoolEntry wide = pool(new Command.CreatePool(spec("wide", "default", "10.0.0.0/23"), List.of()));
        PoolEntry shrinking =
                pool(new Command.UpdatePool(wide.instance(), 0, wide.spec().shrinkingTo(prefix("10.0.0.0/24"))));
        catalogue.apply(new Command.BeginIncarnation(incarnation(0, 2, 5, "n2")));
        PoolEntry other = new PoolEntry(spec("other", "default", "10.0.1.0/24"), 7, 2);
        catalogue.apply(new Command.AdoptPools(List.of(other, shrinking.shrunk()), 1_000));
        assertThat(pool(new Command.FindPool("other"))).isEqualTo(other);
        assertThat(pool(new Command.FindPool("wide")).revision()).isEqualTo(2);
    }

    /** Which pool is in whose place can only be said of all together: a page alone would take a living one for deleted. */
    @Test
    void aRebuiltCatalogue_hearsOfManyPoolsInPages_whichCountTogether() {
        PoolEntry wide = pool(new Command.CreatePool(spec("wide", "default", "10.0.0.0/23"), List.of()));
        PoolEntry gone = pool(new Command.CreatePool(spec("gone", "default", "10.0.2.0/24"), List.of()));
        catalogue.apply(new Command.BeginIncarnation(incarnation(0, 2, 5, "n2")));
        PoolEntry moved = new PoolEntry(spec("moved", "default", "10.0.1.0/24"), 7, 2);
        PoolEntry instead = new PoolEntry(spec("instead", "default", "10.0.2.0/24"), 8, 2);
        PoolEntry shrunk =
                wide.changed(wide.spec().shrinkingTo(prefix("10.0.0.0/24"))).shrunk();

        assertThat(catalogue.apply(page(1, 1, 2, gone))).isEqualTo(Accepted.CHANGED);
        assertThat(catalogue.apply(page(2, 1, 2, moved, instead)))
                .as("another recovery: what the first one knew may be over")
                .isEqualTo(Accepted.CHANGED);
        assertThat(reason(page(1, 2, 2, shrunk))).isEqualTo(Reason.SEGMENT_RECOVERING);
        assertThat(catalogue.apply(page(2, 1, 2, moved, instead)))
                .as("repeated")
                .isEqualTo(Accepted.CHANGED);
        assertThat(reason(new Command.CreatePool(spec("q", "default", "10.1.0.0/24"), List.of())))
                .isEqualTo(Reason.SEGMENT_RECOVERING);
        assertThat(catalogue.apply(page(2, 2, 2, shrunk))).isEqualTo(Accepted.CHANGED);

        assertThat(pool(new Command.FindPool("moved"))).isEqualTo(moved);
        assertThat(pool(new Command.FindPool("instead"))).isEqualTo(instead);
        assertThat(pool(new Command.FindPool("wide")).spec().cidr()).isEqualTo(prefix("10.0.0.0/24"));
        assertThat(reason(new Command.FindPool("gone"))).isEqualTo(Reason.NO_SUCH_POOL);
        assertThat(catalogue.rows.get(CatalogueKeys.poolsPage(1))).isNull();
        assertThat(catalogue.apply(page(2, 2, 2, shrunk))).isEqualTo(Accepted.UNCHANGED);
    }

    private static Command page(long recovery, int page, int pages, PoolEntry... pools) {
        return new PoolsPage(recovery, page, pages, new Command.AdoptPools(List.of(pools), 1_000));
    }
}
