package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.ClaimSegment.POOL;
import static io.nexus.statemachine.allocator.ClaimSegment.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.Suspicion.Cause;
import org.junit.jupiter.api.Test;

/** Unless a test names another caller, each release has the role {@code bng} and no gateway id. */
final class ReleasesWithoutIdTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestBng first = pool.bng("bng-1");
    private final TestBng second = pool.bng("bng-2");

    @Test
    void generationOfTheOnlyClaim_provesTheEnd() {
        Allocation ann = first.allocate("ann");

        release(ann, ann.generation());

        assertThat(pool.isLeased(ann)).isFalse();
        assertThat(pool.isSuspect(ann)).isFalse();
    }

    @Test
    void releaseWithoutGeneration_leavesTheAddressSuspectForTwoLeaseTimes() {
        Allocation ann = first.allocate("ann");
        Allocation bob = first.allocate("bob");

        release(ann, 0);
        send(ann, 0); // a second release must not prolong the suspicion

        for (int seconds = 0; seconds < 2 * TTL; seconds += 30) {
            assertThat(cause(ann)).isEqualTo(Cause.UNPROVEN_RELEASE);
            first.renew(bob);
            pool.run(30);
        }
        first.renew(bob);
        pool.run(TTL / 2); // the leader judges the claim again only once in a lease time
        assertThat(pool.isSuspect(ann)).isFalse();
    }

    /** A billing system with the role {@code bng} releases in order to end the service. */
    @Test
    void probableEnd_preventsAReclaim() {
        Allocation ann = first.allocate("ann");

        release(ann, 0);

        assertThat(TestBng.refused(first.send(first.inUse(ann)))).isEqualTo(Reason.NO_SUCH_ALLOCATION);
    }

    @Test
    void keyWithAnotherScopeThanTheBngs_endsAsByAnOperator() {
        Allocation ann = first.ofTenant(5).allocate("ann");

        release(ann, ann.generation());

        assertThat(cause(ann)).isEqualTo(Cause.RELEASED);
    }

    @Test
    void leaseOfABngWithABoundKey_endsAsByAnOperator() {
        Allocation ann = TestBng.granted(pool.segment.apply(new ClaimCommand.Call(
                first.request(Identity.of("ann"), null, 0),
                ClaimCommand.Caller.of(0, false, FeatureLevel.HIGHEST).withBoundKey())));
        pool.segment.restart();

        release(ann, ann.generation());

        assertThat(cause(ann)).isEqualTo(Cause.RELEASED);
    }

    @Test
    void provisionedLease_endsAsByAnOperator() {
        pool.segment.accepted(new Command.Allocate(
                POOL, Identity.of("ann"), TestSegment.NO_MAC, null, AllocType.PERMANENT, 0, Attachment.NONE));
        Allocation ann = first.allocate("ann");

        release(ann, ann.generation());

        assertThat(cause(ann)).isEqualTo(Cause.RELEASED);
    }

    @Test
    void twoClaims_endAsByAnOperator() {
        Allocation ann = first.allocate("ann");
        second.allocate("ann");

        release(ann, 0);

        assertThat(cause(ann)).isEqualTo(Cause.RELEASED);
    }

    @Test
    void lateReleaseOfAnotherBngsOffer_isNoProof_afterItsClaimHasGone() {
        Allocation running = first.allocate("ann");
        Allocation offer = second.offer("ann");
        pool.run(60);
        first.renew(running);
        assertThat(pool.row(running).claims().all()).hasSize(1);
        pool.segment.restart();

        release(offer, offer.generation());

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @Test
    void lateReleaseAfterARedial_isNoProof() {
        Allocation ended = first.allocate("ann");
        Allocation running = first.allocate("ann");

        release(ended, ended.generation());

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    /** The earlier session may have run on a standby that renews and releases without its gateway id. */
    @Test
    void releaseLongAfterARedial_isNoProof() {
        first.allocate("ann");
        Allocation running = first.allocate("ann");
        for (int seconds = 0; seconds < 700; seconds += 30) {
            first.renew(running);
            pool.run(30);
        }

        release(running, running.generation());

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @Test
    void releaseOfTheSessionAfterAProbableEnd_isNoProof() {
        Allocation running = first.allocate("ann");
        release(first.allocate("ann"), running.generation());
        Allocation third = first.allocate("ann");

        release(third, third.generation());

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @Test
    void releaseOfAConfirmedOfferAfterAProbableEnd_isNoProof() {
        Allocation running = first.allocate("ann");
        release(first.allocate("ann"), running.generation());
        Allocation third = confirm(first, first.offer("ann"));

        release(third, third.generation());

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @Test
    void releaseWithIdOfAConfirmedOfferAfterAProbableEnd_isNoProof() {
        Allocation running = first.allocate("ann");
        release(first.allocate("ann"), running.generation());

        first.release(confirm(first, first.offer("ann")), 0, null);

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @Test
    void releaseAfterAReturnFromAnotherBng_isNoProof_ifTheEarlierSessionWasNeverReleased() {
        Allocation running = first.allocate("ann");
        second.release(second.allocate("ann"));
        assertThat(pool.isLeased(running)).isFalse();
        Allocation third = first.allocate("ann");

        release(third, third.generation());

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @Test
    void releaseAfterARenewalHasReplacedAProbableEnd_isNoProof() {
        Allocation running = first.allocate("ann");
        release(first.allocate("ann"), running.generation());
        TestBng unnamed = pool.bng("");
        Allocation third = confirm(unnamed, unnamed.offer("ann"));
        TestBng.granted(first.renew(third));

        release(third, third.generation());

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @Test
    void releaseOfAnOfferAfterAProbableEnd_isNoProof() {
        Allocation running = first.allocate("ann");
        release(first.allocate("ann"), running.generation());
        Allocation offer = first.offer("ann");

        release(offer, offer.generation());

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @Test
    void releaseAfterAProbableEndAndAVisitToAnotherBng_isNoProof() {
        Allocation running = first.allocate("ann");
        release(first.allocate("ann"), running.generation());
        second.release(second.allocate("ann"));
        Allocation third = first.allocate("ann");

        release(third, third.generation());

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @Test
    void releaseOfAConfirmedOffer_leavesTheAddressSuspect_ifAFullPoolHasJustTakenItFromAReleasedSession() {
        Allocation running = first.allocate("ann");
        makeLastResort(running);
        Allocation bob = confirm(second, second.offer("bob"));
        assertThat(bob.prefix()).isEqualTo(running.prefix());

        release(bob, bob.generation());

        assertThat(pool.isSuspect(running)).isTrue();
    }

    @Test
    void releaseOfALeaseThatAnEarlierSessionMayRenew_isNoProof() {
        Allocation earlier = first.allocate("ann");
        pool.run(TTL + 30);
        assertThat(pool.isLeased(earlier)).isFalse();
        Allocation running = first.allocate("ann");
        assertThat(running.generation()).isGreaterThan(earlier.generation());

        release(running, running.generation());

        assertThat(cause(running)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @Test
    void release_provesTheEnd_ifAFullPoolHasTakenTheAddressAfterTheDeadlineOfAReleasedSession() {
        Allocation running = first.allocate("ann");
        makeLastResort(running);
        Allocation bob = second.allocate("bob");
        assertThat(bob.prefix()).isEqualTo(running.prefix());

        release(bob, bob.generation());
        Allocation redial = second.allocate("bob");
        release(redial, redial.generation());

        assertThat(pool.isSuspect(running)).isFalse();
    }

    @Test
    void releaseAfterLostWrites_endsAsByAnOperator() {
        pool.loseWrites();
        Allocation ann = first.allocate("ann");

        release(ann, ann.generation());

        assertThat(cause(ann)).isEqualTo(Cause.RELEASED);
    }

    /** No renewal would show that the session still runs, so the BNG's later calls prove nothing. */
    @Test
    void releaseOfAPermanentLeaseOfAReleasedBng_endsAsByAnOperator() {
        Allocation ann = permanentLeaseOfAReleasedBng();
        first.allocate("bob");

        send(ann, 0);

        assertThat(pool.row(ann).claims().all()).extracting(Claim::end).containsExactly(Claim.End.RELEASED);
        assertThat(pool.fill()).doesNotContain(ann.prefix());
        pool.run(3 * TTL, first);
        assertThat(pool.isSuspect(ann)).isTrue();
    }

    @Test
    void endOfALaterLease_leavesTheAddressSuspect_ifAPermanentLeaseOfAReleasedBngHadItWithinTheHour() {
        Allocation ann = permanentLeaseOfAReleasedBng();
        pool.segment.apply(
                new ClaimCommand.Call(new Command.Release(POOL, ann.holder(), null, 0, ""), ClaimCommand.Caller.PLAIN));
        pool.run(5 * TTL);
        for (int unit = 1; unit < 4; unit++) {
            second.allocate("other-" + unit);
        }
        Allocation bob = second.allocate("bob");
        assertThat(bob.prefix()).isEqualTo(ann.prefix());

        second.release(bob);

        assertThat(pool.isSuspect(ann)).isTrue();
    }

    @Test
    void releaseOfAPermanentLease_withholdsTheAddressForAMinute() {
        Allocation ann = permanentLease();

        release(ann, 0);

        pool.run(55);
        assertThat(pool.fill()).hasSize(3);
        pool.run(10);
        assertThat(pool.fill()).containsExactly(ann.prefix());
    }

    private Allocation permanentLease() {
        return TestBng.granted(first.send(new Command.Allocate(
                POOL, Identity.of("ann"), TestSegment.NO_MAC, null, AllocType.PERMANENT, 0, first.attachment())));
    }

    /** The BNG synchronizes, and its session may still run. */
    private Allocation permanentLeaseOfAReleasedBng() {
        first.list();
        Allocation lease = permanentLease();
        first.send(new Command.ReleaseGateway(POOL, first.gateway(), 0, Command.ReleaseGateway.UNDIVIDED));
        return lease;
    }

    /** Fills the pool, releases the lease, and waits until its address is no longer withheld. */
    private void makeLastResort(Allocation lease) {
        for (int unit = 1; unit < 4; unit++) {
            pool.segment.accepted(new Command.Allocate(
                    POOL,
                    Identity.of("static-" + unit),
                    TestSegment.NO_MAC,
                    null,
                    AllocType.PERMANENT,
                    0,
                    Attachment.NONE));
        }
        pool.releaseByOperator(lease);
        assertThat(pool.fill()).isEmpty();
        pool.run(TTL + 2);
    }

    private static Allocation confirm(TestBng bng, Allocation offer) {
        return TestBng.granted(
                bng.send(new Command.Confirm(POOL, offer.holder(), offer.prefix(), null, 0, bng.attachment())));
    }

    private void release(Allocation lease, int generation) {
        assertThat(send(lease, generation)).isInstanceOf(Outcome.Accepted.class);
    }

    private Outcome send(Allocation lease, int generation) {
        return pool.segment.apply(new ClaimCommand.Call(
                new Command.Release(POOL, lease.holder(), null, generation, ""), ClaimCommand.Caller.withBngRole(0)));
    }

    private Cause cause(Allocation lease) {
        assertThat(pool.isSuspect(lease)).as("suspect").isTrue();
        return pool.row(lease).suspicion().cause();
    }
}
