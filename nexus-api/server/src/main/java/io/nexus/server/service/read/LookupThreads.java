package io.nexus.server.service.read;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A bounded thread pool for reads that may block on disk. When its queue is full, {@link #execute} throws OVERLOADED.
 *
 * <p>A task submitted from one of the pool's own threads runs inline, because it continues that thread's current work.
 * Thread-safe.
 *
 * <p>Read barriers have reserved places in the queue, so that a node which refuses new lookups still finishes the waiting ones.
 */
public final class LookupThreads implements Executor, AutoCloseable {
    private static final int QUEUED_TASKS_MAX = 4_096;

    /** Further places in the queue for tasks that many lookups wait for. */
    private static final int RESERVED_TASKS_MAX = 1_024;

    private static final long IDLE_TIMEOUT_SECONDS = 60;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final ThreadPoolExecutor pool;

    /** Set on the threads of this pool only. */
    @SuppressWarnings("ThreadLocalUsage") // each pool must recognise its own threads
    private final ThreadLocal<Boolean> isPoolThread = ThreadLocal.withInitial(() -> false);

    /** Creates a pool of at most {@code threads} threads, which must be at least 1. */
    public LookupThreads(int threads) {
        Threads factory = Threads.daemons("lookup");
        pool = factory.fixedPool(threads, new LinkedBlockingQueue<>(QUEUED_TASKS_MAX + RESERVED_TASKS_MAX));
        pool.setThreadFactory(worker -> factory.newThread(() -> {
            isPoolThread.set(true);
            worker.run();
        }));
        pool.setKeepAliveTime(IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        pool.setRejectedExecutionHandler((task, executor) -> {
            throw overloaded();
        });
        pool.allowCoreThreadTimeOut(true);
    }

    /** Returns whether the calling thread belongs to this pool, and may therefore block on disk. */
    boolean ownsCurrentThread() {
        return isPoolThread.get();
    }

    @Override
    public void execute(Runnable task) {
        if (!ownsCurrentThread() && pool.getQueue().size() >= QUEUED_TASKS_MAX) {
            throw overloaded();
        }
        executeShared(task);
    }

    /** Runs a step of a read barrier. A node that refuses new lookups thus still finishes those that it has accepted. */
    void executeShared(Runnable task) {
        if (ownsCurrentThread()) {
            task.run();
        } else {
            pool.execute(task);
        }
    }

    /** Waits up to five seconds for the queued tasks, and then interrupts the threads. */
    @Override
    public void close() {
        pool.shutdown();
        try {
            if (!pool.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                pool.shutdownNow();
            }
        } catch (InterruptedException e) {
            pool.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    private static RuntimeException overloaded() {
        return Problem.retry(
                        Reason.OVERLOADED,
                        Duration.ofSeconds(1),
                        "This node has too many lookups in flight. Retry in a second, or use another node.")
                .exception();
    }
}
