package io.nexus.cluster.common.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs a task after a delay. A simulation supplies one that follows its own clock. */
@FunctionalInterface
public interface Scheduler {
    /** Follows {@link System#nanoTime}. Tasks run on the JDK's shared timer thread, so they must not block. */
    Scheduler SYSTEM =
            (delayMillis, task) -> CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(task);

    void schedule(long delayMillis, Runnable task);
}
