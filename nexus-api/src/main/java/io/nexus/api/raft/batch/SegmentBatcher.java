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
 * Collects the commands of one segment into batches on its leader; each batch becomes one log entry. An idle segment
 * proposes a command immediately. A busy one proposes the commands that have accumulated when {@link BatchScheduler}
 * admits it to the next round. A second batch joins one in flight only if it is full, because an entry has a high fixed
 * cost.
 *
 * <p>Any thread may call {@link #offer}, which never blocks. Batches are built on the proposer executor, by one thread
 * at a time. Their results are delivered on the reply executor, never on a Ratis thread. {@link Limits} bounds the
 * queue, the batch size, the batches in flight and the batches that Ratis has not responded to.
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
    /** The scheduler identifies the segment by this callback, so it must always be the same object. */
    private final Runnable waking = this::wake;
    /** True while the batcher waits for the next round. New commands then wake it only if they fill a batch. */
    private volatile boolean awaitsWave;
    /** The batches that the log has not responded to, including those that have timed out. */
    private final Set<Flight> flights = ConcurrentHashMap.newKeySet();

    private final AtomicInteger inFlight = new AtomicInteger();
    /** Moving average of the time from proposal to response; 0 before the first response. */
    private volatile long batchNanos;

    /** Whether the most recently offered command came from a client, which suggests that another will follow soon. */
    private volatile boolean called;

    private volatile boolean closed;
    /** Keeps the timestamps of this batcher's entries from decreasing. Used only on the proposer executor. */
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
     * The size and time limits of batching.
     *
     * @param queueMax the maximum number of queued commands
     * @param batchCommandsMax the maximum number of commands in one log entry
     * @param batchBytesMax the maximum encoded size of the commands in one log entry; a single command may exceed it
     * @param inFlightMax the maximum number of batches in flight
     * @param unansweredMax the number of batches without a response, including timed-out ones, at which the batcher
     *     refuses commands as NOT_READY
     * @param answerTimeout the time after which the outcome of a batch is reported as unknown
     * @param besideMin the queue length at which a batch counts as full, and may be proposed while another is in flight
     * @param gatherMax the longest time that a batch lingers for returning clients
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
     * Queues the attempt or refuses it. The attempt receives one result unless it is withdrawn. Thread-safe and
     * non-blocking.
     *
     * <p>If clients were active recently, an internal command waits for the next client command or for {@link #wake},
     * so that it needs no log entry of its own.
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
            wake(); // otherwise the next response or the next round wakes the batcher
        }
    }

    /** Reports an unknown outcome for each batch that has timed out. Called periodically by one thread. */
    void expire(long nowNanos) {
        for (Flight flight : flights) {
            if (nowNanos - flight.proposedNanos > limits.answerTimeout.toNanos()) {
                settle(flight, SubmitRefusal.of(SubmitFailure.UNKNOWN));
            }
        }
    }

    /** Schedules another pass over the queue. Must be called when the replica's leader status changes. */
    void wake() {
        stepping.wake();
    }

    /** Refuses all queued and future commands. Batches in flight still deliver their results. */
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
                return; // the next response wakes the batcher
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

    /** Fails the commands of a batch after a refusal by the log or a timeout, whichever comes first. */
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
            return; // the batch timed out, and its commands are being retried with the same ids
        }
        long now = System.nanoTime();
        long nanos = now - flight.proposedNanos;
        batchNanos = batchNanos == 0 ? nanos : (batchNanos * 7 + nanos) / 8;
        inFlight.decrementAndGet();
        waves.answered(flight.wave, flight.callers());
        if (queue.hasCallers()) {
            wake(); // otherwise the next offer finds no batch in flight and wakes the batcher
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

    /** Returns whether the command would miss its deadline in the queue, where it would only delay others. */
    private boolean tooLate(CommandAttempt attempt, int ahead, long waitNanos) {
        return ahead >= limits.batchCommandsMax && waitNanos > attempt.deadlineNanos() - System.nanoTime();
    }

    private static long retryAfterMillis(long waitNanos) {
        return Math.min(5_000, Math.max(50, waitNanos / 1_000_000));
    }

    /** A batch that was proposed to the log. */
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
