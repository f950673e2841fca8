package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.TestSegment.allocate;
import static io.nexus.statemachine.allocator.TestSegment.exactly;
import static io.nexus.statemachine.allocator.TestSegment.lease;
import static io.nexus.statemachine.allocator.TestSegment.release;
import static io.nexus.statemachine.allocator.TestSegment.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome.Restored;
import io.nexus.statemachine.command.RestoreCommand.BeginRestore;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.LeftOut.Why;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Restoration.Stage;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What comes back from a backup, into a segment that knows nothing of it, and into one that went on. */
class RestoreTest {
    private static final PoolTerms HOLDS =
            new PoolTerms(AllocPolicy.LOWEST, HoldPolicy.STRICT, 3_600, 600, 0, 60, 0, 86_400, false, Thresholds.NONE);

    private final TestSegment source = new TestSegment();
    private final TestSegment target = new TestSegment();

    @BeforeEach
    void pool() {
        source.with(1, TestSegment.with(spec("10.0.0.0/28", 32, 0), HOLDS));
    }

    private Backed backed() {
        target.clock = Math.max(target.clock, source.clock);
        return Backed.of(source);
    }

    private List<String> history() {
        return target.history();
    }

    @Test
    void untilItIsKnownWhoHasWhat_nobodyIsGivenAnything_orToldThatHeHasNothing() {
        source.allocation(allocate(1, "walter"));
        source.allocation(allocate(1, "anna"));
        Backed backed = backed();
        target.apply(backed.begin(1, 7));
        target.restart();
        RestoreRows one = new RestoreRows(1, 7, 0, 1, backed.holdings(1).subList(0, 1), Stage.FILLING);
        assertThat(Backed.send(target, one)).isEmpty();
        target.allocation(allocate(1, "walter"));
        target.rejected(allocate(1, "anna"), Reason.SEGMENT_RECOVERING);
        target.rejected(release(1, "anna"), Reason.SEGMENT_RECOVERING);
        target.rejected(
                new Command.ReleaseGateway(1, "bng", 0, Command.ReleaseGateway.UNDIVIDED), Reason.SEGMENT_RECOVERING);
        Backed.send(target, new RestoreRows(1, 7, 1, 2, backed.holdings(1).subList(1, 2), Stage.SERVING));
        target.accepted(release(1, "anna"));
        target.allocation(allocate(1, "newcomer"));
    }

    @Test
    void generations_goOnWhereTheyWere() {
        source.allocation(allocate(1, "walter"));
        source.accepted(release(1, "walter"));
        Allocation second = source.allocation(allocate(1, "walter"));
        source.accepted(release(1, "walter"));
        assertThat(backed().into(target, 7)).isEmpty();
        assertThat(target.allocation(allocate(1, "walter")).generation()).isGreaterThan(second.generation());
    }

    @Test
    void whoMayReturn_getsItsAddress_andNobodyElseDoes() {
        Allocation had = source.allocation(allocate(1, "walter"));
        source.accepted(release(1, "walter"));
        source.pass(60);
        backed().into(target, 7);
        target.rejected(exactly(1, "thief", had.prefix()), Reason.ADDRESS_HELD);
        target.pass(3_600);
        target.rejected(exactly(1, "thief", had.prefix()), Reason.ADDRESS_QUARANTINED);
        assertThat(target.allocation(allocate(1, "walter")).prefix()).isEqualTo(had.prefix());
    }

