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
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.RecoveryRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What other copies held when a segment was rebuilt. */
class AdoptionTest extends AdoptionFixture {
    @Test
    void anOwnerWhoMayComeBackToSomethingElse_hasOneOfTheTwoAfterwards() {
        PoolTerms holds = new PoolTerms(
                AllocPolicy.LOWEST, HoldPolicy.STRICT, 3_600, 0, 0, 60, 0, 86_400, false, Thresholds.NONE);
        for (TestSegment each : List.of(segment, left)) {
            each.with(2, TestSegment.with(spec("10.1.0.0/28", 32, 0), holds));
        }
        Allocation old = left.allocation(allocate(2, "walter"));
        segment.accepted(TestSegment.exactly(2, "early", old.prefix()));
        Prefix other = segment.allocation(allocate(2, "walter")).prefix();
        segment.accepted(release(2, "walter"));
        segment.accepted(release(2, "early"));
        segment.pass(4_000);
        segment.accepted(TestSegment.exactly(2, "walter", other));
        segment.accepted(release(2, "walter"));
        segment.pass(10);
        segment.accepted(begin(true));
        byte[] row = Objects.requireNonNull(left.rows.get(RowKeys.allocation(2, old.unit())));
        segment.accepted(adopt(true, new Orphan(2, old.unit(), row)));
        segment.restart();
        assertThat(segment.allocation(allocate(2, "walter")).prefix()).isEqualTo(old.prefix());
        assertThat(segment.allocation(TestSegment.exactly(2, "next", other)).prefix())
                .isEqualTo(other);
    }

    @Test
    void anAddressThatIsReservedForSomebodyElse_rests() {
        Allocation old = left.allocation(allocate(1, "walter"));
        Claimant other = Claimant.subscriber("other");
        segment.accepted(new Command.Reserve(1, old.prefix(), other));
        segment.accepted(begin(true));
        assertThat(segment.accepted(adopt(true, orphan(old))).allocations()).isEmpty();
        segment.restart();
        assertThat(segment.allocation(allocate(1, "walter")).prefix()).isNotEqualTo(old.prefix());
        segment.rejected(exactly(1, "other", old.prefix()), Reason.ADDRESS_DECLINED);
        assertThat(row().quarantined()).isEqualTo(1);
    }

    @Test
    void anAddressThatOthersHadSince_isItsOwnersFromThenOn_andTheAuditFindsNothing() {
        Allocation old = left.allocation(allocate(1, "walter"));
        segment.pass(100);
        segment.accepted(TestSegment.exactly(1, "thief", old.prefix()));
        segment.pass(50);
        segment.accepted(release(1, "thief"));
        long freed = segment.clock;
        segment.pass(50);
        segment.accepted(begin(true));
        Allocation again =
                segment.accepted(adopt(true, orphan(old))).allocations().get(0);
        assertThat(again.prefix()).isEqualTo(old.prefix());
        assertThat(again.allocatedAtMillis()).isEqualTo(freed);
        segment.pass(50);
        segment.accepted(release(1, "walter"));
        segment.allocation(TestSegment.exactly(1, "next", old.prefix()));
        segment.audit();
    }

    /** Several members come back one after the other, each with the same row on its disk. */
    @Test
    void whatItsOwnerGaveBackSince_isHistory_whenAnotherNodeComesBackWithIt() {
        Allocation lost = left.allocation(allocate(1, "walter"));
        Command late = new Command.AdoptOrphans(0, List.of(orphan(lost)), false);
        segment.pass(100);
        assertThat(segment.accepted(late).allocations()).hasSize(1);
        segment.pass(100);
        segment.accepted(release(1, "walter"));
        segment.accepted(exactly(1, "next", lost.prefix()));
        segment.pass(100);
        segment.accepted(release(1, "next"));
        segment.restart();
        assertThat(segment.accepted(late).allocations()).isEmpty();
        segment.rejected(release(1, "walter"), Reason.NO_SUCH_ALLOCATION);
        assertThat(segment.history()).containsExactly("walter 0 200 RELEASED", "next 200 300 RELEASED");
        segment.audit();
    }

