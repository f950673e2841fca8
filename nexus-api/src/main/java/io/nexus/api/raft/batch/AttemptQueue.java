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
    private final BatchScheduler waves;

    /** Creates a queue that reports each command with a caller to the scheduler. */
    AttemptQueue(BatchScheduler waves) {
        this.waves = waves;
    }

    /**
     * Reserves a place for the attempt. The caller must follow with {@link #add} or {@link #drop}.
     *
     * @return the number of attempts ahead of it
     */
    int announce(CommandAttempt attempt) {
        int ahead = size.getAndIncrement();
        if (attempt.hasCaller()) {
            callers.incrementAndGet();
            waves.arrived();
        }
        return ahead;
    }

    void add(CommandAttempt announced) {
        attempts.add(announced);
    }

    void drop(CommandAttempt announced) {
        size.decrementAndGet();
        if (announced.hasCaller()) {
            callers.decrementAndGet();
            waves.taken();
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
            drop(next);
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
}
