package io.nexus.cluster.membership;

import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.common.concurrent.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Owns the three threads of the cluster packages. The <em>cluster thread</em> runs heartbeats and leadership checks and
 * must never block. The <em>disk thread</em> runs bootstrap, replica reconciliation and other work that may block on
 * disk. The <em>mark thread</em> writes the disk marks, which must not wait for that work.
 */
public final class ClusterThreads implements AutoCloseable {
    private static final long SHUTDOWN_TIMEOUT_SECONDS = 5;

    private final ScheduledThreadPoolExecutor cluster = newScheduler("nexus-cluster");
    private final ScheduledThreadPoolExecutor disk = newScheduler("nexus-cluster-disk");
    private final ScheduledThreadPoolExecutor marks = newScheduler("nexus-disk-marks");

    public EventThread cluster() {
        return new EventThread(cluster);
    }

    public EventThread disk() {
        return new EventThread(disk);
    }

    public EventThread marks() {
        return new EventThread(marks);
    }

    /** Stops the cluster thread and discards its pending tasks. */
    public void stopClusterThread() {
        cluster.shutdownNow();
    }

    /** Stops all threads without waiting, as a crash would. */
    public void abort() {
        cluster.shutdownNow();
        disk.shutdownNow();
        marks.shutdownNow();
    }

    /** Returns the disk thread as an executor. It runs one task at a time, and tasks may block. */
    public Executor diskExecutor() {
        return disk;
    }

    /** Cancels all timers and waits up to five seconds for each of the other two threads to finish its tasks. */
    @Override
    public void close() {
        cluster.shutdownNow();
        finish(disk);
        finish(marks);
    }

    private static void finish(ScheduledThreadPoolExecutor thread) {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            thread.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    private static ScheduledThreadPoolExecutor newScheduler(String name) {
        ScheduledThreadPoolExecutor executor = Threads.daemons(name).scheduler();
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        return executor;
    }
}
