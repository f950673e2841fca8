package io.nexus.cluster.common.concurrent;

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
    private final Runnable task;
    private final Runnable onRejected;
    private final AtomicInteger pendingWakeUps = new AtomicInteger();

    /**
     * @param onRejected runs on the waking thread if the executor rejects the task, as it does after shutdown
     */
    public CoalescingTask(Executor executor, Runnable task, Runnable onRejected) {
        this.executor = executor;
        this.task = task;
        this.onRejected = onRejected;
    }

    public void wake() {
        if (pendingWakeUps.getAndIncrement() == 0) {
            submit();
        }
    }

    /**
     * Like {@link #wake}, but if the task is idle, it runs once on the calling thread, which saves waking another. The task must not
     * block. A wake-up during that run goes to the executor.
     */
    public void runHereOrWake() {
        if (pendingWakeUps.getAndIncrement() == 0) {
            runOnce();
            if (pendingWakeUps.decrementAndGet() != 0) {
                submit();
            }
        }
    }

    private void submit() {
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException shutDown) {
            pendingWakeUps.set(0);
            onRejected.run();
        }
    }

    private void runOnce() {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("A task failed; it will run again when it is next woken");
        }
    }

    private void run() {
        int handled = pendingWakeUps.get();
        do {
            runOnce();
            handled = pendingWakeUps.addAndGet(-handled);
        } while (handled != 0);
    }
}
