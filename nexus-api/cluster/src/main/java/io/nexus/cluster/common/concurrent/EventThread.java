package io.nexus.cluster.common.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps a single-threaded scheduler as an event loop. It logs the exceptions of tasks, which the scheduler would
 * swallow, and drops tasks that are submitted after shutdown. Thread-safe.
 */
public final class EventThread {
    private static final Logger LOG = LoggerFactory.getLogger(EventThread.class);

    private final ScheduledExecutorService executor;

    public EventThread(ScheduledExecutorService executor) {
        this.executor = executor;
    }

    /** Queues the task, and returns false if the scheduler has been shut down. */
    public boolean run(Runnable task) {
        try {
            executor.execute(() -> runAndLogFailure(task));
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    /** Runs the task once after the delay. */
    public void after(long millis, Runnable task) {
        try {
            ScheduledFuture<?> unused = executor.schedule(() -> runAndLogFailure(task), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            LOG.atDebug().log("Dropped a timer that was set after shutdown");
        }
    }

    /**
     * Runs the task now, and again with the given delay after each run, even a failed one. Runs that a process pause
     * has skipped are not made up.
     */
    public void every(long millis, Runnable task) {
        repeat(0, TimeUnit.MILLISECONDS.toNanos(millis), task);
    }

    /** Like {@link #every}, but also waits for one interval before the first run. */
    public void everyAfterDelay(Duration interval, Runnable task) {
        repeat(interval.toNanos(), interval.toNanos(), task);
    }

    private void repeat(long initialDelayNanos, long intervalNanos, Runnable task) {
        try {
            ScheduledFuture<?> unused = executor.scheduleWithFixedDelay(
                    () -> runAndLogFailure(task), initialDelayNanos, intervalNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            LOG.atDebug().log("Dropped a timer that was set after shutdown");
        }
    }

    /** Calls the handler on this thread when the future completes. */
    public <T> void when(CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> handler) {
        CompletableFuture<T> unused =
                future.whenComplete((result, failure) -> run(() -> handler.accept(result, failure)));
    }

    private static void runAndLogFailure(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("A task failed unexpectedly");
        }
    }
}
