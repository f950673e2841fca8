package io.nexus.api.raft.batch;

import io.nexus.api.common.concurrent.CoalescingTask;
import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.RaftGroupLog;
import io.nexus.api.raft.RaftGroupLog.Standing;
import io.nexus.api.raft.SubmitFailure;
import io.nexus.api.raft.SubmitRefusal;
import io.nexus.api.raft.TimestampSource;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.ratis.BatchMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Collects the commands of one segment into batches on its owner. Batching is natural: an idle segment proposes at
 * once, a busy one takes what has gathered until the next wave ({@link BatchScheduler}). A second
 * batch leaves beside the first only if it is full: an entry costs the same whatever is in it.
 *
 * <p>Threads: {@link #offer} may be called by any; batches are formed on the proposer, by one thread at a time; answers
 * leave on the reply executor, never on the thread that Ratis answers on. Nothing blocks the caller. Bounds: the queue,
 * the batch, the batches under way, and the batches that Ratis never answered.
 */
public final class SegmentBatcher {
    private final int segment;
    private final RaftGroupLog log;
    private final Executor replies;
    private final TimestampSource stamps;
    private final Limits limits;
    private final ConsensusMetrics metrics;

    private final AttemptQueue queue;

    private final CoalescingTask stepping;
    private final BatchScheduler waves;
    /** Also the segment's name in the waves: always the same object. */
    private final Runnable waking = this::wake;
    /** The next wave wakes us: until then more commands change nothing, unless they fill a batch. */
    private volatile boolean awaitsWave;
    /** Batches that the log has not answered, those given up among them. */
    private final Set<Flight> flights = ConcurrentHashMap.newKeySet();

    private final AtomicInteger inFlight = new AtomicInteger();
    /** Moving average of the time from proposal to answer; 0: not known yet. */
    private volatile long batchNanos;

    /** Somebody called since the last command of our own: he or another will call again soon. */
    private volatile boolean called;

    private volatile boolean closed;
    /** Of the proposer thread: the stamps of one leader never go back. */
    private long lastStampMillis;

    SegmentBatcher(
            int segment,
            RaftGroupLog log,
            Executor proposer,
            BatchScheduler waves,
            Executor replies,
            TimestampSource stamps,
            Limits limits,
            ConsensusMetrics metrics) {
        this.segment = segment;
        this.log = log;
        this.replies = replies;
        this.stamps = stamps;
        this.limits = limits;
        this.metrics = metrics;
        this.waves = waves;
        this.queue = new AttemptQueue(waves);
        this.stepping = new CoalescingTask(proposer, this::step, () -> {
            closed = true;
            refuseQueue(SubmitRefusal.of(SubmitFailure.CLOSED));
        });
    }

    /**
     * @param queueMax commands that wait
     * @param batchCommandsMax commands in one log entry
     * @param batchBytesMax encoded bytes of the commands in one log entry, unless one command alone is larger
     * @param inFlightMax batches under way
     * @param unansweredMax batches without an answer, given up or not: beyond them the group counts as not ready
     * @param answerTimeout after which the outcome of a batch is unknown
     * @param besideMin commands that a batch must have to leave while another is under way
     * @param gatherMax a batch waits so long at most for callers who were just answered
     */
    public record Limits(
            int queueMax,
            int batchCommandsMax,
            int batchBytesMax,
            int inFlightMax,
            int unansweredMax,
            Duration answerTimeout,
            int besideMin,
            Duration gatherMax) {
        public static final Limits DEFAULT =
                new Limits(8_192, 512, 128 << 10, 2, 4, Duration.ofSeconds(3), 512, Duration.ofMillis(30));
    }

    int segment() {
        return segment;
    }

    public int queued() {
        return queue.size();
    }

    public int inFlight() {
        return inFlight.get();
    }

    /**
     * Takes the attempt, which is answered once; any thread, never blocks. What has no caller goes along with the next
     * command that has one, if there was one lately, or when somebody wakes this.
     */
    public void offer(CommandAttempt attempt) {
        Standing standing = closed ? Standing.CLOSED : log.standing();
        if (standing != Standing.READY) {
            attempt.refused(SubmitRefusal.of(standing.failure(), log.leader()));
            return;
        }
        int ahead = queue.announce(attempt);
        boolean leaves = attempt.hasCaller() || !called;
        called = attempt.hasCaller();
        long waitNanos = waitNanos(ahead);
        if (ahead >= limits.queueMax || tooLate(attempt, ahead, waitNanos)) {
            queue.drop(attempt);
            metrics.overloaded();
            attempt.refused(SubmitRefusal.overloaded(retryAfterMillis(waitNanos)));
            return;
        }
        queue.add(attempt);
        if (ahead + 1 >= limits.besideMin || (leaves && inFlight.get() == 0 && !awaitsWave)) {
            wake(); // else the answer does, or the next wave
        }
    }

    /** Gives up the batches that the log has not answered in time; called periodically by any one thread. */
    void expire(long nowNanos) {
        for (Flight flight : flights) {
            if (nowNanos - flight.proposedNanos > limits.answerTimeout.toNanos()) {
                settle(flight, SubmitRefusal.of(SubmitFailure.UNKNOWN));
            }
        }
    }

    /** Looks at the queue again: to be called when the group's standing changed. */
    void wake() {
        stepping.wake();
    }

    /** Refuses what waits and what comes; batches under way are still answered. */
    void close() {
        closed = true;
        wake();
    }

    private void step() {
        awaitsWave = false;
        propose();
        if (!awaitsWave) {
            waves.forgo(waking);
        }
    }

    private void propose() {
        while (!queue.isEmpty()) {
            Standing standing = closed ? Standing.CLOSED : log.standing();
            if (standing != Standing.READY) {
                refuseQueue(SubmitRefusal.of(standing.failure(), log.leader()));
            } else if (isBusy()) {
                return; // the answer wakes us
            } else if (flights.size() >= limits.unansweredMax) {
                refuseQueue(SubmitRefusal.of(SubmitFailure.NOT_READY));
            } else {
                boolean isFull = queue.size() >= limits.besideMin;
                long wave = isFull ? 0 : waves.admits(waking);
                if (!isFull && wave == 0) {
                    awaitsWave = true;
                    return;
                }
                proposeAt(stamps.millis(), wave);
            }
        }
    }

    private boolean isBusy() {
        int under = inFlight.get();
        return under >= limits.inFlightMax || (under > 0 && queue.size() < limits.besideMin);
    }

    private void proposeAt(OptionalLong stamp, long wave) {
        if (stamp.isPresent()) {
            propose(takeBatch(), stamp.getAsLong(), wave);
        } else {
            refuseQueue(SubmitRefusal.of(SubmitFailure.NOT_READY));
            waves.answered(wave, 0);
        }
    }

    private List<CommandAttempt> takeBatch() {
        List<CommandAttempt> batch = new ArrayList<>(Math.min(queue.size(), limits.batchCommandsMax));
        List<CommandAttempt> expired = new ArrayList<>();
        long now = System.nanoTime();
        int bytes = 0;
        CommandAttempt next = queue.peek();
        while (next != null && batch.size() < limits.batchCommandsMax) {
            int size = next.encoded().length;
            if (!batch.isEmpty() && bytes + size > limits.batchBytesMax) {
                break;
            }
            queue.poll();
            if (next.deadlineNanos() - now <= 0) {
                withdraw(next, expired);
            } else if (next.take()) {
                batch.add(next);
                bytes += size;
            }
            next = queue.peek();
        }
        refuse(expired, SubmitRefusal.of(SubmitFailure.EXPIRED));
        return batch;
    }

    private static void withdraw(CommandAttempt attempt, List<CommandAttempt> to) {
        if (attempt.withdraw()) {
            to.add(attempt);
        }
    }

    private void propose(List<CommandAttempt> attempts, long stampMillis, long wave) {
        if (attempts.isEmpty()) {
            waves.answered(wave, 0);
            return;
        }
        lastStampMillis = Math.max(lastStampMillis, stampMillis);
        List<Envelope> envelopes = new ArrayList<>(attempts.size());
        attempts.forEach(attempt -> envelopes.add(attempt.envelope()));
        Flight flight = new Flight(attempts, wave);
        inFlight.incrementAndGet();
        flights.add(flight);
        log.propose(new Batch(lastStampMillis, envelopes), flight);
    }

    /** The end of a batch for its commands: from the log or, if that comes first, from the timer. */
    private void settle(Flight flight, SubmitRefusal refusal) {
        if (!flight.settled.compareAndSet(false, true)) {
            return;
        }
        inFlight.decrementAndGet();
        waves.answered(flight.wave, 0);
        wake();
        metrics.batch(flight.attempts.size(), refusal.unknown() ? "unknown" : "refused");
        refuse(flight.attempts, refusal);
    }

    private void settle(Flight flight, BatchMessage.Result result) {
        if (!flight.settled.compareAndSet(false, true)) {
            return; // given up: the same command ids are under way again
        }
        long now = System.nanoTime();
        long nanos = now - flight.proposedNanos;
        batchNanos = batchNanos == 0 ? nanos : (batchNanos * 7 + nanos) / 8;
        inFlight.decrementAndGet();
        waves.answered(flight.wave, flight.callers());
        if (queue.hasCallers()) {
            wake(); // else whoever calls next does: he sees that no batch is under way
        }
        metrics.batch(flight.attempts.size(), "applied");
        metrics.batchTime(nanos);
        metrics.stages(flight.attempts.get(0).sinceNanos(), flight.proposedNanos, result, now);
        replies.execute(() -> {
            for (int i = 0; i < flight.attempts.size(); i++) {
                flight.attempts
                        .get(i)
                        .decided(new CommandResult(result.outcomes().get(i), result.token()));
            }
        });
    }

    private void refuseQueue(SubmitRefusal refusal) {
        List<CommandAttempt> attempts = new ArrayList<>();
        for (CommandAttempt next = queue.poll(); next != null; next = queue.poll()) {
            withdraw(next, attempts);
        }
        refuse(attempts, refusal);
    }

    private void refuse(List<CommandAttempt> attempts, SubmitRefusal refusal) {
        if (!attempts.isEmpty()) {
            replies.execute(() -> attempts.forEach(attempt -> attempt.refused(refusal)));
        }
    }

    private long waitNanos(int ahead) {
        return (ahead / limits.batchCommandsMax + 1) * batchNanos;
    }

    /** A command that cannot be proposed before its deadline would only lengthen the queue. */
    private boolean tooLate(CommandAttempt attempt, int ahead, long waitNanos) {
        return ahead >= limits.batchCommandsMax && waitNanos > attempt.deadlineNanos() - System.nanoTime();
    }

    private static long retryAfterMillis(long waitNanos) {
        return Math.min(5_000, Math.max(50, waitNanos / 1_000_000));
    }

    /** A batch under way. */
    private final class Flight implements RaftGroupLog.AnswerSink {
        private final List<CommandAttempt> attempts;
        private final long proposedNanos = System.nanoTime();
        private final AtomicBoolean settled = new AtomicBoolean();
        private final long wave;

        Flight(List<CommandAttempt> attempts, long wave) {
            this.attempts = attempts;
            this.wave = wave;
        }

        int callers() {
            int callers = 0;
            for (CommandAttempt attempt : attempts) {
                callers += attempt.hasCaller() ? 1 : 0;
            }
            return callers;
        }

        @Override
        public void applied(BatchMessage.Result result) {
            flights.remove(this);
            settle(this, result);
        }

        @Override
        public void refused(SubmitRefusal refusal) {
            flights.remove(this);
            settle(this, refusal);
        }
    }
}
