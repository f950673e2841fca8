package io.nexus.cluster.replication.records;

import io.nexus.cluster.common.concurrent.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single thread that writes the records. An exception from a task means a disk failure or a broken invariant. It is
 * reported once, and no task runs afterwards.
 */
final class RecordThread implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(RecordThread.class);
    private static final long SHUTDOWN_TIMEOUT_SECONDS = 10;

    private final ScheduledExecutorService executor = Threads.named("records").scheduler();
    private final Consumer<Throwable> failureHandler;
    private boolean failed;
    private boolean stopped;

    RecordThread(Consumer<Throwable> failureHandler) {
        this.failureHandler = failureHandler;
    }

    /** Queues a task. Throws {@link RejectedExecutionException} after shutdown. */
    @Override
    public void execute(Runnable task) {
        executor.execute(() -> guarded(task));
    }

    /** Queues a task, or drops it after shutdown. */
    void offer(Runnable task) {
        try {
            execute(task);
        } catch (RejectedExecutionException e) {
            LOG.atDebug().log("Dropped a task because the record writer has stopped");
        }
    }

    void every(long millis, Runnable task) {
        ScheduledFuture<?> unused =
                executor.scheduleWithFixedDelay(() -> guarded(task), millis, millis, TimeUnit.MILLISECONDS);
    }

    void after(long nanos, Runnable task) {
        try {
            ScheduledFuture<?> unused = executor.schedule(() -> guarded(task), nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.atDebug().log("Dropped a delayed task because the record writer has stopped");
        }
    }

    private void guarded(Runnable task) {
        if (failed) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            failed = true;
            failureHandler.accept(e);
        }
    }

    /**
     * Runs the queued tasks and then {@code last}, unless a task has failed, and waits for the thread to stop. Returns
     * false if shutdown had already begun.
     */
    synchronized boolean shutDown(Runnable last) {
        if (stopped) {
            return false;
        }
        stopped = true;
        execute(last);
        executor.shutdown();
        try {
            if (!executor.awaitTermination(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                executor.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return true;
    }
}
