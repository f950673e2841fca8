package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.TestSegment.address;
import static io.nexus.statemachine.allocator.TestSegment.allocate;
import static io.nexus.statemachine.allocator.TestSegment.exactly;
import static io.nexus.statemachine.allocator.TestSegment.lease;
import static io.nexus.statemachine.allocator.TestSegment.release;
import static io.nexus.statemachine.allocator.TestSegment.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.BindingCommand.GroupView;
import io.nexus.statemachine.command.BindingCommand.KeepBinding;
import io.nexus.statemachine.command.BindingCommand.TakeBinding;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.RecoveryRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a rebuilt segment does not do before it knows what other copies held, and what becomes of its pools. */
class UnsettledSegmentTest extends AdoptionFixture {
    @Test
    void untilItIsSettled_nothingNewIsGiven_butWhatIsHeldStays() {
        Allocation held = segment.allocation(lease(1, "here", 600));
        segment.accepted(begin(true));
        assertThat(segment.allocation(lease(1, "here", 600)).prefix()).isEqualTo(held.prefix());
        segment.accepted(TestSegment.renew(1, "here", 900));
        segment.rejected(allocate(1, "newcomer"), Reason.SEGMENT_RECOVERING);
        segment.restart();
        segment.rejected(allocate(1, "newcomer"), Reason.SEGMENT_RECOVERING);
        segment.accepted(adopt(true));
        assertThat(row()).isEqualTo(new RecoveryRow(2, true, 0, 0, 0, 0));
        segment.allocation(allocate(1, "newcomer"));
    }

    @Test
    void untilItIsSettled_noBindingIsGivenInAGroup_either() {
        Identity walter = Identity.of("walter");
        GroupView group = new GroupView(5, 1, List.of(1));
        TakeBinding take = new TakeBinding(group, 1, false, walter, TestSegment.NO_MAC, null, null, 0, Attachment.NONE);
        KeepBinding keep = new KeepBinding(
                1, 1, true, 99, false, Identity.of("back"), TestSegment.NO_MAC, null, 0, Attachment.NONE);
        segment.accepted(begin(true));
        segment.rejected(take, Reason.SEGMENT_RECOVERING);
        segment.rejected(keep, Reason.SEGMENT_RECOVERING);
        segment.accepted(adopt(true));
        Allocation binding = segment.allocation(take);
        segment.restart();
        assertThat(segment.allocation(take).prefix()).isEqualTo(binding.prefix());
    }

    @Test
    void untilItIsSettled_whatEndedWithItsGateway_isNothingThatItsOwnerHas() {
        Attachment through = new Attachment("bng-1", "");
        TestSegment few =
                new TestSegment(1).with(1, TestSegment.with(spec("10.0.0.0/28", 32, 0), TestSegment.FORGETFUL));
        for (String subscriber : List.of("a", "b", "c")) {
            few.accepted(new Command.Allocate(1, Identity.of(subscriber), TestSegment.NO_MAC, null, null, 0, through));
        }
        few.accepted(new Command.ReleaseGateway(1, "bng-1", 0, Command.ReleaseGateway.UNDIVIDED));
        few.accepted(begin(true));
        for (String subscriber : List.of("a", "b", "c")) {
            few.rejected(allocate(1, subscriber), Reason.SEGMENT_RECOVERING);
        }
    }

    /** Another pool would have the addresses of those whom the copy did not know. */
    @Test
    void untilItIsSettled_noPoolIsDeleted() {
        Allocation lost = left.allocation(allocate(1, "walter"));
        segment.accepted(begin(true));
        segment.rejected(new Command.SealPool(1), Reason.SEGMENT_RECOVERING);
        segment.accepted(adopt(true, orphan(lost)));
        segment.rejected(new Command.SealPool(1), Reason.POOL_IN_USE);
    }

