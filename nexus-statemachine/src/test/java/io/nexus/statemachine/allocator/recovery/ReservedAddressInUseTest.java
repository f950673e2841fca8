package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.ClaimSegment.POOL;
import static io.nexus.statemachine.allocator.TestBng.granted;
import static io.nexus.statemachine.allocator.TestBng.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a session of bob that uses an address which is reserved for joe. */
final class ReservedAddressInUseTest {
    private static final Prefix ADDRESS = ClaimSegment.address(0);
    private static final byte[] KEY = RowKeys.allocation(POOL, 0);
    private static final Identity JOE = new Identity("joe", new byte[] {1, 2, 3}, 1);
    private static final byte[] JOES_MAC = Claim.octetsOf(7);

    private final ClaimSegment pool = new ClaimSegment();
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");
    private final TestBng other = pool.bng("bng-2");

    enum Reservation {
        SUBSCRIBER,
        DUID,
        MAC,
        STATIC_FROM_REPLY,
        STATIC_FROM_FILE;

        Command command() {
            return switch (this) {
                case SUBSCRIBER -> new Command.Reserve(POOL, ADDRESS, Claimant.subscriber("joe"));
                case DUID -> new Command.Reserve(POOL, ADDRESS, Claimant.duid(JOE.duid(), JOE.iaid()));
                case MAC -> new Command.Reserve(POOL, ADDRESS, Claimant.mac(JOES_MAC));
                case STATIC_FROM_REPLY -> new StaticCommand.Add(POOL, ADDRESS, "joe", StaticOrigin.REPLY);
                case STATIC_FROM_FILE -> new StaticCommand.Add(POOL, ADDRESS, "joe", StaticOrigin.FILE_ALLOCATION);
            };
        }
    }

    @AfterEach
    void audit() {
        segment.audit();
    }

    @ParameterizedTest
    @EnumSource
    void listedSession_hasTheLeaseUntilItEnds(Reservation reservation) {
        Allocation bob = listAfterLoss(reservation);

        assertThat(addressOfJoesNextSession()).isNotEqualTo(ADDRESS);
        release(bng, bob);
        assertJoeGetsTheAddress(reservation);
    }

    @ParameterizedTest
    @EnumSource
    void reclaimedSession_hasTheLeaseUntilItEnds(Reservation reservation) {
        segment.accepted(reservation.command());
        Reclaim lost = bng.inUse("bob", ADDRESS, 9);
        pool.loseWrites();

        Allocation bob = granted(bng.send(lost));

        segment.audit();
        assertThat(addressOfJoesNextSession()).isNotEqualTo(ADDRESS);
        bng.release(bob);
        pool.run(ClaimSegment.TTL + 30); // so soon after the loss, the claim outlasts its release until the deadline
        assertJoeGetsTheAddress(reservation);
    }

    @Test
    void reclaimWithoutAGatewayId_isStillRefused() {
        segment.accepted(Reservation.SUBSCRIBER.command());
        Reclaim lost = pool.bng("").inUse("bob", ADDRESS, 9);
        pool.loseWrites();

        assertThat(refused(bng.send(lost))).isEqualTo(Reason.ADDRESS_RESERVED);
    }

    @Test
    void reclaimWithoutEvidenceOfTheSession_getsNoLease() {
        segment.accepted(Reservation.SUBSCRIBER.command());

        assertThat(refused(bng.send(bng.inUse("bob", ADDRESS, 9)))).isEqualTo(Reason.NO_SUCH_ALLOCATION);
        assertThat(addressOfJoesNextSession()).isEqualTo(ADDRESS);
    }

    @Test
    void reservationAfterAWrongTable_waitsForTheSession() {
        bng.call();
        Allocation bob = bng.allocate("bob");
        bng.list();
        segment.accepted(Reservation.SUBSCRIBER.command());

        bng.list(bob);

        assertThat(pool.isLeased(bob)).isTrue();
        assertThat(addressOfJoesNextSession()).isNotEqualTo(ADDRESS);
    }

    @Test
    void reservationAfterTheReleaseOfTheBng_waitsForTheSession() {
        Allocation bob = bng.allocate("bob");
        bng.send(new Command.ReleaseGateway(POOL, "bng-1", 0, Command.ReleaseGateway.UNDIVIDED));
        pool.run(30);
        segment.accepted(Reservation.SUBSCRIBER.command());

        assertThat(granted(bng.send(bng.inUse(bob))).prefix()).isEqualTo(ADDRESS);
        assertThat(addressOfJoesNextSession()).isNotEqualTo(ADDRESS);
    }

    /** A node of the previous release could not read a row with the flag. */
    @Test
    void reclaimAtLevel4_writesNoRowOfLevel5() {
        ClaimSegment old = new ClaimSegment(FeatureLevel.LEVEL_4);
        TestBng first = old.bng("bng-1");
        Allocation bob = first.allocate("bob");
        first.send(new Command.ReleaseGateway(POOL, "bng-1", 0, Command.ReleaseGateway.UNDIVIDED));
        old.run(30);
        old.segment.accepted(new StaticCommand.Add(POOL, ADDRESS, "joe", StaticOrigin.FILE));
        assertThat(old.bng("bng-2").offer("joe").prefix()).isEqualTo(ADDRESS);

        granted(first.send(first.inUse(bob)));

        assertThat(old.row(bob).claims().needLevel5()).isFalse();
    }

