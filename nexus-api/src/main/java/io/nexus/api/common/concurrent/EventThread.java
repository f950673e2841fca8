package io.nexus.api.common.concurrent;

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
 * A single thread as its users want it: what fails on it is logged and not swallowed, and what comes after it was
 * stopped is dropped.
 */
public final class EventThread {
    private static final Logger log = LoggerFactory.getLogger(EventThread.class);

    private final ScheduledExecutorService executor;

    public EventThread(ScheduledExecutorService executor) {
        this.executor = executor;
    }

    /** Runs the task soon; false if the thread was stopped. */
    public boolean run(Runnable task) {
        try {
            executor.execute(() -> guarded(task));
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    public void after(long millis, Runnable task) {
        try {
            ScheduledFuture<?> unused = executor.schedule(() -> guarded(task), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            log.atDebug().log("a timer was set after the stop");
        }
    }

    /** At once, and again so long after each run: a pause of the process is not made up for. */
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
                    () -> guarded(task), initialDelayNanos, intervalNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            log.atDebug().log("a timer was set after the stop");
        }
    }

    /** Hands a result over to this thread, when it is there. */
    public <T> void when(CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> handler) {
        CompletableFuture<T> unused =
                future.whenComplete((result, failure) -> run(() -> handler.accept(result, failure)));
    }

    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            log.atError().setCause(e).log("unexpected failure");
        }
    }
}
