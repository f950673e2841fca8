package io.nexus.cluster.common.concurrent;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates every thread and executor of the server, so that each thread has a name and each pool has a maximum size.
 * The component that asks for an executor shuts it down in its {@code close} method. Thread-safe.
 */
public final class Threads implements ThreadFactory {
    private static final Logger LOG = LoggerFactory.getLogger(Threads.class);
    private static final long IDLE_TIMEOUT_SECONDS = 30;

    private final String name;
    private final boolean daemon;
    private final AtomicInteger created = new AtomicInteger();

    private Threads(String name, boolean daemon) {
        this.name = name;
        this.daemon = daemon;
    }

    /** Threads that keep the JVM alive. The first is called {@code name}, the next {@code name-2}, and so on. */
    public static Threads named(String name) {
        return new Threads(name, false);
    }

    /** Like {@link #named}, but the threads do not keep the JVM alive. */
    public static Threads daemons(String name) {
        return new Threads(name, true);
    }

    /** Returns a thread that has not been started. */
    @Override
    public Thread newThread(Runnable task) {
        int number = created.incrementAndGet();
        Thread thread = new Thread(task, number == 1 ? name : name + "-" + number);
        thread.setDaemon(daemon);
        return thread;
    }

    /** Runs the task on a new thread. */
    public Thread start(Runnable task) {
        Thread thread = newThread(task);
        thread.start();
        return thread;
    }

    /** An executor with a fixed number of threads. Its users must limit the tasks that they queue. */
    public ExecutorService fixedPool(int threads) {
        return Executors.newFixedThreadPool(threads, this);
    }

    /** An executor with a fixed number of threads that rejects a task when {@code queue} is full. */
    public ThreadPoolExecutor fixedPool(int threads, BlockingQueue<Runnable> queue) {
        return new ThreadPoolExecutor(threads, threads, IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS, queue, this);
    }

    /** An executor without a queue: it starts threads on demand, and rejects a task when all of them are busy. */
    public ThreadPoolExecutor onDemandPool(int maxThreads) {
        return new ThreadPoolExecutor(
                0, maxThreads, IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), this);
    }

    /** A scheduler with one thread, so its tasks never run concurrently. */
    public ScheduledThreadPoolExecutor scheduler() {
        return scheduler(1);
    }

    /** A scheduler with a fixed number of threads. */
    public ScheduledThreadPoolExecutor scheduler(int threads) {
        return new ScheduledThreadPoolExecutor(threads, this);
    }

    /** Waits for an executor that has been shut down, and logs an error with the given name if the timeout passes. */
    public static void awaitTermination(ExecutorService executor, long timeoutSeconds, String name) {
        try {
            if (!executor.awaitTermination(timeoutSeconds, TimeUnit.SECONDS)) {
                LOG.atError().addKeyValue("executor", name).log("Executor did not stop within its timeout");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
