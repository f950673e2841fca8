package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.ClaimSegment.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Token;
import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which tables and answers of a BNG may end its claims, and what the response asks of the BNG. */
final class SyncHandlerTest {
    private final ClaimSegment pool = new ClaimSegment();
    private final TestSegment segment = pool.segment;
    private final TestBng bng = pool.bng("bng-1");

    @Test
    void denialsThatAwaitAnotherBngsTable_leaveRoomForTheQuestionsOfOtherPools() {
        ClaimSegment large = new ClaimSegment(ClaimSegment.spec("10.0.0.0/22", 120, HoldPolicy.SOFT, 0));
        large.segment.with(2, ClaimSegment.spec("10.1.0.0/30", 120, HoldPolicy.SOFT, 0));
        TestBng restarted = large.bng("bng-1");
        restarted.list();
        for (int user = 0; user < SyncCommand.ASKED_MAX; user++) {
            restarted.allocate("user-" + user);
        }
        large.segment.apply(
                new SyncCommand.Call("standby", 0, 1, List.of(ClaimSegment.POOL), null, FeatureLevel.LEVEL_5));
        restarted.list();
        Allocation ann = TestBng.granted(restarted.send(new Command.Allocate(
                2, Identity.of("ann"), TestSegment.NO_MAC, null, null, 0, restarted.attachment())));
        large.releaseByOperator(ann);

        Outcome.Synchronized response = restarted.call();

        assertThat(response.asked()).hasSize(SyncCommand.ASKED_MAX).contains(ann.prefix());
        assertThat(response.endings()).hasSize(1);
        assertThat(response.hasBacklog()).isFalse();
    }

    /** Each process knows only its own sessions, so the second cannot say that a session of the first has ended. */
    @Test
    void denialByASecondProcess_keepsTheAddressClaimed() {
        TestBng rival = bng.otherProcess();
        bng.list();
        Allocation ann = bng.allocate("ann");
        rival.call();
        pool.releaseByOperator(ann);
        assertThat(bng.call().asked()).containsExactly(ann.prefix());

        rival.deny(ann);
        assertThat(rival.deny(ann).page()).isEqualTo(SyncCommand.PageResult.TAKEN);

        assertThat(pool.fill()).hasSize(3).doesNotContain(ann.prefix());
        assertThat(bng.call().asked()).containsExactly(ann.prefix());
    }

    @Test
    void twoDenialsByTheOnlyProcess_endTheClaim() {
        bng.list();
        Allocation ann = bng.allocate("ann");
        pool.releaseByOperator(ann);

        bng.deny(ann);
        bng.deny(ann);

        assertThat(pool.fill()).contains(ann.prefix());
    }