    /** What the copy does not know may be in the part that leaves: another pool must not have it yet. */
    @Test
    void untilItIsSettled_noPoolShrinks_andWhatSomebodyHasInTheRestStaysHis() {
        Allocation lost = left.allocation(exactly(1, "walter", address("10.0.0.5")));
        Allocation late = left.allocation(exactly(1, "anna", address("10.0.0.6")));
        PoolEntry pool = Objects.requireNonNull(segment.engine.pool(1)).entry();
        PoolEntry shrinking = pool.changed(pool.spec().shrinkingTo(TestSegment.prefix("10.0.0.8/29")));
        ShrinkPool end = new ShrinkPool(1, shrinking.revision());
        segment.accepted(new Command.OpenPool(shrinking));
        segment.accepted(begin(true));
        segment.rejected(end, Reason.SEGMENT_RECOVERING);
        assertThat(segment.accepted(adopt(true, orphan(lost))).allocations())
                .extracting(Allocation::prefix, Allocation::holder)
                .containsExactly(tuple(lost.prefix(), lost.holder()));
        segment.restart();
        segment.rejected(end, Reason.POOL_IN_USE);
        segment.accepted(release(1, "walter"));
        segment.accepted(end);
        Command tooLate = new Command.AdoptOrphans(0, List.of(orphan(late)), false);
        assertThat(segment.accepted(tooLate).allocations())
                .as("the rest may be another pool's by now")
                .isEmpty();
    }

    /** It was empty when it was deleted; the copy is from before. */
    @Test
    void poolThatTheCatalogueHasNotAnyMore_endsWithWhatSeemsToBeInIt() {
        segment.allocation(allocate(1, "ann"));
        segment.accepted(release(1, "ann"));
        Allocation known = segment.allocation(allocate(1, "walter"));
        segment.accepted(new Command.Reserve(1, address("10.0.0.9"), Claimant.subscriber("vip")));
        segment.accepted(begin(true));
        assertThat(segment.accepted(new Command.EndPool(1)).changed()).isTrue();
        Allocation lost = left.allocation(allocate(1, "anna"));
        assertThat(segment.accepted(adopt(true, orphan(lost))).allocations())
                .as("what others held in it")
                .isEmpty();
        assertThat(segment.accepted(new Command.EndPool(1)).changed()).isFalse();
        assertThat(segment.accepted(new Command.EndPool(7)).changed()).isFalse();
        segment.with(2, TestSegment.with(spec("10.0.0.0/28", 32, 0), TestSegment.FORGETFUL));
        segment.restart();
        assertThat(segment.allocation(exactly(2, "new", known.prefix())).prefix())
                .isEqualTo(known.prefix());
    }

    @Test
    void poolThatWasChangedSince_isSo_beforeAnythingNewIsGiven() {
        Allocation lost = left.allocation(exactly(1, "walter", address("10.0.0.5")));
        PoolEntry pool = Objects.requireNonNull(segment.engine.pool(1)).entry();
        PoolSpec spec = pool.spec();
        List<AddressRange> exclusions = List.of(AddressRange.parse("10.0.0.5").get());
        PoolEntry without = pool.changed(
                new PoolSpecBuilder(spec.id(), spec.space(), spec.cidr(), 32, null, exclusions, List.of(), 0, Map.of())
                        .terms(spec.terms())
                        .build());
        segment.accepted(begin(true));
        segment.accepted(new Command.OpenPool(without));
        assertThat(segment.accepted(adopt(true, orphan(lost))).allocations())
                .as("it may be a router's by now")
                .isEmpty();
        segment.rejected(exactly(1, "anna", address("10.0.0.5")), Reason.NOT_ALLOCATABLE);
    }

    @Test
    void poolThatEndsWithMoreInIt_thanOneStepCarries_takesSeveral() {
        segment.with(2, TestSegment.with(spec("10.1.0.0/18", 32, 0), TestSegment.FORGETFUL));
        Command[] each =
                IntStream.range(0, 4_100).mapToObj(i -> allocate(2, "s" + i)).toArray(Command[]::new);
        assertThat(segment.applyAll(each)).hasSize(4_100).allMatch(Outcome.Accepted.class::isInstance);
        segment.rejected(new Command.EndPool(2), Reason.OVERLOADED);
        assertThat(segment.accepted(new Command.EndPool(2)).changed()).isTrue();
        segment.restart();
        segment.rejected(allocate(2, "s1"), Reason.POOL_SEALED);
    }
}