    @Test
    void redialAndMove_keepTheLease_butNoSessionAfterItsEndDoes() {
        Allocation listed = listAfterLoss(Reservation.MAC);
        other.call();
        byte[] newRouter = Claim.octetsOf(8);

        Allocation redialled = granted(bng.send(request(bng, Identity.of("bob"), newRouter)));
        assertThat(redialled.mac()).isEqualTo(newRouter);
        segment.audit();
        Allocation moved = other.allocate("bob");
        assertThat(moved.prefix()).isEqualTo(listed.prefix());
        pool.bng("bng-3").list(listed); // adds a claim to the row
        segment.audit();

        other.release(moved, 0, null);
        assertThat(other.allocate("bob").prefix()).isNotEqualTo(ADDRESS);
    }

    @Test
    void operatorsReleaseOfTheSession_leavesTheStaticAddress() {
        Allocation bob = listAfterLoss(Reservation.STATIC_FROM_REPLY);

        pool.releaseByOperator(bob);
        release(bng, bob);

        assertThat(reservation()).isNotNull();
        assertJoeGetsTheAddress(Reservation.STATIC_FROM_REPLY);
    }

    @Test
    void releaseOfTheStaticAddress_leavesTheSession() {
        Allocation bob = listAfterLoss(Reservation.STATIC_FROM_FILE);
        long since = ReservationRow.decode(reservation()).sinceMillis();

        segment.accepted(new StaticCommand.End(POOL, ADDRESS, "joe", since, StaticCommand.Cause.RELEASE));

        assertThat(reservation()).isNull();
        assertThat(pool.isLeased(bob)).isTrue();
    }

    @Test
    void backup_restoresTheLeaseAndTheReservation() {
        listAfterLoss(Reservation.SUBSCRIBER);
        TestSegment restored = new TestSegment();

        assertThat(Backed.of(segment).into(restored, 1)).isEmpty();

        restored.audit();
        assertThat(AllocationRow.decode(restored.rows.get(KEY)).holder()).isEqualTo(Identity.of("bob"));
        assertThat(restored.rows.get(RowKeys.reservation(POOL, 0))).isEqualTo(reservation());
    }

    @Test
    void recovery_adoptsTheLease() {
        Allocation bob = listAfterLoss(Reservation.SUBSCRIBER);
        ClaimSegment rebuilt = new ClaimSegment();
        rebuilt.segment.accepted(Reservation.SUBSCRIBER.command());

        adopt(rebuilt.segment, segment);

        assertThat(rebuilt.isLeased(bob)).isTrue();
        rebuilt.segment.audit();
    }

    /** The lost log had removed the reservation, so its lease overrides none. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoveryOfAnOrdinaryLease_leavesTheAddressWithItsSession(boolean isListedBefore) {
        ClaimSegment lost = new ClaimSegment();
        lost.segment.pass(60);
        lost.bng("bng-1").call();
        Allocation bob = lost.bng("bng-1").allocate("bob");
        segment.accepted(Reservation.SUBSCRIBER.command());
        if (isListedBefore) {
            bng.list(bob);
        }
        segment.pass(60);

        adopt(segment, lost.segment);
        segment.audit();
        segment.accepted(new LearningCommand.Begin(POOL, segment.newId(), 0, 0, 0));

        assertThat(bng.list(bob).endings()).isEmpty();
        assertThat(pool.isLeased(bob)).isTrue();
    }

    /** The lost log had removed the reservation, so its lease could follow the subscriber to another device. */
    @Test
    void recoveryOfALeaseWithAnotherDevice_overridesTheReservationOfTheFirst() {
        ClaimSegment lost = new ClaimSegment();
        lost.segment.pass(60);
        TestBng atLost = lost.bng("bng-1");
        Allocation moved = granted(atLost.send(request(atLost, JOE, Claim.octetsOf(8))));
        segment.accepted(Reservation.MAC.command());
        granted(bng.send(request(bng, JOE, JOES_MAC)));
        segment.pass(60);

        adopt(segment, lost.segment);

        segment.audit();
        assertThat(pool.isLeased(moved)).isTrue();
    }

    private static void adopt(TestSegment rebuilt, TestSegment lost) {
        rebuilt.accepted(AdoptionFixture.begin(true));
        rebuilt.accepted(AdoptionFixture.adopt(true, new Orphan(POOL, 0, lost.rows.get(KEY))));
    }

    /** Lets bng-1 list a session that lost writes have granted, and returns the lease that it gets. */
    private Allocation listAfterLoss(Reservation reservation) {
        segment.accepted(reservation.command());
        Reclaim lost = bng.inUse("bob", ADDRESS, 9);
        pool.loseWrites();

        assertThat(bng.list(lost).details().added()).isOne();

        segment.audit();
        assertThat(UnitRow.decode(segment.rows.get(KEY))).isInstanceOf(AllocationRow.class);
        return AllocationRow.decode(segment.rows.get(KEY))
                .toAllocation(segment.engine.pool(POOL).entry(), 0);
    }

    /** No release proves the end of a session that a table has added, so the BNG also answers Nexus' questions. */
    private static void release(TestBng at, Allocation lease) {
        at.release(lease);
        at.deny(lease);
        at.deny(lease);
    }

    /** A static address that only a reply has named goes only to a request that names it again. */
    private void assertJoeGetsTheAddress(Reservation reservation) {
        Prefix address = reservation == Reservation.STATIC_FROM_REPLY
                ? granted(other.send(other.request(JOE, ADDRESS, 0))).prefix()
                : addressOfJoesNextSession();
        assertThat(address).isEqualTo(ADDRESS);
    }

    private Prefix addressOfJoesNextSession() {
        Allocation joe = granted(other.send(request(other, JOE, JOES_MAC)));
        other.release(joe);
        return joe.prefix();
    }

    private static Command request(TestBng at, Identity holder, byte[] mac) {
        return new Command.Allocate(POOL, holder, mac, null, null, 0, at.attachment());
    }

    private byte[] reservation() {
        return segment.rows.get(RowKeys.reservation(POOL, 0));
    }
}