    /** A lost write may have granted an address after the BNG read such a table. */
    @Test
    void tableThatWasReadBeforeLostWritesEnded_endsNoClaim_andIsRequestedAgain() {
        bng.list();
        Allocation ann = bng.allocate("ann");
        TableToken early = bng.token();
        pool.loseWrites();

        bng.list(early);
        assertThat(bng.call().wantsTable()).isTrue();
        assertThat(pool.isLeased(ann)).isTrue();

        assertThat(bng.list().wantsTable()).isFalse();
        assertThat(pool.isLeased(ann)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5})
    void learningPool_givesABngNoAddressThatItNames_butServesBilling(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng first = pool.bng("bng-1");
        TestBng second = pool.bng("bng-2");
        first.list();
        first.allocate("ann");
        pool.beginLearning();

        Outcome ofBng = second.send(second.request(Identity.of("bob"), ClaimSegment.address(2), 0));
        Outcome ofBilling = pool.segment.apply(new Command.Allocate(
                ClaimSegment.POOL,
                Identity.of("joe"),
                TestSegment.NO_MAC,
                ClaimSegment.address(3),
                null,
                0,
                Attachment.NONE));

        assertThat(ofBng instanceof Outcome.Rejected refusal && refusal.reason() == Reason.SEGMENT_RECOVERING)
                .isEqualTo(level == FeatureLevel.LEVEL_5);
        assertThat(TestBng.granted(ofBilling).prefix()).isEqualTo(ClaimSegment.address(3));
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5})
    void bngThatTakesItsSessionBackFromAStandby_getsTheLease(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng first = pool.bng("bng-1");
        TestBng standby = pool.bng("standby");
        first.list();
        Allocation ann = first.allocate("ann");
        TableToken beforeTakeover = first.token();
        standby.list(ann);
        first.list(beforeTakeover, ann);
        assertThat(((AllocationRow) pool.row(ann)).attachment().gateway()).isEqualTo("standby");

        first.list(ann);
        standby.list();

        assertThat(pool.isLeased(ann)).isEqualTo(level == FeatureLevel.LEVEL_5);
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5})
    void timeThatAClockStepSkips_isNoSilence(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng bng = pool.bng("bng-1");
        bng.list();
        Allocation ann = bng.allocate("ann");
        long from = pool.segment.clock;
        pool.segment.pass(ClaimSegment.SILENCE);
        pool.segment.apply(new ExpiryCommand.SkipTime(from));

        pool.run(600);
        assertThat(pool.isLeased(ann)).isEqualTo(level == FeatureLevel.LEVEL_5);

        pool.run(ClaimSegment.SILENCE);
        assertThat(pool.isLeased(ann)).isFalse();
    }

    /** A pool group can lead the release of an unused offer in one pool to the subscriber's running session in another. */
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5})
    void releaseWithoutAnAddress_whoseTokenIsOfALaterGrant_freesNothing(int level) {
        ClaimSegment pool = new ClaimSegment(level);
        TestBng bng = pool.bng("bng-1");
        bng.list();
        Allocation ann = bng.allocate("ann");
        Allocation later = bng.allocate("bob");

        bng.release(ann, ann.generation(), new Token(TestSegment.SEGMENT, later.incarnation(), later.seq()));

        assertThat(pool.fill().contains(ann.prefix())).isEqualTo(level == FeatureLevel.LEVEL_4);
    }

    @Test
    void waiverOfOneBng_keepsThePoolWaitingForAnother() {
        bng.list();
        bng.allocate("ann");
        TestBng other = pool.bng("bng-2");
        other.list();
        other.allocate("bob");
        segment.accepted(new LearningCommand.Begin(POOL, 1, 0, 0, 0));
        pool.run(60, bng, other);

        segment.accepted(new SyncCommand.Waive(POOL, bng.gateway()));
        assertThat(bng.send(bng.request(Identity.of("carl"), null, 0))).isInstanceOf(Outcome.Rejected.class);

        segment.accepted(new SyncCommand.Waive(POOL, other.gateway()));
        assertThat(pool.isLeased(bng.allocate("carl"))).isTrue();
    }

    /** The node that took the table did not know the pool yet. */
    @Test
    void learningPoolThatACompleteTableHasLeftOut_asksForAnother() {
        segment.accepted(new LearningCommand.Begin(POOL, 1, 60_000, 0, 0));
        segment.pass(1);
        TableToken token = callWithoutPools(null).token();
        assertThat(callWithoutPools(bng.page(token, List.of(), List.of())).wantsTable())
                .isFalse();

        assertThat(bng.call().wantsTable()).isTrue();
    }

    /** The call that makes a table due also returns its token, so both have the same time. */
    @Test
    void sessionToEnd_isNamedOnceTheTableOfTheFirstTokenIsComplete_alsoDuringTheNextTable() {
        Allocation ann = bng.allocate("ann");
        TableToken first = bng.call().token();
        segment.accepted(new ClaimCommand.Disconnect(POOL, ann.holder(), 0));
        assertThat(bng.call().endings()).isEmpty();
        bng.list(first, ann);

        SyncCommand.Page page = new SyncCommand.Page(
                bng.token(), 99, 0, false, 0, List.of(), List.of(), List.of(), SyncCommand.Outside.NONE);

        assertThat(bng.call(page).endings())
                .extracting(SyncCommand.Ending::address)
                .containsExactly(ann.prefix());
    }

    @Test
    void sessionToEnd_isNamedToANewProcessOnceItHasSentATable() {
        bng.list();
        Allocation ann = bng.allocate("ann");
        segment.accepted(new ClaimCommand.Disconnect(POOL, ann.holder(), 0));
        segment.pass(1);
        TestBng restarted = bng.otherProcess();
        Outcome.Synchronized first = restarted.call();
        assertThat(first.endings()).isEmpty();

        assertThat(restarted.list(first.token(), ann).endings())
                .extracting(SyncCommand.Ending::address)
                .containsExactly(ann.prefix());
    }

    private Outcome.Synchronized callWithoutPools(SyncCommand.Page page) {
        return (Outcome.Synchronized) segment.apply(
                new SyncCommand.Call(bng.gateway(), 0, bng.process(), List.of(), page, FeatureLevel.LEVEL_5));
    }
}
