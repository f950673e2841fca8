package io.nexus.api.common.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task on an executor whenever it is woken. The task never runs concurrently with itself, and all wake-ups
 * during a run cause just one more run. Thread-safe; {@link #wake} never blocks.
 */
public final class CoalescingTask {
    private static final Logger LOG = LoggerFactory.getLogger(CoalescingTask.class);

    private final Executor executor;
    private final Runnable step;
    private final Runnable rejected;
    private final AtomicInteger wakes = new AtomicInteger();

    /**
     * Creates the task.
     *
     * @param rejected runs on the waking thread if the executor rejects the task, as it does after shutdown
     */
    public CoalescingTask(Executor executor, Runnable step, Runnable rejected) {
        this.executor = executor;
        this.step = step;
        this.rejected = rejected;
    }

    public void wake() {
        if (wakes.getAndIncrement() == 0) {
            try {
                executor.execute(this::run);
            } catch (RejectedExecutionException shutDown) {
                wakes.set(0);
                rejected.run();
            }
        }
    }

    private void run() {
        int seen = wakes.get();
        do {
            try {
                step.run();
            } catch (RuntimeException e) {
                LOG.atError().setCause(e).log("A task failed; it will run again when it is next woken");
            }
            seen = wakes.addAndGet(-seen);
        } while (seen != 0);
    }
}
