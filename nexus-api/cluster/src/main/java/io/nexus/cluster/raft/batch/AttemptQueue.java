package io.nexus.cluster.raft.batch;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commands that wait for a segment's next batch. It counts separately those that have a waiting caller. Any thread
 * may add, but only one thread at a time may remove.
 *
 * <p>A large command, such as a page of a session table, can take as long to apply as hundreds of logins. Large and
 * small commands therefore wait in separate FIFO queues, and small ones get at least every second batch. A large
 * command never overtakes a small one.
 *
 * <p>Refusing pages early would be simpler, but a BNG has to send its whole table again if one segment misses one page. The link that
 * forwards commands to a leader has only one queue, because sending a page takes far less time than applying it. Few pages can wait
 * there, since a node accepts only a few at a time.
 */
final class AttemptQueue {
    /** A login or an accounting report has a few hundred bytes. */
    private static final int SMALL_COMMAND_BYTES_MAX = 8 << 10;

    /** Each of the two queues has this limit, so that large commands cannot take the room of small ones. */
    private static final int QUEUE_BYTES_MAX = 8 << 20;

    private final Fifo small = new Fifo();
    private final Fifo large = new Fifo();
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicInteger callers = new AtomicInteger();
    private final BatchScheduler scheduler;
    private final SegmentBatcher.Limits limits;

    /** Used only by the thread that removes attempts. */
    private boolean lastBatchWasLarge;

    /** Creates a queue that reports each command with a caller to the scheduler. */
    AttemptQueue(BatchScheduler scheduler, SegmentBatcher.Limits limits) {
        this.scheduler = scheduler;
        this.limits = limits;
    }

    /** The queue of either the small or the large commands. Its counters include the reserved places. */
    final class Fifo {
        private final Queue<CommandAttempt> attempts = new ConcurrentLinkedQueue<>();
        private final AtomicInteger commands = new AtomicInteger();
        private final AtomicLong bytes = new AtomicLong();

        /** Returns the next attempt without removing it, or null if this queue is empty. */
        @Nullable
        CommandAttempt peek() {
            return attempts.peek();
        }

        @Nullable
        CommandAttempt poll() {
            CommandAttempt next = attempts.poll();
            if (next != null) {
                release(next);
            }
            return next;
        }

        /** A batch is full at its limit of commands or of bytes, but it always has room for one command. */
        private long fullBatches() {
            int count = commands.get();
            return Math.max(count / limits.maxBatchCommands(), Math.min(count, bytes.get() / limits.maxBatchBytes()));
        }
    }

    private Fifo fifoOf(CommandAttempt attempt) {
        return attempt.encoded().length > SMALL_COMMAND_BYTES_MAX ? large : small;
    }

    /** Estimates how many full batches would be proposed before an attempt that has no place yet. */
    long batchesAhead(CommandAttempt attempt) {
        long ofSmall = small.fullBatches();
        long ofLarge = large.fullBatches();
        return ofSmall + (fifoOf(attempt) == large ? ofLarge : Math.min(ofSmall, ofLarge));
    }

    /**
     * Reserves a place for the attempt. The caller must follow with {@link #add} or {@link #release}.
     *
     * @return the number of attempts that had a place before it
     */
    int reserve(CommandAttempt attempt) {
        int ahead = size.getAndIncrement();
        Fifo fifo = fifoOf(attempt);
        fifo.commands.incrementAndGet();
        fifo.bytes.addAndGet(attempt.encoded().length);
        if (attempt.hasCaller()) {
            callers.incrementAndGet();
            scheduler.commandQueued();
        }
        return ahead;
    }

    boolean exceedsByteLimit(CommandAttempt reserved) {
        return fifoOf(reserved).bytes.get() > QUEUE_BYTES_MAX;
    }

    void add(CommandAttempt reserved) {
        fifoOf(reserved).attempts.add(reserved);
    }

    void release(CommandAttempt reserved) {
        size.decrementAndGet();
        Fifo fifo = fifoOf(reserved);
        fifo.commands.decrementAndGet();
        fifo.bytes.addAndGet(-reserved.encoded().length);
        if (reserved.hasCaller()) {
            callers.decrementAndGet();
            scheduler.commandDequeued();
        }
    }

    /** Chooses the queue from which the next batch takes its commands. Must be called once for each batch. */
    Fifo selectForNextBatch() {
        CommandAttempt firstLarge = large.peek();
        CommandAttempt firstSmall = small.peek();
        if (firstLarge == null || firstSmall == null) {
            lastBatchWasLarge = firstLarge != null;
        } else {
            lastBatchWasLarge = !lastBatchWasLarge && firstLarge.createdNanos() - firstSmall.createdNanos() < 0;
        }
        return lastBatchWasLarge ? large : small;
    }

    /** Removes all attempts, and passes each to the consumer. */
    void drain(Consumer<CommandAttempt> consumer) {
        for (Fifo fifo : new Fifo[] {small, large}) {
            for (CommandAttempt next = fifo.poll(); next != null; next = fifo.poll()) {
                consumer.accept(next);
            }
        }
    }

    boolean isEmpty() {
        return small.attempts.isEmpty() && large.attempts.isEmpty();
    }

    int size() {
        return size.get();
    }

    boolean hasCallers() {
        return callers.get() > 0;
    }

    boolean hasDueDeferredAttempt(long nowNanos) {
        return hasDueDeferredAttempt(small, nowNanos) || hasDueDeferredAttempt(large, nowNanos);
    }

    private static boolean hasDueDeferredAttempt(Fifo fifo, long nowNanos) {
        for (CommandAttempt attempt : fifo.attempts) {
            if (attempt.isDeferred() && attempt.nanosUntilDue(nowNanos) == 0) {
                return true;
            }
        }
        return false;
    }
}
