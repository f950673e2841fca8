package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.TestSegment.allocate;
import static io.nexus.statemachine.allocator.TestSegment.exactly;
import static io.nexus.statemachine.allocator.TestSegment.lease;
import static io.nexus.statemachine.allocator.TestSegment.release;
import static io.nexus.statemachine.allocator.TestSegment.renew;
import static io.nexus.statemachine.allocator.TestSegment.spec;
import static io.nexus.statemachine.allocator.TestSegment.typed;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaseTest {
    private static final int PLAIN = 1;
    private static final int LEASED = 2;
    private static final long DAY = 86_400;

    private final TestSegment segment = new TestSegment();

    @BeforeEach
    void pools() {
        segment.with(PLAIN, "10.0.0.0/24", 32).with(LEASED, spec("10.1.0.0/24", 32, 3600));
    }

    /* --------------- type and time --------------- */

    @Test
    void type_notGiven_followsTheTime() {
        assertThat(segment.allocation(allocate(PLAIN, "a")).type()).isEqualTo(AllocType.PERMANENT);
        Allocation own = segment.allocation(lease(PLAIN, "b", 60));
        assertThat(own.type()).isEqualTo(AllocType.SESSION);
        assertThat(own.expiresAtMillis()).isEqualTo(segment.clock + 60_000);
        Allocation ofPool = segment.allocation(allocate(LEASED, "a"));
        assertThat(ofPool.type()).isEqualTo(AllocType.SESSION);
        assertThat(ofPool.expiresAtMillis()).isEqualTo(segment.clock + 3_600_000);
        assertThat(segment.allocation(lease(LEASED, "b", 60)).expiresAtMillis()).isEqualTo(segment.clock + 60_000);
    }

    @Test
    void type_given_isKept() {
        assertThat(segment.allocation(typed(LEASED, "a", AllocType.STICKY, 0)).type())
                .isEqualTo(AllocType.STICKY);
        assertThat(segment.allocation(typed(LEASED, "b", AllocType.PERMANENT, 0))
                        .expiresAtMillis())
                .isZero();
    }

    @Test
    void time_thatDoesNotFitTheType_isInvalid() {
        assertInvalidTtl(typed(PLAIN, "a", AllocType.SESSION, 0));
        assertInvalidTtl(typed(PLAIN, "a", AllocType.STICKY, 0));
        assertInvalidTtl(typed(PLAIN, "a", AllocType.PERMANENT, 60));
        assertInvalidTtl(typed(LEASED, "a", AllocType.PERMANENT, 60));
        assertInvalidTtl(lease(PLAIN, "a", -1));
        segment.accepted(lease(PLAIN, "b", 60));
        assertInvalidTtl(renew(PLAIN, "b", -5));
    }

    private void assertInvalidTtl(Command command) {
        assertThat(segment.rejected(command, Reason.INVALID_FIELD).field()).isEqualTo("ttl_seconds");
    }

    @Test
    void time_beyondAllBounds_saturates() {
        assertThat(segment.allocation(lease(PLAIN, "a", Long.MAX_VALUE)).expiresAtMillis())
                .isEqualTo(Long.MAX_VALUE);
        assertThat(segment.allocation(lease(PLAIN, "b", Long.MAX_VALUE / 1000)).expiresAtMillis())
                .isEqualTo(Long.MAX_VALUE);
        segment.pass(60);
        assertThat(segment.allocation(renew(PLAIN, "a", Long.MAX_VALUE)).expiresAtMillis())
                .isEqualTo(Long.MAX_VALUE);
        assertThat(segment.engine.due(Long.MAX_VALUE - 1, 10)).isEmpty();
        segment.restart();
        assertThat(segment.allocation(typed(PLAIN, "a", AllocType.PERMANENT, 0)).type())
                .isEqualTo(AllocType.PERMANENT);
    }

    /* --------------- renew, and allocate again --------------- */

    @Test
    void renew_extends_andNeverShortens() {
        Allocation first = segment.allocation(lease(PLAIN, "a", 60));
        segment.pass(10);
        Accepted longer = segment.accepted(renew(PLAIN, "a", 60));
        Allocation renewed = longer.allocations().get(0);
        assertThat(longer.changed()).isTrue();
        assertThat(renewed.expiresAtMillis()).isEqualTo(segment.clock + 60_000);
        assertThat(renewed.renewedAtMillis()).isEqualTo(segment.clock);
        assertThat(renewed.allocatedAtMillis()).isEqualTo(first.allocatedAtMillis());
        assertThat(renewed.commandId()).isEqualTo(first.commandId());
        assertThat(renewed.generation()).isEqualTo(first.generation());
        assertThat(renewed.seq()).isEqualTo(segment.seq);

        Accepted shorter = segment.accepted(renew(PLAIN, "a", 5));
        assertThat(shorter.changed()).isFalse();
        assertThat(shorter.allocations().get(0)).usingRecursiveComparison().isEqualTo(renewed);
        segment.pass(10);
        Allocation inUse = segment.allocation(renew(PLAIN, "a", 5));
        assertThat(inUse.expiresAtMillis()).isEqualTo(renewed.expiresAtMillis());
        assertThat(inUse.renewedAtMillis()).isEqualTo(segment.clock);
    }

    /** Who renews in time, without naming one, keeps its address. */
    @Test
    void renew_inAPoolThatHasNoTimeAnyMore_goesOnForAsLongAsBefore() {
        segment.accepted(allocate(LEASED, "a"));
        segment.accepted(new Command.Offer(LEASED, Identity.of("b"), TestSegment.NO_MAC, null, 60, Attachment.NONE));
        PoolEntry leased = Objects.requireNonNull(segment.engine.pool(LEASED)).entry();
        segment.accepted(new Command.OpenPool(leased.changed(spec("10.1.0.0/24", 32, 0))));
        assertThat(segment.allocation(renew(LEASED, "b", 0)).type())
                .as("an offer is confirmed")
                .isEqualTo(AllocType.PERMANENT);
        for (int i = 0; i < 3; i++) {
            segment.pass(1_800);
            Allocation renewed = segment.allocation(renew(LEASED, "a", 0));
            assertThat(renewed.type()).isEqualTo(AllocType.SESSION);
            assertThat(renewed.expiresAtMillis()).isEqualTo(segment.clock + 3_600_000);
        }
    }

    /** Who asks for an hour while a month is left has a month, and the next renewal gives a month again. */
    @Test
    void renew_forLessThanIsLeft_doesNotShortenTheNextOne() {
        Allocation month = segment.allocation(lease(PLAIN, "a", 30 * DAY));
        segment.pass(29 * DAY);
        assertThat(segment.allocation(renew(PLAIN, "a", 3_600)).expiresAtMillis())
                .isEqualTo(month.expiresAtMillis());
        segment.restart();
        segment.pass(3_600);
        assertThat(segment.allocation(renew(PLAIN, "a", 0)).expiresAtMillis())
                .isEqualTo(segment.clock + 30 * DAY * 1_000);
    }

    @Test
    void renew_ofPermanent_isUnchanged_andOfNothing_isRejected() {
        Allocation permanent = segment.allocation(allocate(PLAIN, "a"));
        Accepted renewed = segment.accepted(renew(PLAIN, "a", 60));
        assertThat(renewed.changed()).isFalse();
        assertThat(renewed.allocations().get(0)).usingRecursiveComparison().isEqualTo(permanent);
        segment.rejected(renew(PLAIN, "b", 60), Reason.NO_SUCH_ALLOCATION);
    }

    @Test
    void renew_pastTheDeadlineButNotYetEnded_holds() {
        segment.accepted(lease(PLAIN, "a", 60));
        segment.pass(300);
        assertThat(segment.allocation(renew(PLAIN, "a", 60)).expiresAtMillis()).isEqualTo(segment.clock + 60_000);
        assertThat(segment.expireDue()).isEmpty();
    }

    @Test
    void allocateAgain_extendsTheLease_andNeverShortens() {
        segment.accepted(lease(PLAIN, "a", 60));
        segment.pass(30);
        Accepted again = segment.accepted(lease(PLAIN, "a", 60));
        assertThat(again.changed()).isFalse();
        assertThat(again.allocations().get(0).expiresAtMillis()).isEqualTo(segment.clock + 60_000);
        assertThat(segment.allocation(lease(PLAIN, "a", 1)).expiresAtMillis()).isEqualTo(segment.clock + 60_000);
    }

    /** Provisioning repeats its plain request for whoever it finds: no lease may become permanent by that. */
    @Test
    void allocateAgain_withoutAWordAboutTime_leavesTheLeaseAsItIs() {
        Allocation lease = segment.allocation(lease(PLAIN, "a", 60));
        segment.pass(30);
        Allocation again = segment.allocation(allocate(PLAIN, "a"));
        assertThat(again.type()).isEqualTo(AllocType.SESSION);
        assertThat(again.expiresAtMillis()).isEqualTo(lease.expiresAtMillis());
        segment.pass(60);
        assertThat(segment.allocation(allocate(PLAIN, "a")).type()).isEqualTo(AllocType.PERMANENT);
    }

    /** A gateway renews at half of what was left at the last login: that must not become less with each of them. */
    @Test
    void loginWithoutAWordAboutTime_renewsForAsLongAsBefore() {
        segment.accepted(lease(PLAIN, "a", DAY));
        Attachment gateway = new Attachment("bng-1", "");
        for (int i = 0; i < 3; i++) {
            segment.pass(3_600);
            Allocation again = segment.allocation(
                    new Command.Allocate(PLAIN, Identity.of("a"), TestSegment.NO_MAC, null, null, 0, gateway));
            assertThat(again.renewedAtMillis()).isEqualTo(segment.clock);
            assertThat(again.expiresAtMillis()).isEqualTo(segment.clock + DAY * 1_000);
        }
    }

    @Test
    void allocateAgain_asPermanent_upgradesTheLease_forGood() {
        segment.accepted(lease(PLAIN, "a", 60));
        Allocation upgraded = segment.allocation(typed(PLAIN, "a", AllocType.PERMANENT, 0));
        assertThat(upgraded.type()).isEqualTo(AllocType.PERMANENT);
        assertThat(upgraded.expiresAtMillis()).isZero();
        segment.pass(3600);
        assertThat(segment.expireDue()).isEmpty();
        assertThat(segment.accepted(new Command.Expire(PLAIN, new long[] {upgraded.unit()}))
                        .changed())
                .isFalse();
        assertThat(segment.allocation(lease(PLAIN, "a", 60)).expiresAtMillis()).isZero();
    }

    @Test
    void allocateAgain_asSticky_isNotTakenBackBySession() {
        segment.accepted(lease(PLAIN, "a", 60));
        assertThat(segment.allocation(typed(PLAIN, "a", AllocType.STICKY, 10)).type())
                .isEqualTo(AllocType.STICKY);
        assertThat(segment.allocation(typed(PLAIN, "a", AllocType.SESSION, 90)).type())
                .isEqualTo(AllocType.STICKY);
    }

    /* --------------- the end --------------- */

    @Test
    void expire_afterTheDeadline_freesTheAddress() {
        Allocation lease = segment.allocation(lease(PLAIN, "a", 60));
        segment.pass(59);
        assertThat(segment.expireDue()).isEmpty();
        segment.pass(12); // and the rest of the bucket
        assertThat(segment.expireDue()).extracting(Allocation::unit).containsExactly(lease.unit());
        assertThat(segment.expireDue()).isEmpty();
        segment.rejected(renew(PLAIN, "a", 60), Reason.NO_SUCH_ALLOCATION);
        assertThat(segment.allocation(allocate(PLAIN, "b")).generation()).isEqualTo(3);
    }

    @Test
    void expire_checksEachUnitAgain() {
        Allocation renewed = segment.allocation(lease(PLAIN, "renewed", 60));
        Allocation over = segment.allocation(lease(PLAIN, "over", 60));
        Allocation released = segment.allocation(lease(PLAIN, "released", 60));
        segment.pass(60);
        segment.accepted(renew(PLAIN, "renewed", 60));
        segment.accepted(release(PLAIN, "released"));
        long[] units = {renewed.unit(), over.unit(), over.unit(), released.unit(), 0, 200, -1, 1L << 32};
        Accepted expired = segment.accepted(new Command.Expire(PLAIN, units));
        assertThat(expired.allocations()).extracting(Allocation::unit).containsExactly(over.unit());
        assertThat(segment.accepted(new Command.Expire(PLAIN, units)).changed()).isFalse();
    }

    @Test
    void expire_isDecidedByTheStatesClock_notByTheProposal() {
        Allocation lease = segment.allocation(lease(PLAIN, "a", 60));
        assertThat(segment.engine.due(segment.clock + 80_000, 10)).hasSize(1);
        Command.Expire early = new Command.Expire(PLAIN, new long[] {lease.unit()});
        segment.pass(59);
        assertThat(segment.accepted(early).changed()).isFalse();
        segment.pass(1);
        assertThat(segment.accepted(early).changed()).isTrue();
    }

    @Test
    void lease_releasedAndGivenAgainForGood_survivesTheOldDeadline() {
        Allocation lease = segment.allocation(lease(PLAIN, "a", 60));
        segment.accepted(release(PLAIN, "a"));
        segment.accepted(new Command.Allocate(
                PLAIN, lease.holder(), TestSegment.NO_MAC, lease.prefix(), AllocType.PERMANENT, 0, Attachment.NONE));
        segment.pass(600);
        assertThat(segment.expireDue()).isEmpty();
        assertThat(segment.accepted(new Command.Expire(PLAIN, new long[] {lease.unit()}))
                        .changed())
                .isFalse();
        assertThat(segment.allocation(renew(PLAIN, "a", 1)).expiresAtMillis()).isZero();
    }

    @Test
    void due_afterRestart_knowsTheLeases() {
        segment.accepted(lease(PLAIN, "a", 60));
        segment.accepted(allocate(LEASED, "b"));
        segment.accepted(allocate(PLAIN, "forever"));
        segment.restart();
        segment.pass(4000);
        List<Command> due = segment.engine.due(segment.clock, 10);
        assertThat(due).hasSize(2);
        due.forEach(command -> assertThat(segment.accepted(command).changed()).isTrue());
        assertThat(segment.engine.due(segment.clock + 60_000, 10)).isEmpty();
    }

    /** As a backup of a clock that is ahead left them, before their times were held back. */
    @Test
    void rowsFromLaterThanNow_areRenewedMovedAndReleased() {
        long now = segment.clock;
        segment.pass(3_600);
        Allocation lease = segment.allocation(lease(PLAIN, "a", 60));
        segment.accepted(allocate(PLAIN, "b"));
        segment.accepted(lease(PLAIN, "c", 60));
        segment.restartAt(now);
        Allocation renewed = segment.allocation(renew(PLAIN, "a", 7_200));
        assertThat(renewed.prefix()).isEqualTo(lease.prefix());
        assertThat(renewed.expiresAtMillis()).isGreaterThan(lease.expiresAtMillis());
        segment.accepted(new Command.Renew(PLAIN, Identity.of("b"), 0, 0, new Attachment("bng-2", "")));
        List.of("a", "b", "c").forEach(subscriber -> segment.accepted(release(PLAIN, subscriber)));
        segment.restart();
    }

    /* --------------- a lease that is over and not ended yet --------------- */

    @Test
    void lease_thatIsOver_makesRoom_whenThePoolIsFull() {
        segment.with(3, "10.3.0.0/30", 32);
        Allocation first = segment.allocation(lease(3, "a", 60)); // the only one
        segment.pass(30);
        segment.rejected(lease(3, "c", 60), Reason.POOL_EXHAUSTED);
        segment.pass(60);
        Allocation next = segment.allocation(lease(3, "c", 60));
        assertThat(next.prefix()).isEqualTo(first.prefix());
        assertThat(next.generation()).isGreaterThan(first.generation());
        segment.rejected(renew(3, "a", 60), Reason.NO_SUCH_ALLOCATION);
        assertThat(segment.expireDue()).isEmpty();
    }

    @Test
    void lease_thatIsOver_staysItsOwners_whileTheHoldWouldLast() {
        segment.with(3, "10.3.0.0/30", 32);
        Allocation kept = segment.allocation(typed(3, "a", AllocType.STICKY, 60));
        segment.pass(90);
        segment.rejected(lease(3, "c", 60), Reason.POOL_EXHAUSTED);
        segment.rejected(exactly(3, "c", kept.prefix()), Reason.ADDRESS_HELD);
        assertThat(segment.allocation(lease(3, "a", 60)).prefix()).isEqualTo(kept.prefix());
    }

    /** The end is told in whole seconds, rounded up. */
    @Test
    void addressOfALease_isNobodyElses_beforeTheEndThatItsHolderWasTold() {
        segment.clock += 300;
        Allocation first = segment.allocation(lease(PLAIN, "a", 60));
        segment.clock = first.expiresAtMillis() + 699;
        segment.rejected(exactly(PLAIN, "b", first.prefix()), Reason.ADDRESS_TAKEN);
        segment.clock++;
        segment.accepted(exactly(PLAIN, "b", first.prefix()));
    }

    @Test
    void addressOfALeaseThatIsOver_canBeAskedFor() {
        Allocation first = segment.allocation(lease(PLAIN, "a", 60));
        segment.rejected(exactly(PLAIN, "b", first.prefix()), Reason.ADDRESS_TAKEN);
        segment.pass(90);
        assertThat(segment.allocation(exactly(PLAIN, "b", first.prefix())).generation())
                .isGreaterThan(first.generation());
        assertThat(segment.allocation(allocate(PLAIN, "a")).prefix()).isNotEqualTo(first.prefix());
    }
}
