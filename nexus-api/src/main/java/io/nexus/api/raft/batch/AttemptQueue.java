package io.nexus.api.raft.batch;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The commands that wait for a segment's next batch. It counts separately those that have a waiting caller. Any thread
 * may add, but only one thread at a time may peek and poll.
 */
final class AttemptQueue {
    private final Queue<CommandAttempt> attempts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicInteger callers = new AtomicInteger();
    private final BatchScheduler scheduler;

    /** Creates a queue that reports each command with a caller to the scheduler. */
    AttemptQueue(BatchScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Reserves a place for the attempt. The caller must follow with {@link #add} or {@link #release}.
     *
     * @return the number of attempts ahead of it
     */
    int reserve(CommandAttempt attempt) {
        int ahead = size.getAndIncrement();
        if (attempt.hasCaller()) {
            callers.incrementAndGet();
            scheduler.commandQueued();
        }
        return ahead;
    }

    void add(CommandAttempt reserved) {
        attempts.add(reserved);
    }

    void release(CommandAttempt reserved) {
        size.decrementAndGet();
        if (reserved.hasCaller()) {
            callers.decrementAndGet();
            scheduler.commandDequeued();
        }
    }

    /** Returns the next attempt without removing it, or null if the queue is empty. */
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

    boolean isEmpty() {
        return attempts.isEmpty();
    }

    int size() {
        return size.get();
    }

    boolean hasCallers() {
        return callers.get() > 0;
    }

    boolean hasDueDeferredAttempt(long nowNanos) {
        for (CommandAttempt attempt : attempts) {
            if (attempt.isDeferred() && attempt.nanosUntilDue(nowNanos) == 0) {
                return true;
            }
        }
        return false;
    }
}