    /** Walter was told of more time by those who are lost. */
    private Allocation renewedThere() {
        segment.allocation(lease(1, "walter", 600));
        left.allocation(lease(1, "walter", 600));
        left.pass(300);
        return left.allocation(TestSegment.renew(1, "walter", 3_600));
    }

    @Test
    void aLeaseThatEndedHereAndWasRenewedThere_isItsOwnersAgain() {
        Allocation renewed = renewedThere();
        segment.pass(700);
        assertThat(segment.expireDue()).hasSize(1);
        segment.pass(10);
        Command late = new Command.AdoptOrphans(0, List.of(orphan(renewed)), false);
        assertThat(segment.accepted(late).allocations())
                .extracting(Allocation::expiresAtMillis)
                .containsExactly(renewed.expiresAtMillis());
    }

    /** Or others are given it while he uses it. */
    @Test
    void aLeaseThatRunsHereAndWasRenewedThere_isAsLongAsItsOwnerWasTold() {
        Allocation renewed = renewedThere();
        segment.pass(400);
        Command late = new Command.AdoptOrphans(0, List.of(orphan(renewed)), false);
        assertThat(segment.accepted(late).allocations())
                .extracting(Allocation::expiresAtMillis)
                .containsExactly(renewed.expiresAtMillis());
        segment.restart();
        segment.pass(600);
        assertThat(segment.expireDue()).isEmpty();
        segment.audit();
    }

    @Test
    void aLeaseThatIsOver_isHistory_untilItsEnd_orUntilSomebodyElseHadTheAddress() {
        Allocation disputed = left.allocation(lease(1, "walter", 600));
        Allocation quiet = left.allocation(lease(1, "anna", 600));
        segment.pass(100);
        segment.accepted(exactly(1, "thief", disputed.prefix()));
        segment.pass(700);
        segment.accepted(release(1, "thief"));
        segment.pass(50);
        segment.accepted(begin(true));
        Command adopt = adopt(false, orphan(disputed), orphan(quiet));
        assertThat(segment.accepted(adopt).allocations()).isEmpty();
        assertThat(segment.accepted(adopt).allocations()).isEmpty();
        segment.accepted(adopt(true));
        segment.restart();
        assertThat(segment.history())
                .containsExactlyInAnyOrder(
                        "walter 0 100 SUPERSEDED", "thief 100 800 RELEASED", "anna 0 600 SUPERSEDED");
        assertThat(row()).isEqualTo(new RecoveryRow(2, true, 0, 0, 0, 0));
        assertThat(segment.allocation(exactly(1, "next", quiet.prefix())).generation())
                .isGreaterThan(quiet.generation());
        segment.audit();
    }

    @Test
    void whatWasDecidedByAClockThatWasAhead_canBeRenewed() {
        left.pass(300);
        Allocation old = left.allocation(lease(1, "walter", 600));
        segment.accepted(begin(true));
        segment.accepted(adopt(true, orphan(old)));
        segment.pass(1);
        Allocation renewed = segment.allocation(TestSegment.renew(1, "walter", 3_600));
        assertThat(renewed.allocatedAtMillis()).isEqualTo(TestSegment.START);
        assertThat(renewed.renewedAtMillis()).isEqualTo(segment.clock);
    }

    @Test
    void anAddressWhoseHolderEndedWithItsGateway_isItsOwnersAgain() {
        Attachment through = new Attachment("bng-1", "");
        TestSegment few =
                new TestSegment(1).with(1, TestSegment.with(spec("10.0.0.0/28", 32, 0), TestSegment.FORGETFUL));
        List<Allocation> over = new ArrayList<>();
        for (String subscriber : List.of("a", "b", "c")) {
            over.add(few.allocation(
                    new Command.Allocate(1, Identity.of(subscriber), TestSegment.NO_MAC, null, null, 0, through)));
        }
        Allocation lost = left.allocation(exactly(1, "walter", over.get(2).prefix()));
        few.accepted(new Command.ReleaseGateway(1, "bng-1", 0, Command.ReleaseGateway.UNDIVIDED));
        few.accepted(begin(true));
        assertThat(few.accepted(adopt(true, orphan(lost))).allocations())
                .extracting(Allocation::holder)
                .containsExactly(lost.holder());
    }

