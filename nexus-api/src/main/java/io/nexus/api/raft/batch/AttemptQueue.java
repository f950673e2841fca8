package io.nexus.api.raft.batch;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** What waits for a segment's next batch, and whether anybody waits for it. Any thread adds, one at a time takes. */
final class AttemptQueue {
    private final Queue<CommandAttempt> attempts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicInteger callers = new AtomicInteger();
    private final BatchScheduler waves;

    /** @param waves hear of commands that have a caller */
    AttemptQueue(BatchScheduler waves) {
        this.waves = waves;
    }

    /**
     * Counts one that must be added or dropped then.
     *
     * @return how many are ahead of it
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

    /** The next one, which stays. */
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