    @Test
    void whatIsNewer_staysAndIsNamed_andWhatCannotComeBackIsHistory() {
        Allocation taken = source.allocation(allocate(1, "walter"));
        Allocation other = source.allocation(allocate(1, "anna"));
        Allocation ended = source.allocation(allocate(1, "otto"));
        Allocation reserved = source.allocation(lease(1, "emil", 9_000));
        source.pass(10);
        Backed backed = backed();
        target.with(1, source.engine.pool(1).entry().spec());
        target.pass(100);
        target.allocation(exactly(1, "thief", taken.prefix()));
        target.allocation(exactly(1, "anna", TestSegment.address("10.0.0.14")));
        target.allocation(exactly(1, "otto", ended.prefix()));
        target.accepted(new Command.Reserve(1, reserved.prefix(), Claimant.subscriber("vip")));
        target.pass(100);
        target.accepted(release(1, "otto"));
        target.pass(100);

        assertThat(backed.into(target, 7))
                .extracting(LeftOut::row, LeftOut::why, LeftOut::by)
                .containsExactly(
                        tuple(0, Why.TAKEN, "thief"),
                        tuple(1, Why.HAS_OTHER, "10.0.0.14/32"),
                        tuple(2, Why.ENDED, ""),
                        tuple(3, Why.RESERVED, "subscriber vip"));
        assertThat(history())
                .containsExactlyInAnyOrder(
                        "walter 0 110 " + EndReason.SUPERSEDED,
                        "anna 0 310 " + EndReason.SUPERSEDED,
                        "otto 0 110 " + EndReason.SUPERSEDED,
                        "otto 110 210 " + EndReason.RELEASED,
                        "emil 0 310 " + EndReason.SUPERSEDED);
        target.rejected(exactly(1, "next", other.prefix()), Reason.ADDRESS_DECLINED);
        target.restart();
        assertThat(target.allocation(allocate(1, "thief")).prefix()).isEqualTo(taken.prefix());
    }

    @Test
    void reservations_areKnownForTheWholeTime_butNotForWhatIsKnownOtherwise() {
        Command.Unreserve end = new Command.Unreserve(1, TestSegment.address("10.0.0.5"));
        Command.Reserve early = new Command.Reserve(1, end.prefix(), Claimant.subscriber("early"));
        Command.Reserve vip = new Command.Reserve(1, end.prefix(), Claimant.subscriber("vip"));
        source.accepted(early);
        source.pass(10);
        source.accepted(end);
        source.accepted(vip);
        source.pass(10);
        Backed backed = backed();
        target.clock = source.clock;
        assertThat(backed.into(target, 7)).isEmpty();
        assertThat(Backed.answers(target)).isEqualTo(Backed.answers(source));

        target.pass(10);
        target.accepted(end);
        target.pass(10);
        assertThat(backed.into(target, 8)).isEmpty();
        target.pass(10);
        target.accepted(end);
        assertThat(target.pastReservations()).containsExactly("early 0-10", "vip 10-30", "vip 40-50");
    }

    @Test
    void whereTheClockIsBehind_whatCameBackCanBeRenewedAndMoved_andIsHeldAsLongAsWasPromised() {
        source.pass(3_600);
        Allocation extended = source.allocation(lease(1, "walter", 600));
        Allocation moved = source.allocation(allocate(1, "anna"));
        assertThat(Backed.of(source).into(target, 7)).isEmpty();
        assertThat(target.allocation(lease(1, "walter", 1)).expiresAtMillis()).isEqualTo(extended.expiresAtMillis());
        target.pass(1);
        Allocation renewed = target.allocation(TestSegment.renew(1, "walter", 9_000));
        assertThat(renewed.prefix()).isEqualTo(extended.prefix());
        assertThat(renewed.renewedAtMillis()).isEqualTo(target.clock);
        Attachment elsewhere = new Attachment("bng-2", "");
        assertThat(target.allocation(new Command.Renew(1, Identity.of("anna"), 0, 0, elsewhere))
                        .prefix())
                .isEqualTo(moved.prefix());
        target.restart();
    }

    @Test
    void historyThatWasNotWhole_isNotWholeAfterwards() {
        PoolSpec before = source.engine.pool(1).entry().spec();
        PoolTerms longer = new PoolTerms(
                AllocPolicy.LOWEST, HoldPolicy.STRICT, 3_600, 600, 0, 60, 0, 864_000, false, Thresholds.NONE);
        source.accepted(new Command.OpenPool(
                new PoolEntry(TestSegment.with(before, longer), 1, TestSegment.SEGMENT, 1, false)));
        long from = source.clock - 86_400_000L;
        source.pass(10);
        assertThat(backed().into(target, 7)).isEmpty();
        target.restart();
        byte[] row = Objects.requireNonNull(target.rows.get(RowKeys.pool(1)));
        assertThat(PoolRow.decode(row).historyFromMillis()).isEqualTo(from);
    }

