package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.TestSegment.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway restarts: everything that was given through it is released by one command. */
class GatewayReleaseTest {
    private static final PoolTerms HELD =
            new PoolTerms(AllocPolicy.ROTATE, HoldPolicy.STRICT, 3_600, 0, 0, 60, 0, 86_400, false, Thresholds.NONE);

    private TestSegment segment = new TestSegment();

    /** A /24 of which the release of a gateway changes so many rows in a batch. */
    private void pool(int rowsPerBatch, PoolTerms terms) {
        segment = new TestSegment(rowsPerBatch);
        segment.with(1, TestSegment.with(spec("10.0.0.0/24", 32, 0), terms));
    }

    private static Command.Allocate through(String gateway, String subscriber) {
        return at(gateway, subscriber, null);
    }

    private static Command.Allocate at(String gateway, String subscriber, Prefix prefix) {
        return new Command.Allocate(
                1, Identity.of(subscriber), TestSegment.NO_MAC, prefix, null, 0, new Attachment(gateway, "1/1"));
    }

    private List<Allocation> sessions(String gateway, int count) {
        List<Allocation> given = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            given.add(segment.allocation(through(gateway, gateway + "/" + i)));
        }
        segment.pass(10);
        return given;
    }

    private static Command.ReleaseGateway release(String gateway) {
        return new Command.ReleaseGateway(1, gateway, 0, Command.ReleaseGateway.UNDIVIDED);
    }

    private long leftToDo() {
        return CutoffsRow.in(segment.rows, 1).left();
    }

    private void finish() {
        segment.accepted(new Command.FinishRelease(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 100})
    void release_freesWhatTheGatewayHad_andNothingElse(int rowsPerBatch) {
        pool(rowsPerBatch, TestSegment.FORGETFUL);
        sessions("bng-1", 20);
        sessions("bng-2", 3);

        Accepted released = segment.accepted(release("bng-1"));

        assertThat(released).isEqualTo(Accepted.counted(20));
        segment.rejected(TestSegment.release(1, "bng-1/7"), Reason.NO_SUCH_ALLOCATION);
        segment.rejected(TestSegment.renew(1, "bng-1/8", 60), Reason.NO_SUCH_ALLOCATION);
        segment.accepted(TestSegment.release(1, "bng-2/2"));
        segment.expireDue();
        assertThat(leftToDo()).isZero();
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(2);
    }

    @Test
    void release_repeated_answersTheSame_andLeavesWhatWasGivenSince() {
        pool(4, TestSegment.FORGETFUL);
        sessions("bng-1", 20);
        segment.accepted(77, release("bng-1"));
        segment.allocation(through("bng-1", "bng-1/3"));

        assertThat(segment.accepted(77, release("bng-1"))).isEqualTo(Accepted.counted(20));
        segment.expireDue();
        segment.restart();

        assertThat(segment.accepted(77, release("bng-1"))).isEqualTo(Accepted.counted(20));
        segment.rejected(77, release("bng-2"), Reason.REQUEST_ID_REUSED);
        assertThat(segment.accepted(release("bng-1"))).isEqualTo(Accepted.counted(1));
    }

    @Test
    void release_ofManySessions_changesFewRowsAtATime_butEveryOneIsOver() {
        pool(4, TestSegment.FORGETFUL);
        List<Allocation> given = sessions("bng-1", 50);
        segment.accepted(release("bng-1"));
        assertThat(leftToDo()).isEqualTo(50);

        finish();

        assertThat(leftToDo()).isEqualTo(46);
        // One that is not yet looked at: by its owner, by somebody who asks for its address, and again by its owner.
        Prefix last = given.get(49).prefix();
        assertThat(segment.allocation(at("bng-2", "other", last)).prefix()).isEqualTo(last);
        segment.rejected(at("bng-1", "bng-1/49", last), Reason.ADDRESS_TAKEN);
        assertThat(leftToDo()).isEqualTo(45);
        segment.restart();
        segment.expireDue();
        assertThat(leftToDo()).isZero();
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(1);
    }

    @Test
    void release_obeysTheHoldOfThePool_fromTheTimeOfTheCommand() {
        pool(4, HELD);
        List<Allocation> given = sessions("bng-1", 10);
        segment.accepted(release("bng-1"));
        segment.pass(3_000);

        segment.rejected(at("bng-2", "other", given.get(9).prefix()), Reason.ADDRESS_HELD);
        assertThat(segment.allocation(through("bng-2", "bng-1/9")).prefix())
                .isEqualTo(given.get(9).prefix());
        segment.pass(700); // more than an hour after the command, less than one after the row was changed

        assertThat(segment.allocation(at("bng-2", "other", given.get(8).prefix()))
                        .prefix())
                .isEqualTo(given.get(8).prefix());
    }

    @Test
    void release_isNotedInTheHistory_withTheTimeOfTheCommand() {
        pool(4, TestSegment.FORGETFUL);
        sessions("bng-1", 9);
        long then = segment.clock;
        segment.accepted(release("bng-1"));
        segment.pass(60);
        segment.expireDue();

        List<String> noted = new ArrayList<>();
        segment.rows.scan(RowKeys.allOf(RowKeys.HISTORY), (key, value) -> {
            HistoryRow row = HistoryRow.decode(value);
            noted.add(RowKeys.endedAtMillis(key) - then + " " + row.reason());
        });
        assertThat(noted).hasSize(9).containsOnly("0 " + EndReason.GATEWAY_RELEASED);
    }

    @Test
    void allocateInAFullPool_whileAReleaseIsCarriedOut_isNotToldThatItIsFull() {
        pool(4, TestSegment.FORGETFUL);
        sessions("bng-1", 253);
        segment.rejected(through("bng-2", "late"), Reason.POOL_EXHAUSTED);
        segment.accepted(release("bng-1"));

        segment.allocation(through("bng-2", "late"));
    }

    @Test
    void allocateInAPoolWhereAllIsHeld_isToldSoOnlyOnceThatIsKnown() {
        pool(4, HELD);
        sessions("bng-1", 253);
        segment.accepted(release("bng-1"));

        segment.rejected(through("bng-2", "late"), Reason.OVERLOADED);
        segment.rejected(new Command.SealPool(1), Reason.OVERLOADED);
        while (leftToDo() > 0) {
            finish();
        }

        segment.rejected(through("bng-2", "late"), Reason.POOL_EXHAUSTED);
        segment.accepted(new Command.SealPool(1));
    }

    @Test
    void allocate_repeatedAfterItsGatewayWasReleased_getsItsFirstAnswer() {
        pool(4, TestSegment.FORGETFUL);
        Allocation first = segment.allocation(500, through("bng-1", "walter"));
        sessions("bng-1", 10);
        segment.accepted(release("bng-1"));

        assertThat(segment.allocation(500, through("bng-1", "walter")).prefix()).isEqualTo(first.prefix());
        assertThat(segment.accepted(release("bng-1"))).isEqualTo(Accepted.counted(0));
    }

    @Test
    void release_inABatch_freesWhatCameBefore_notWhatComesAfter() {
        pool(4, TestSegment.FORGETFUL);
        sessions("bng-1", 10);

        List<Outcome> outcomes = segment.applyAll(
                through("bng-1", "before"), release("bng-1"), through("bng-1", "after"), release("bng-2"));

        assertThat(outcomes.get(1)).isEqualTo(Accepted.counted(11));
        segment.expireDue();
        segment.rejected(TestSegment.release(1, "before"), Reason.NO_SUCH_ALLOCATION);
        segment.accepted(TestSegment.release(1, "after"));
    }

    @Test
    void release_twiceWhileTheFirstIsCarriedOut_countsEachSessionOnce() {
        pool(4, TestSegment.FORGETFUL);
        sessions("bng-1", 20);
        assertThat(segment.accepted(release("bng-1"))).isEqualTo(Accepted.counted(20));
        segment.pass(1);
        for (int i = 0; i < 7; i++) {
            segment.accepted(through("bng-1", "new/" + i));
        }

        assertThat(segment.accepted(release("bng-1"))).isEqualTo(Accepted.counted(7));
        segment.restart();
        segment.expireDue();

        assertThat(segment.engine.pool(1).allocated()).isZero();
    }

    @Test
    void release_ofAUnitThatAnotherGatewayTookOver_leavesItAlone() {
        pool(4, TestSegment.FORGETFUL);
        sessions("bng-1", 6);
        segment.accepted(through("bng-2", "bng-1/0")); // the subscriber moved to another gateway

        assertThat(segment.accepted(release("bng-1"))).isEqualTo(Accepted.counted(5));
        segment.expireDue();

        segment.accepted(TestSegment.release(1, "bng-1/0"));
    }

    @Test
    void release_withoutAName_isRefused() {
        pool(4, TestSegment.FORGETFUL);

        segment.rejected(release(""), Reason.INVALID_FIELD);
        segment.rejected(
                new Command.ReleaseGateway(9, "bng-1", 0, Command.ReleaseGateway.UNDIVIDED), Reason.NO_SUCH_POOL);
    }

    @Test
    void steps_stayBounded_howeverManySessionsThereAre() {
        pool(16, TestSegment.FORGETFUL);
        sessions("bng-1", 200);
        segment.accepted(release("bng-1"));

        int steps = 0;
        while (leftToDo() > 0) {
            Envelope next = new Envelope(segment.newId(), new Command.FinishRelease(1));
            assertThat(segment.applyAll(List.of(next)).updates()).hasSizeLessThanOrEqualTo(3 * 16 + 3);
            steps++;
        }
        assertThat(steps).isEqualTo(13);
    }

    /** A segment that was rebuilt from an older copy may hear of it before the release is carried out. */
    @Test
    void whatThePoolGaveUpMeanwhile_countsAsReleased() {
        pool(4, TestSegment.FORGETFUL);
        sessions("bng-1", 20);
        segment.accepted(at("bng-1", "stays", TestSegment.address("10.0.0.200")));
        segment.pass(10);
        segment.accepted(release("bng-1"));
        PoolEntry pool = Objects.requireNonNull(segment.engine.pool(1)).entry();
        PoolSpec upper =
                pool.spec().shrinkingTo(TestSegment.prefix("10.0.0.128/25")).shrunk();

        segment.accepted(new Command.OpenPool(pool.changed(upper)));

        assertThat(leftToDo()).isEqualTo(1);
        segment.restart();
        segment.expireDue();
        assertThat(leftToDo()).isZero();
        assertThat(segment.engine.pool(1).allocated()).isZero();
    }
}
