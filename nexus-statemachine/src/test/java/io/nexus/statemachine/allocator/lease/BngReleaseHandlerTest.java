package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.ClaimSegment.POOL;
import static io.nexus.statemachine.allocator.ClaimSegment.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the release of a BNG at feature level 4, in a segment that changes two rows in each batch. */
final class BngReleaseHandlerTest {
    private final ClaimSegment pool =
            new ClaimSegment(new TestSegment(2), ClaimSegment.spec("10.0.0.0/28", TTL, HoldPolicy.SOFT, 0));
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");
    private final Command release =
            new Command.ReleaseGateway(POOL, bng.gateway(), 0, Command.ReleaseGateway.UNDIVIDED);

    @Test
    void releaseOfMoreSuspectAddressesThanABatchChanges_asksToBeSentAgain() {
        List<Allocation> leases = allocate(5);
        pool.run(TTL + 1);

        assertThat(bng.send(release)).isInstanceOf(Outcome.ReleasedPart.class);
        assertThat(bng.send(release)).isInstanceOf(Outcome.ReleasedPart.class);
        assertThat(bng.send(release)).isInstanceOf(Outcome.Accepted.class);

        assertThat(leases)
                .flatExtracting(lease -> pool.row(lease).claims().all())
                .extracting(Claim::end)
                .hasSize(5)
                .containsOnly(Claim.End.GATEWAY_RELEASED);
    }

    /** The later lease has no deadline, which must not pass for the deadline of the released session. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failoverToASynchronizingBng_withholdsTheAddressForOnlyOneLeaseTime(boolean firstSynchronizes) {
        ClaimSegment single = new ClaimSegment(ClaimSegment.spec("10.0.0.0/32", TTL, HoldPolicy.SOFT, 0));
        TestBng failed = single.bng("bng-1");
        TestBng standby = single.bng("bng-2");
        if (firstSynchronizes) {
            failed.list();
        }
        standby.list();
        failed.allocate("ann");
        failed.send(release);
        standby.release(standby.allocate("ann"));

        single.run(TTL - 1, standby);
        assertThat(single.fill()).isEmpty();
        single.run(3, standby);
        assertThat(single.fill()).containsExactly(ClaimSegment.address(0));
    }

    /** Neither the lease nor the ended claim of a pool without a lease time has a deadline that shows that its BNG synchronizes. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void onlySessionOfASynchronizingBng_withoutALeaseTime_awaitsTheNextTable(boolean hasEarlierClaim, boolean movesOn) {
        ClaimSegment single = new ClaimSegment(ClaimSegment.spec("10.0.0.0/32", 0, HoldPolicy.SOFT, 0));
        TestBng released = single.bng("bng-1");
        TestBng other = single.bng("bng-2");
        other.list();
        released.list();
        if (hasEarlierClaim) {
            released.list(other.allocate("ann"));
            other.list();
            other.list();
        } else {
            released.allocate("ann");
        }

        released.send(release);
        if (movesOn) {
            other.release(other.allocate("ann"));
        }

        single.run(55);
        assertThat(single.fill()).isEmpty();
        single.run(10);
        assertThat(single.fill()).containsExactly(ClaimSegment.address(0));
    }

    @Test
    void releaseOfIdleLeases_sparesOneThatWasRenewedAtTheGivenTime() {
        Allocation ann = bng.allocate("ann");

        segment.apply(new Command.ReleaseGateway(POOL, bng.gateway(), segment.clock, 0));
        assertThat(pool.isLeased(ann)).isTrue();

        segment.apply(new Command.ReleaseGateway(POOL, bng.gateway(), segment.clock + 1, 0));
        assertThat(pool.isLeased(ann)).isFalse();
    }

    @Test
    void releaseInTheBatchOfAllItsLeases_leavesNoWorkBehind() {
        List<Outcome> outcomes = segment.applyAll(request("a"), request("b"), request("c"), release);

        assertThat(outcomes.subList(0, 3)).map(TestBng::granted).noneMatch(pool::isLeased);
        assertThat(segment.engine.due(segment.clock, 100)).noneMatch(Command.FinishRelease.class::isInstance);
    }

    @Test
    void expiryOfALeaseThatAnUnfinishedReleaseHasEnded_keepsTheTimeOfTheRelease() {
        Allocation last = allocate(5).get(4);
        segment.pass(10);
        bng.send(release);
        assertThat(pool.row(last)).isInstanceOf(AllocationRow.class);
        segment.pass(TTL);

        segment.apply(new Command.Expire(POOL, new long[] {last.unit()}));

        assertThat(segment.history()).contains("s4 0 10 GATEWAY_RELEASED");
    }

    /** The reservation is for the device, which another subscriber id has used so far. */
    @Test
    void reservedAddressThatAnUnfinishedReleaseHasFreed_isGrantedAfterTheDeadline() {
        byte[] mac = {2, 0, 0, 0, 0, 1};
        Prefix reserved = ClaimSegment.address(9);
        allocate(4);
        segment.accepted(new Command.Reserve(POOL, reserved, Claimant.mac(mac)));
        segment.accepted(new Command.Allocate(POOL, Identity.of("ann"), mac, null, null, 0, bng.attachment()));
        segment.accepted(release);

        Command bob = new Command.Allocate(POOL, Identity.of("bob"), mac, null, null, 0, Attachment.NONE);

        assertThat(segment.allocation(bob).prefix()).isNotEqualTo(reserved);
        segment.pass(TTL + 2);
        Command cy = new Command.Allocate(POOL, Identity.of("cy"), mac, null, null, 0, Attachment.NONE);
        assertThat(segment.allocation(cy).prefix()).isEqualTo(reserved);
    }

    private Command request(String subscriber) {
        return bng.request(Identity.of(subscriber), null, 0);
    }

    private List<Allocation> allocate(int count) {
        return IntStream.range(0, count).mapToObj(i -> bng.allocate("s" + i)).toList();
    }
}