    @Test
    void aPoolThatWasGone_bringsItsHistoryOnly() {
        source.allocation(allocate(1, "walter"));
        source.pass(5);
        source.accepted(release(1, "walter"));
        source.accepted(new Command.SealPool(1));
        assertThat(backed().into(target, 7)).isEmpty();
        assertThat(history()).containsExactly("walter 0 5 RELEASED");
        target.rejected(allocate(1, "newcomer"), Reason.POOL_SEALED);
        target.restart();
    }

    @Test
    void anAllocation_isTheFirstThatASegmentHearsOfAReturningPool_andWaits() {
        source.allocation(allocate(1, "walter"));
        Backed backed = backed();
        BeginRestore begin = backed.begin(1, 7);
        target.accepted(new Command.OpenPool(begin.pool()));
        target.rejected(allocate(1, "newcomer"), Reason.SEGMENT_RECOVERING);
        target.restart();
        assertThat(backed.into(target, 7)).isEmpty();
        assertThat(target.allocation(allocate(1, "walter")).generation()).isEqualTo(1);
        target.allocation(allocate(1, "newcomer"));
    }

    @Test
    void aReturningPool_mayBeGivenUp() {
        source.allocation(allocate(1, "walter"));
        Backed backed = backed();
        target.apply(backed.begin(1, 7));
        target.accepted(new Command.SealPool(1));
        assertThat(backed.into(target, 7)).extracting(LeftOut::why).containsExactly(Why.ENDED);
        target.rejected(allocate(1, "walter"), Reason.POOL_SEALED);
    }

    @Test
    void rows_comeInTheirOrder_ofOneBackup() {
        source.allocation(allocate(1, "walter"));
        Backed backed = backed();
        RestoreRows late = new RestoreRows(1, 7, 1, 2, backed.holdings(1), Stage.FILLING);
        target.rejected(late, Reason.NO_SUCH_POOL);
        BeginRestore begin = backed.begin(1, 7);
        target.apply(begin);
        target.rejected(late, Reason.INVALID_FIELD);
        target.rejected(new RestoreRows(1, 8, 0, 1, backed.holdings(1), Stage.FILLING), Reason.NO_SUCH_POOL);
        assertThat(backed.into(target, 7)).isEmpty();
        assertThat(((Restored) target.apply(begin)).restoration())
                .isEqualTo(new Restoration(7, Stage.COMPLETE, true, 1, 0));
    }

    @Test
    void staticAddress_stillMoves_andItsRowNeedsLevel3() {
        Prefix address = TestSegment.address("10.0.0.5");
        source.accepted(new StaticCommand.Add(1, address, "anna", StaticOrigin.FILE_ALLOCATION));
        source.allocation(exactly(1, "anna", address));
        Backed backed = backed();

        assertThat(new RestoreRows(1, 7, 0, 2, backed.holdings(1), Stage.FILLING).requiredFeatureLevel())
                .isEqualTo(FeatureLevel.LEVEL_3);
        assertThat(backed.into(target, 7)).isEmpty();
        target.restart();
        target.accepted(new StaticCommand.Move(1, address, "anna", "otto"));
        target.rejected(exactly(1, "anna", address), Reason.ADDRESS_RESERVED);
        target.allocation(exactly(1, "otto", address));
    }

    @Test
    void reservationOfAFile_keepsItsMark_andItsRowNeedsLevel6() {
        Prefix address = TestSegment.address("10.0.0.5");
        source.accepted(new Command.Reserve(1, address, Claimant.subscriber("anna"), true));
        Backed backed = backed();

        assertThat(new RestoreRows(1, 7, 0, 1, backed.holdings(1), Stage.FILLING).requiredFeatureLevel())
                .isEqualTo(FeatureLevel.LEVEL_6);
        assertThat(backed.into(target, 7)).isEmpty();
        assertThat(target.accepted(new Command.Unreserve(1, address, true)).changed())
                .isTrue();
    }
}