    @Test
    void aFreeAddress_isItsOwnersAgain_withEverythingThatItWas() {
        left.allocation(allocate(1, "x"));
        left.accepted(release(1, "x"));
        Allocation lost = left.allocation(lease(1, "walter", 3_600));
        assertThat(lost.generation()).isGreaterThan(1);
        segment.accepted(begin(true));
        Allocation again =
                segment.accepted(adopt(true, orphan(lost))).allocations().get(0);
        assertThat(again.prefix()).isEqualTo(lost.prefix());
        assertThat(again.holder()).isEqualTo(lost.holder());
        assertThat(again.expiresAtMillis()).isEqualTo(lost.expiresAtMillis());
        assertThat(again.generation()).isEqualTo(lost.generation());
        assertThat(segment.allocation(lease(1, "walter", 3_600)).prefix()).isEqualTo(lost.prefix());
        assertThat(row()).isEqualTo(new RecoveryRow(2, true, 1, 0, 0, 0));
        segment.restart();
        segment.rejected(exactly(1, "other", lost.prefix()), Reason.ADDRESS_TAKEN);
        segment.pass(3_601);
        assertThat(segment.expireDue()).hasSize(1);
    }

    @Test
    void anAddressThatSomebodyElseHas_staysHis() {
        Allocation lost = left.allocation(exactly(1, "walter", address("10.0.0.5")));
        Allocation here = segment.allocation(exactly(1, "anna", address("10.0.0.5")));
        segment.accepted(begin(true));
        assertThat(segment.accepted(adopt(true, orphan(lost))).allocations())
                .extracting(Allocation::prefix, Allocation::holder)
                .containsExactly(tuple(here.prefix(), here.holder()));
        assertThat(row()).isEqualTo(new RecoveryRow(2, true, 0, 0, 1, 0));
    }

    @Test
    void anAddressWhoseOwnerHasAnother_restsAsLongAsHeMayUseIt() {
        Allocation lost = left.allocation(new Command.Allocate(
                1, Identity.of("walter"), TestSegment.NO_MAC, address("10.0.0.5"), null, 600, Attachment.NONE));
        Allocation instead = segment.allocation(exactly(1, "walter", address("10.0.0.9")));
        segment.accepted(begin(true));
        assertThat(segment.accepted(adopt(true, orphan(lost))).allocations())
                .extracting(Allocation::prefix, Allocation::holder)
                .containsExactly(tuple(instead.prefix(), instead.holder()));
        assertThat(row()).isEqualTo(new RecoveryRow(2, true, 0, 1, 0, 0));
        segment.pass(10);
        assertThat(segment.accepted(new Command.AdoptOrphans(0, List.of(orphan(lost)), false))
                        .allocations())
                .as("found again on another node")
                .extracting(Allocation::prefix)
                .containsExactly(instead.prefix());
        segment.rejected(exactly(1, "anna", address("10.0.0.5")), Reason.ADDRESS_DECLINED);
        segment.pass(601);
        segment.expireDue();
        segment.allocation(exactly(1, "anna", address("10.0.0.5")));
    }

    @Test
    void again_changesNothing_andWhatNoPoolHasRoomForIsPassedOver() {
        Allocation lost = left.allocation(allocate(1, "walter"));
        segment.accepted(begin(true));
        segment.accepted(adopt(false, orphan(lost)));
        assertThat(segment.accepted(adopt(true, orphan(lost))).allocations()).hasSize(1);
        assertThat(segment.accepted(adopt(true, orphan(lost))).changed()).isFalse();
        segment.accepted(begin(true));
        assertThat(row()).isEqualTo(new RecoveryRow(2, true, 1, 0, 0, 0));
        Command restored = new Command.AdoptOrphans(
                0,
                List.of(
                        new Orphan(9, 5, orphan(lost).row()),
                        new Orphan(1, 0, orphan(lost).row()),
                        new Orphan(1, 6, new byte[] {1, 2, 3}),
                        new Orphan(1, 99, orphan(lost).row())),
                false);
        assertThat(segment.accepted(restored).allocations()).isEmpty();
    }
}
