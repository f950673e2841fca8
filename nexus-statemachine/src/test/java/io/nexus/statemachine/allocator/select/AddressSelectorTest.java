package io.nexus.statemachine.allocator.select;

import static io.nexus.statemachine.allocator.ClaimSegment.POOL;
import static io.nexus.statemachine.allocator.ClaimSegment.SILENCE;
import static io.nexus.statemachine.allocator.ClaimSegment.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestListing;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.recovery.AdoptionFixture;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limits of address selection: declines, holds, quarantines and the marks of a listing. */
final class AddressSelectorTest {
    private static final Prefix LISTED = ClaimSegment.address(5);

    private final ClaimSegment pool = new ClaimSegment(ClaimSegment.spec("10.0.0.0/28", TTL, HoldPolicy.SOFT, 60));
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");
    private final TestListing listing = new TestListing(segment, "bng-2");

    /** With a decline time of 600 seconds, the wait after the seventh decline is a quarter of that, and so on. */
    @ParameterizedTest
    @CsvSource({"4, 2343", "5, 9375", "7, 150000"})
    void subscriberWithSeveralDeclines_waitsForItsNextAddress(int declines, long waitMillis) {
        decline(declines);

        segment.clock += waitMillis - 1;
        segment.rejected(TestSegment.allocate(POOL, "ann"), Reason.SUBSCRIBER_LIMIT);
        segment.clock++;
        assertThat(bng.allocate("ann").unit()).isEqualTo(declines);
    }

    @Test
    void subscriberWithEightDeclines_waitsUntilAQuarantineHasBeenLifted() {
        decline(8);

        segment.pass(600);
        segment.rejected(TestSegment.allocate(POOL, "ann"), Reason.SUBSCRIBER_LIMIT);
        segment.expireDue();
        assertThat(pool.isLeased(bng.allocate("ann"))).isTrue();
    }

    /** A lost write may have given the address to somebody else once its hold was over. */
    @ParameterizedTest
    @CsvSource({"59, true", "60, false"})
    void afterLostWrites_aSubscriberReturnsOnlyToAHoldThatOutlastedTheLoss(int secondsHeld, boolean returns) {
        Allocation ann = bng.allocate("ann");
        bng.release(ann);
        segment.pass(secondsHeld - 1);
        pool.loseWrites();

        assertThat(bng.allocate("ann").prefix().equals(ann.prefix())).isEqualTo(returns);
    }

    @ParameterizedTest
    @CsvSource({"SOFT, 10", "STRICT, 70"})
    void fullPool_grantsAReleasedAddressAtTheMomentThatItNamesInItsRejection(HoldPolicy policy, int seconds) {
        TestSegment full = new TestSegment()
                .with(
                        POOL,
                        TestSegment.with(
                                TestSegment.spec("10.0.0.0/30", 32, 0),
                                new PoolTerms(
                                        AllocPolicy.LOWEST,
                                        policy,
                                        60,
                                        10,
                                        600,
                                        30,
                                        0,
                                        86_400,
                                        false,
                                        Thresholds.NONE)));
        Allocation ann = full.allocation(TestSegment.allocate(POOL, "ann"));
        full.accepted(TestSegment.release(POOL, "ann"));

        assertThat(full.rejected(TestSegment.allocate(POOL, "bob"), Reason.POOL_EXHAUSTED))
                .isEqualTo(Rejections.exhausted(full.engine.pool(POOL), seconds * 1_000L));
        full.clock += seconds * 1_000L - 1;
        full.rejected(TestSegment.allocate(POOL, "bob"), Reason.POOL_EXHAUSTED);
        full.clock++;
        assertThat(full.allocation(TestSegment.allocate(POOL, "bob")).prefix()).isEqualTo(ann.prefix());
    }

    @Test
    void listedAddress_isGrantedToItsUser() {
        listing.apply(ListingStep.Action.PROTECT, LISTED, "bob");

        segment.rejected(TestSegment.exactly(POOL, "ann", LISTED), Reason.ADDRESS_HELD);
        assertThat(segment.allocation(TestSegment.exactly(POOL, "bob", LISTED)).prefix())
                .isEqualTo(LISTED);
    }

    @Test
    void listedAddress_isGrantedToAnotherSubscriberOnceItsMarkHasLapsed() {
        listing.apply(ListingStep.Action.PROTECT, LISTED, "bob");

        segment.clock += SILENCE * 1_000L - 1;
        segment.rejected(TestSegment.exactly(POOL, "ann", LISTED), Reason.ADDRESS_HELD);
        segment.clock++;
        assertThat(segment.allocation(TestSegment.exactly(POOL, "ann", LISTED)).prefix())
                .isEqualTo(LISTED);
    }

    @ParameterizedTest
    @CsvSource({"'', true", "bob, false"})
    void reservedAddress_isGrantedUnlessAListingShowsItWithAnotherName(String listedName, boolean isGranted) {
        segment.accepted(new Command.Reserve(POOL, LISTED, Claimant.subscriber("ann")));
        listing.apply(ListingStep.Action.PROTECT, LISTED, listedName);

        assertThat(segment.apply(TestSegment.exactly(POOL, "ann", LISTED)))
                .isInstanceOf(isGranted ? Outcome.Accepted.class : Outcome.Rejected.class);
    }

    /** The subscriber of the lost allocation may still use the address, and the leader may be late in renewing the quarantine. */
    @Test
    void addressWithACollision_staysQuarantinedBeyondItsStoredTime() {
        ClaimSegment lost = new ClaimSegment();
        Allocation walter = lost.segment.allocation(TestSegment.typed(POOL, "walter", AllocType.PERMANENT, 0));
        segment.accepted(TestSegment.exactly(POOL, "ann", walter.prefix()));
        segment.accepted(AdoptionFixture.begin(true));
        segment.accepted(new Command.AdoptOrphans(
                2, List.of(new Orphan(POOL, walter.unit(), lost.row(walter).encode())), true));
        segment.accepted(TestSegment.release(POOL, "ann"));

        segment.pass(2 * 86_400);

        assertThat(segment.apply(TestSegment.exactly(POOL, "bob", walter.prefix())))
                .isInstanceOf(Outcome.Rejected.class);
    }

    /** Declines this many addresses, all of which are still quarantined at the end. */
    private void decline(int count) {
        for (int i = 0; i < count; i++) {
            segment.clock += i < 4 ? 0 : 600_000 >> (2 * (8 - i));
            Allocation lease = bng.allocate("ann");
            bng.send(new Command.Decline(POOL, lease.holder(), null, lease.generation(), bng.gateway()));
        }
    }
}
