package io.nexus.cluster.raft.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.FakeLog;
import io.nexus.cluster.raft.RaftGroupLog.LeaderStatus;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.cluster.raft.batch.SegmentBatcher.Limits;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SegmentBatcherTest {
    private static final Limits SMALL = new Limits(8, 3, 1_000, 2, 4, Duration.ofSeconds(3), 1, Duration.ZERO);
    private static final int LARGE_BYTES = 256 << 10;

    private final FakeLog log = new FakeLog();
    private final Hand proposer = new Hand();
    private final Hand replies = new Hand();
    private final Answers answers = new Answers(true);
    private OptionalLong now = OptionalLong.of(1_000);
    private TimestampSource timestamps = () -> now;

    /* --------------- batching --------------- */

    @Test
    void offer_idle_proposesAtOnce() {
        SegmentBatcher batcher = batcher(SMALL);

        batcher.offer(attempt(1));
        proposer.run();
        batcher.offer(attempt(2));
        proposer.run();

        assertThat(ids()).containsExactly(List.of(1L), List.of(2L));
    }

    @Test
    void offer_nobodyCalls_goesAlongWithWhatIsCalled_orWhenWoken() {
        SegmentBatcher batcher = batcher(new Limits(8, 3, 1_000, 2, 4, Duration.ofSeconds(3), 3, Duration.ZERO));
        Answers own = new Answers(false);

        offerApart(batcher, 1);
        batcher.offer(attempt(2, Duration.ofSeconds(30), own));
        log.apply(0);
        proposer.run();
        assertThat(ids()).as("an answer is no reason to leave").hasSize(1);
        batcher.offer(attempt(3));
        proposer.run();
        assertThat(ids()).containsExactly(List.of(1L), List.of(2L, 3L));
        log.apply(1);

        batcher.offer(attempt(4, Duration.ofSeconds(30), own));
        proposer.run();
        assertThat(ids()).hasSize(2);
        batcher.wake();
        proposer.run();
        assertThat(ids()).hasSize(3);
        log.apply(2);

        batcher.offer(attempt(5, Duration.ofSeconds(30), own));
        proposer.run();
        assertThat(ids()).as("nobody has called since the last one").hasSize(4);
    }

    @Test
    void offer_twoUnderWay_gathersUntilOneIsAnswered() {
        SegmentBatcher batcher = batcher(SMALL);
        offerApart(batcher, 1, 2);

        IntStream.rangeClosed(3, 7).forEach(i -> batcher.offer(attempt(i)));
        proposer.run();
        assertThat(log.proposals()).hasSize(2);
        log.apply(0);
        proposer.run();

        assertThat(ids()).containsExactly(List.of(1L), List.of(2L), List.of(3L, 4L, 5L));
        assertThat(batcher.queued()).isEqualTo(2);
        assertThat(batcher.inFlight()).isEqualTo(2);
    }

    @Test
    void offer_oneUnderWay_onlyAFullBatchLeavesBesideIt() {
        SegmentBatcher batcher = batcher(new Limits(8, 3, 1_000, 2, 4, Duration.ofSeconds(3), 3, Duration.ZERO));
        offerApart(batcher, 1, 2, 3);
        assertThat(ids()).containsExactly(List.of(1L));

        offerApart(batcher, 4, 5);
        assertThat(ids()).containsExactly(List.of(1L), List.of(2L, 3L, 4L));
        log.apply(0);
        proposer.run();
        assertThat(ids()).as("the other is still under way").hasSize(2);
        log.apply(1);
        proposer.run();
        assertThat(ids()).containsExactly(List.of(1L), List.of(2L, 3L, 4L), List.of(5L));
    }

    @Test
    void batch_endsWithACommandThatRecordsLostWrites() {
        SegmentBatcher batcher = batcher(SMALL);

        batcher.offer(attempt(1));
        batcher.offer(attempt(2, new LearningCommand.Begin(1, 7, 0, 0, 0), Duration.ofSeconds(30), answers));
        batcher.offer(attempt(3));
        proposer.run();

        assertThat(ids()).containsExactly(List.of(1L, 2L), List.of(3L));
    }

    @Test
    void batch_bytesAtLimit_isClosed() {
        int size = CommandCodec.encode(command(1)).length;
        SegmentBatcher batcher = batcher(new Limits(100, 50, 2 * size, 2, 4, Duration.ofSeconds(3), 1, Duration.ZERO));

        IntStream.rangeClosed(1, 5).forEach(i -> batcher.offer(attempt(i)));
        proposer.run();

        assertThat(ids()).containsExactly(List.of(1L, 2L), List.of(3L, 4L));
    }

    @Test
    void batch_oneCommandOverLimit_goesAlone() {
        SegmentBatcher batcher = batcher(new Limits(100, 50, 1, 2, 4, Duration.ofSeconds(3), 1, Duration.ZERO));

        batcher.offer(attempt(1));
        proposer.run();

        assertThat(ids()).containsExactly(List.of(1L));
    }

    @Test
    void stamp_clockGoesBack_staysWhereItWas() {
        SegmentBatcher batcher = batcher(SMALL);

        batcher.offer(attempt(1));
        proposer.run();
        now = OptionalLong.of(500);
        batcher.offer(attempt(2));
        proposer.run();

        assertThat(log.proposals())
                .extracting(proposal -> proposal.batch().stampMillis())
                .containsExactly(1_000L, 1_000L);
    }

    @Test
    void stamp_readFails_refusesTheQueue_andEndsTheRound() {
        timestamps = () -> OptionalLong.of(now.orElseThrow());
        SegmentBatcher batcher = batcher(SMALL);
        now = OptionalLong.empty();
        offerApart(batcher, 1);
        now = OptionalLong.of(1_000);
        offerApart(batcher, 2);
        replies.run();

        assertThat(answers.refused).containsExactly("1 NOT_READY");
        assertThat(ids()).containsExactly(List.of(2L));
    }

    @Test
    void stamp_clockNotKnownToBeRight_nothingIsProposed() {
        SegmentBatcher batcher = batcher(SMALL);
        now = OptionalLong.empty();

        batcher.offer(attempt(1));
        proposer.run();
        replies.run();

        assertThat(log.proposals()).isEmpty();
        assertThat(answers.refused).containsExactly("1 NOT_READY");
    }

    @Test
    void answer_applied_goesToEachCommandByPosition() {
        SegmentBatcher batcher = batcher(SMALL);
        batcher.offer(attempt(1));
        batcher.offer(attempt(2));
        proposer.run();

        log.apply(0);

        assertThat(answers.decided).containsExactly("1 -> 1@1", "2 -> 2@1");
    }

    @Test
    void answer_toALargeBatch_leavesTheApplyingThread() {
        SegmentBatcher batcher = batcher(SegmentBatcher.Limits.DEFAULT);
        for (int id = 1; id <= 5; id++) {
            batcher.offer(attempt(id));
        }
        proposer.run();

        log.apply(0);
        assertThat(answers.decided).as("before the reply executor ran").isEmpty();
        replies.run();

        assertThat(answers.decided).hasSize(5);
    }

    /* --------------- bounds --------------- */

    @Test
    void offer_queueFull_isOverloadedUntilThereIsRoom() {
        SegmentBatcher batcher = batcher(SMALL);
        offerApart(batcher, 1, 2);
        IntStream.rangeClosed(3, 10).forEach(i -> batcher.offer(attempt(i)));

        batcher.offer(attempt(11));
        assertThat(answers.refused).containsExactly("11 OVERLOADED");
        log.apply(0);
        proposer.run();
        batcher.offer(attempt(12));
        answerAll(batcher);

        assertThat(answers.refused).containsExactly("11 OVERLOADED");
        assertThat(answers.decided).hasSize(11);
    }

    @Test
    void offer_waitLongerThanDeadline_isOverloadedWithEstimate() {
        SegmentBatcher batcher = batcher(SMALL);
        batcher.offer(attempt(1));
        proposer.run();
        log.apply(0);
        offerApart(batcher, 2, 3);
        IntStream.rangeClosed(4, 6).forEach(i -> batcher.offer(attempt(i)));

        batcher.offer(attempt(7, Duration.ofNanos(1)));
        batcher.offer(attempt(8));

        assertThat(answers.refused).containsExactly("7 OVERLOADED");
        assertThat(answers.retryAfterMillis).isBetween(50L, 5_000L);
    }

    @Test
    void offer_tooManyBatchesNeverAnswered_isNotReady() {
        SegmentBatcher batcher = batcher(SMALL);
        for (int i = 1; i <= 4; i++) {
            batcher.offer(attempt(i));
            proposer.run();
            batcher.failTimedOutBatches(later());
            replies.run();
        }
        assertThat(answers.refused).containsExactly("1 UNKNOWN", "2 UNKNOWN", "3 UNKNOWN", "4 UNKNOWN");

        batcher.offer(attempt(5));
        proposer.run();
        replies.run();
        assertThat(answers.refused).contains("5 NOT_READY");

        log.apply(0);
        batcher.offer(attempt(6));
        proposer.run();
        assertThat(ids()).contains(List.of(6L));
    }

    /* --------------- large commands --------------- */

    @Test
    void smallCommands_takeTurnsWithLargeOnes_insteadOfWaitingBehindAll() {
        SegmentBatcher batcher = batcher(Limits.DEFAULT);
        IntStream.rangeClosed(1, 4).forEach(i -> batcher.offer(large(i, Duration.ofSeconds(30))));
        proposer.run();

        offerApart(batcher, 5, 6);
        log.apply(0);
        proposer.run();
        offerApart(batcher, 7);
        answerAll(batcher);

        assertThat(ids())
                .containsExactly(List.of(1L), List.of(5L, 6L), List.of(2L), List.of(7L), List.of(3L), List.of(4L));
    }

    @Test
    void largeCommand_neverOvertakesASmallOne() {
        SegmentBatcher batcher = batcher(SMALL);
        IntStream.rangeClosed(1, 4).forEach(i -> batcher.offer(attempt(i)));
        batcher.offer(large(5, Duration.ofSeconds(30)));
        proposer.run();

        assertThat(ids()).containsExactly(List.of(1L, 2L, 3L), List.of(4L));
    }

    @Test
    void largeCommands_beyondTheLimitInBytes_areOverloaded_butLeaveRoomForSmallOnes() {
        SegmentBatcher batcher = batcher(Limits.DEFAULT);
        int fitting = (8 << 20) / LARGE_BYTES;
        IntStream.rangeClosed(1, fitting + 1).forEach(i -> batcher.offer(large(i, Duration.ofSeconds(30))));
        batcher.offer(attempt(100));
        assertThat(answers.refused).containsExactly((fitting + 1) + " OVERLOADED");

        proposer.run();
        batcher.offer(large(101, Duration.ofSeconds(30)));
        assertThat(answers.refused).as("a proposed command has left room").hasSize(1);

        batcher.close();
        proposer.run();
        replies.run();
        assertThat(answers.refused).contains("100 CLOSED", "101 CLOSED");
        assertThat(batcher.queued()).isZero();
    }

    @Test
    void waitEstimate_countsALogEntryForEachLargeCommand_butOnlyForLargeOnes() {
        SegmentBatcher batcher = batcher(Limits.DEFAULT);
        offerApart(batcher, 1);
        log.apply(0);
        batcher.offer(large(2, Duration.ofSeconds(30)));

        batcher.offer(large(3, Duration.ofNanos(1)));
        batcher.offer(attempt(4, Duration.ofNanos(1)));

        assertThat(answers.refused).containsExactly("3 OVERLOADED");
    }

    /* --------------- refusals --------------- */

    @Test
    void offer_notLeader_isRefusedWithHint() {
        log.standing(LeaderStatus.NOT_LEADER);
        SegmentBatcher batcher = batcher(SMALL);

        batcher.offer(attempt(1));

        assertThat(answers.refused).containsExactly("1 NOT_LEADER");
        assertThat(answers.hint).isEqualTo("leader");
    }

    @Test
    void wake_leadershipLost_refusesQueue() {
        SegmentBatcher batcher = batcher(SMALL);
        offerApart(batcher, 1, 2);
        batcher.offer(attempt(3));
        batcher.offer(attempt(4));
        proposer.run();

        log.standing(LeaderStatus.NOT_LEADER);
        batcher.wake();
        proposer.run();
        log.refuse(0, SubmitFailure.UNKNOWN);
        log.refuse(1, SubmitFailure.NOT_LEADER);
        replies.run();

        assertThat(answers.refused).containsExactly("3 NOT_LEADER", "4 NOT_LEADER", "1 UNKNOWN", "2 NOT_LEADER");
    }

    @Test
    void take_deadlinePassed_isExpiredAndNotProposed() {
        SegmentBatcher batcher = batcher(SMALL);

        batcher.offer(attempt(1, Duration.ofNanos(1)));
        batcher.offer(attempt(2));
        proposer.run();
        replies.run();

        assertThat(answers.refused).containsExactly("1 EXPIRED");
        assertThat(ids()).containsExactly(List.of(2L));
    }

    @Test
    void take_withdrawn_isNeitherProposedNorAnswered() {
        SegmentBatcher batcher = batcher(SMALL);
        CommandAttempt given = attempt(1);

        batcher.offer(given);
        assertThat(given.withdraw()).isTrue();
        batcher.offer(attempt(2));
        proposer.run();
        replies.run();

        assertThat(ids()).containsExactly(List.of(2L));
        assertThat(answers.refused).isEmpty();
    }

    @Test
    void withdraw_proposed_isTooLate() {
        SegmentBatcher batcher = batcher(SMALL);
        CommandAttempt given = attempt(1);

        batcher.offer(given);
        proposer.run();

        assertThat(given.withdraw()).isFalse();
    }

    @Test
    void expire_noAnswerInTime_isUnknownAndTheLateAnswerIsDropped() {
        SegmentBatcher batcher = batcher(SMALL);
        batcher.offer(attempt(1));
        proposer.run();

        batcher.failTimedOutBatches(System.nanoTime());
        replies.run();
        assertThat(answers.refused).isEmpty();
        batcher.failTimedOutBatches(later());
        log.apply(0);
        replies.run();

        assertThat(answers.refused).containsExactly("1 UNKNOWN");
        assertThat(answers.decided).isEmpty();
        assertThat(batcher.inFlight()).isZero();
    }

    @Test
    void close_queued_isClosed() {
        SegmentBatcher batcher = batcher(SMALL);
        offerApart(batcher, 1, 2);
        batcher.offer(attempt(3));

        batcher.close();
        proposer.run();
        batcher.offer(attempt(4));
        log.apply(0);
        replies.run();

        assertThat(answers.refused).containsExactlyInAnyOrder("3 CLOSED", "4 CLOSED");
        assertThat(answers.decided).containsExactly("1 -> 1@1");
    }

    /* --------------- parts --------------- */

    private void offerApart(SegmentBatcher batcher, long... ids) {
        for (long id : ids) {
            batcher.offer(attempt(id));
            proposer.run();
        }
    }

    private void answerAll(SegmentBatcher batcher) {
        for (int answered = 1; batcher.inFlight() > 0; answered++) {
            log.apply(answered);
            proposer.run();
        }
        replies.run();
    }

    private SegmentBatcher batcher(Limits limits) {
        return new SegmentBatcher(
                1,
                log,
                proposer,
                new BatchScheduler(
                        (task, nanos) -> proposer.execute(task), System::nanoTime, limits.maxLinger(), () -> 1, 1),
                replies,
                timestamps,
                limits,
                new ConsensusMetrics(new Meters()));
    }

    private List<List<Long>> ids() {
        return log.proposals().stream().map(FakeLog.Proposal::ids).toList();
    }

    private CommandAttempt attempt(long id) {
        return attempt(id, Duration.ofSeconds(30));
    }

    private CommandAttempt attempt(long id, Duration time) {
        return attempt(id, time, answers);
    }

    private static CommandAttempt attempt(long id, Duration time, Answers answers) {
        return attempt(id, command(id), time, answers);
    }

    private static CommandAttempt attempt(long id, Command command, Duration time, Answers answers) {
        return new CommandAttempt(
                1,
                new Envelope(id, command),
                CommandCodec.encode(command),
                System.nanoTime() + time.toNanos(),
                answers);
    }

    /** The batcher takes a command's size from its encoded form, which the fake log does not read. */
    private CommandAttempt large(long id, Duration time) {
        return new CommandAttempt(
                1, new Envelope(id, command(id)), new byte[LARGE_BYTES], System.nanoTime() + time.toNanos(), answers);
    }

    private static Command command(long id) {
        return new Command.FindPool("pool-" + id);
    }

    private static long later() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(4);
    }

    /** Runs tasks when told to. */
    private static final class Hand implements Executor {
        private final Queue<Runnable> tasks = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        void run() {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        }
    }

    private static final class Answers implements CommandAttempt.Callback {
        private final List<String> decided = new ArrayList<>();
        private final List<String> refused = new ArrayList<>();
        private String hint = "";
        private long retryAfterMillis;
        private final boolean isCaller;

        Answers(boolean isCaller) {
            this.isCaller = isCaller;
        }

        @Override
        public boolean hasCaller() {
            return isCaller;
        }

        @Override
        public void applied(CommandAttempt attempt, CommandResult answer) {
            decided.add(attempt.envelope().commandId() + " -> " + ((Outcome.Rejected) answer.outcome()).detail() + "@"
                    + answer.token().seq());
        }

        @Override
        public void refused(CommandAttempt attempt, SubmitRefusal refusal) {
            refused.add(attempt.envelope().commandId() + " " + refusal.failure());
            retryAfterMillis = refusal.retryAfterMillis();
            hint = refusal.leaderHint() == null ? hint : refusal.leaderHint();
        }
    }
}
