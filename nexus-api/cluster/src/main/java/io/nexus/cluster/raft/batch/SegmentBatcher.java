package io.nexus.cluster.raft.batch;

import io.nexus.cluster.common.concurrent.CoalescingTask;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.RaftGroupLog;
import io.nexus.cluster.raft.RaftGroupLog.LeaderStatus;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.ratis.BatchMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the commands of one segment into batches on its leader; each batch becomes one log entry. An idle segment
 * proposes a command immediately. A busy one proposes the commands that have accumulated when {@link BatchScheduler}
 * admits it to the next round. A second batch joins one in flight only if it is full, because an entry has a high fixed
 * cost.
 *
 * <p>Any thread may call {@link #offer}, which never blocks. Batches are built on the proposer executor, by one thread
 * at a time. The applying thread delivers the results of a small batch itself. Other results go to the reply executor, and so do
 * all refusals, which Ratis may report under a lock. {@link Limits} bounds the
 * queue, the batch size, the batches in flight and the batches that Ratis has not responded to.
 * {@link AttemptQueue} also limits the queue in bytes, and keeps small commands from waiting behind many large ones.
 */
public final class SegmentBatcher {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentBatcher.class);

    /** Delivering this many results takes the applying thread less time than waking another thread would. */
    private static final int INLINE_RESULTS_MAX = 4;

    private final int segment;
    private final RaftGroupLog log;
    private final Executor replies;
    private final TimestampSource timestamps;
    private final Limits limits;
    private final ConsensusMetrics metrics;

    private final AttemptQueue queue;

    private final CoalescingTask proposeTask;
    private final BatchScheduler scheduler;
    /** The scheduler identifies the segment by this callback, so it must always be the same object. */
    private final Runnable wakeCallback = this::wake;
    /** True while the batcher waits for the next round. New commands then wake it only if they fill a batch. */
    private volatile boolean awaitsRound;
    /** The batches that the log has not responded to, including those that have timed out. */
    private final Set<ProposedBatch> outstanding = ConcurrentHashMap.newKeySet();

    private final AtomicInteger inFlight = new AtomicInteger();
    /** Moving average of the time from proposal to response; 0 before the first response. */
    private volatile long averageBatchNanos;

    /** Whether the most recently offered command came from a client, which suggests that another will follow soon. */
    private volatile boolean lastOfferHadCaller;

    private volatile boolean closed;
    /** Keeps the timestamps of this batcher's entries from decreasing. Used only on the proposer executor. */
    private long lastTimestampMillis;

    SegmentBatcher(
            int segment,
            RaftGroupLog log,
            Executor proposer,
            BatchScheduler scheduler,
            Executor replies,
            TimestampSource timestamps,
            Limits limits,
            ConsensusMetrics metrics) {
        this.segment = segment;
        this.log = log;
        this.replies = replies;
        this.timestamps = timestamps;
        this.limits = limits;
        this.metrics = metrics;
        this.scheduler = scheduler;
        this.queue = new AttemptQueue(scheduler, limits);
        this.proposeTask = new CoalescingTask(proposer, this::processQueue, () -> {
            closed = true;
            refuseQueue(SubmitRefusal.of(SubmitFailure.CLOSED));
        });
    }

    /**
     * The size and time limits of batching.
     *
     * @param maxQueueLength the maximum number of queued commands
     * @param maxBatchCommands the maximum number of commands in one log entry
     * @param maxBatchBytes the maximum encoded size of the commands in one log entry; a single command may exceed it
     * @param maxInFlight the maximum number of batches in flight
     * @param maxOutstanding the number of batches without a response, including timed-out ones, at which the batcher
     *     refuses commands as NOT_READY
     * @param responseTimeout the time after which the outcome of a batch is reported as unknown
     * @param fullBatchCommands the queue length at which a batch counts as full, and may be proposed while another is
     *     in flight
     * @param maxLinger the longest time that a batch lingers for returning clients
     */
    public record Limits(
            int maxQueueLength,
            int maxBatchCommands,
            int maxBatchBytes,
            int maxInFlight,
            int maxOutstanding,
            Duration responseTimeout,
            int fullBatchCommands,
            Duration maxLinger) {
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
     * so that it needs no log entry of its own. A deferred attempt waits likewise, at most until {@link #wakeIfDue}.
     */
    public void offer(CommandAttempt attempt) {
        LeaderStatus status = closed ? LeaderStatus.CLOSED : log.leaderStatus();
        if (status != LeaderStatus.READY) {
            attempt.refused(SubmitRefusal.of(status.failure(), log.leader()));
            return;
        }
        // After an upgrade, the leader raises the segment's level first. Under the old rules, a request could get the
        // address of a lease that ran out while the cluster refused its renewal.
        if (log.mayHaveOutdatedRules() && !(attempt.envelope().command() instanceof ExpiryCommand.SetLimits)) {
            attempt.refused(SubmitRefusal.of(SubmitFailure.NOT_READY));
            return;
        }
        long batchesAhead = queue.batchesAhead(attempt);
        int ahead = queue.reserve(attempt);
        boolean triggersBatch = attempt.hasCaller() || (!lastOfferHadCaller && !attempt.isDeferred());
        lastOfferHadCaller = attempt.hasCaller();
        long waitNanos = (batchesAhead + 1) * averageBatchNanos;
        if (ahead >= limits.maxQueueLength
                || queue.exceedsByteLimit(attempt)
                || wouldMissDeadline(attempt, batchesAhead, waitNanos)) {
            queue.release(attempt);
            metrics.overloaded();
            attempt.refused(SubmitRefusal.overloaded(retryAfterMillis(waitNanos)));
            return;
        }
        queue.add(attempt);
        if (ahead + 1 >= limits.fullBatchCommands || (triggersBatch && inFlight.get() == 0 && !awaitsRound)) {
            wake(); // otherwise the next response or the next round wakes the batcher
        }
    }

    /** Reports an unknown outcome for each batch that has timed out. Called periodically by one thread. */
    void failTimedOutBatches(long nowNanos) {
        for (ProposedBatch proposed : outstanding) {
            if (nowNanos - proposed.proposedNanos > limits.responseTimeout.toNanos()) {
                complete(proposed, SubmitRefusal.of(SubmitFailure.UNKNOWN));
            }
        }
    }

    /** Proposes the queue if a deferred attempt is due and no caller's command will take it along. Called periodically. */
    void wakeIfDue(long nowNanos) {
        if (!queue.hasCallers() && queue.hasDueDeferredAttempt(nowNanos)) {
            wake();
        }
    }

    /** Schedules another pass over the queue. Must be called when the replica's leader status changes. */
    void wake() {
        proposeTask.wake();
    }

    /** Refuses all queued and future commands. Batches in flight still deliver their results. */
    void close() {
        closed = true;
        wake();
    }

    private void processQueue() {
        awaitsRound = false;
        propose();
        if (!awaitsRound) {
            scheduler.releaseAdmission(wakeCallback);
        }
    }

    private void propose() {
        while (!queue.isEmpty()) {
            LeaderStatus status = closed ? LeaderStatus.CLOSED : log.leaderStatus();
            if (status != LeaderStatus.READY) {
                refuseQueue(SubmitRefusal.of(status.failure(), log.leader()));
            } else if (isBusy()) {
                return; // the next response wakes the batcher
            } else if (outstanding.size() >= limits.maxOutstanding) {
                refuseQueue(SubmitRefusal.of(SubmitFailure.NOT_READY));
            } else {
                boolean isFull = queue.size() >= limits.fullBatchCommands;
                long round = isFull ? 0 : scheduler.tryAdmit(wakeCallback);
                if (!isFull && round == 0) {
                    awaitsRound = true;
                    return;
                }
                proposeIn(round);
            }
        }
    }

    /** The meta group has one batch in flight, so that a revocation is applied before the next authors are checked. */
    private boolean isBusy() {
        int batchesInFlight = inFlight.get();
        return batchesInFlight >= (segment == ClusterPlan.META_SEGMENT ? 1 : limits.maxInFlight)
                || (batchesInFlight > 0 && queue.size() < limits.fullBatchCommands);
    }

    private void proposeIn(long round) {
        Optional<TimestampSource.Stamp> stamp = Optional.empty();
        try {
            // The entry that raises the segment's level does not advance the log's time. Today's rules then judge the
            // whole wait for the upgrade at the next entry, and give the leases that time back.
            stamp = log.mayHaveOutdatedRules()
                    ? Optional.of(new TimestampSource.Stamp(lastTimestampMillis, null))
                    : timestamps.stamp(segment, lastTimestampMillis);
        } finally {
            if (stamp.isEmpty()) { // also after a failed read, or the other segments would wait for this round
                refuseQueue(SubmitRefusal.of(SubmitFailure.NOT_READY));
                scheduler.batchCompleted(round, 0);
            }
        }
        stamp.ifPresent(present -> propose(takeBatch(), present, round));
    }

    private List<CommandAttempt> takeBatch() {
        List<CommandAttempt> batch = new ArrayList<>(Math.min(queue.size(), limits.maxBatchCommands));
        Map<SubmitFailure, List<CommandAttempt>> refused = new EnumMap<>(SubmitFailure.class);
        long now = System.nanoTime();
        int bytes = 0;
        AttemptQueue.Fifo source = queue.selectForNextBatch();
        CommandAttempt next = source.peek();
        while (next != null && batch.size() < limits.maxBatchCommands) {
            int size = next.encoded().length;
            if (!batch.isEmpty() && bytes + size > limits.maxBatchBytes) {
                break;
            }
            source.poll();
            SubmitFailure failure = next.deadlineNanos() - now <= 0 ? SubmitFailure.EXPIRED : next.authorFailure();
            if (failure != null) {
                withdraw(next, refused.computeIfAbsent(failure, first -> new ArrayList<>()));
            } else if (next.take()) {
                batch.add(next);
                bytes += size;
                if (endsBatch(next)) {
                    break;
                }
            }
            next = source.peek();
        }
        refused.forEach((failure, attempts) -> refuse(attempts, SubmitRefusal.of(failure)));
        return batch;
    }

    /** True if the command may make a pool distrust all rows up to its log entry, including those of later commands in it. */
    private static boolean endsBatch(CommandAttempt attempt) {
        Command command = DedupCommand.unwrap(attempt.envelope().command());
        return command instanceof LearningCommand.Begin
                || command instanceof LearningCommand.CheckLease
                || command instanceof RestoreCommand.RestoreRows
                || command instanceof Command.AdoptOrphans;
    }

    private static void withdraw(CommandAttempt attempt, List<CommandAttempt> to) {
        if (attempt.withdraw()) {
            to.add(attempt);
        }
    }

    private void propose(List<CommandAttempt> attempts, TimestampSource.Stamp stamp, long round) {
        if (attempts.isEmpty()) {
            scheduler.batchCompleted(round, 0);
            return;
        }
        lastTimestampMillis = stamp.millis();
        List<Envelope> envelopes = new ArrayList<>(attempts.size());
        attempts.forEach(attempt -> envelopes.add(attempt.envelope()));
        ProposedBatch proposed = new ProposedBatch(attempts, round);
        inFlight.incrementAndGet();
        outstanding.add(proposed);
        log.propose(stamp.batch(envelopes), proposed);
    }

    /** Fails the commands of a batch after a refusal by the log or a timeout, whichever comes first. */
    private void complete(ProposedBatch proposed, SubmitRefusal refusal) {
        if (!proposed.completed.compareAndSet(false, true)) {
            return;
        }
        inFlight.decrementAndGet();
        scheduler.batchCompleted(proposed.round, 0);
        wake();
        metrics.batch(proposed.attempts.size(), refusal.outcomeUnknown() ? "unknown" : "refused");
        refuse(proposed.attempts, refusal);
    }

    private void complete(ProposedBatch proposed, BatchMessage.Result result) {
        if (!proposed.completed.compareAndSet(false, true)) {
            return; // the batch timed out, and its commands are being retried with the same ids
        }
        long now = System.nanoTime();
        long nanos = now - proposed.proposedNanos;
        averageBatchNanos = averageBatchNanos == 0 ? nanos : (averageBatchNanos * 7 + nanos) / 8;
        inFlight.decrementAndGet();
        scheduler.batchCompleted(proposed.round, proposed.callers());
        if (queue.hasCallers()) {
            wake(); // otherwise the next offer finds no batch in flight and wakes the batcher
        }
        metrics.batch(proposed.attempts.size(), "applied");
        metrics.batchTime(nanos);
        metrics.stages(proposed.attempts.get(0).createdNanos(), proposed.proposedNanos, result, now);
        if (proposed.attempts.size() <= INLINE_RESULTS_MAX) {
            deliver(proposed.attempts, result);
        } else {
            replies.execute(() -> deliver(proposed.attempts, result));
        }
    }

    private void deliver(List<CommandAttempt> attempts, BatchMessage.Result result) {
        for (int i = 0; i < attempts.size(); i++) {
            try {
                attempts.get(i).applied(new CommandResult(result.outcomes().get(i), result.token()));
            } catch (RuntimeException e) { // Ratis would drop it silently
                LOG.atError()
                        .addKeyValue("segment", segment)
                        .setCause(e)
                        .log("Failed to deliver the result of a command");
            }
        }
    }

    private void refuseQueue(SubmitRefusal refusal) {
        List<CommandAttempt> attempts = new ArrayList<>();
        queue.drain(next -> withdraw(next, attempts));
        refuse(attempts, refusal);
    }

    private void refuse(List<CommandAttempt> attempts, SubmitRefusal refusal) {
        if (!attempts.isEmpty()) {
            replies.execute(() -> attempts.forEach(attempt -> attempt.refused(refusal)));
        }
    }

    /** Returns whether the command would miss its deadline in the queue, where it would only delay others. */
    private static boolean wouldMissDeadline(CommandAttempt attempt, long batchesAhead, long waitNanos) {
        return batchesAhead > 0 && waitNanos > attempt.deadlineNanos() - System.nanoTime();
    }

    private static long retryAfterMillis(long waitNanos) {
        return Math.min(5_000, Math.max(50, waitNanos / 1_000_000));
    }

    /** A batch that was proposed to the log. */
    private final class ProposedBatch implements RaftGroupLog.ProposalCallback {
        private final List<CommandAttempt> attempts;
        private final long proposedNanos = System.nanoTime();
        private final AtomicBoolean completed = new AtomicBoolean();
        private final long round;

        ProposedBatch(List<CommandAttempt> attempts, long round) {
            this.attempts = attempts;
            this.round = round;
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
            outstanding.remove(this);
            complete(this, result);
        }

        @Override
        public void refused(SubmitRefusal refusal) {
            outstanding.remove(this);
            complete(this, refusal);
        }
    }
}
