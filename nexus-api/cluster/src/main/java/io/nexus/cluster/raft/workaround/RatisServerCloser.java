package io.nexus.cluster.raft.workaround;

import io.nexus.cluster.common.concurrent.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitToRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the Ratis server and breaks a deadlock that can occur in Ratis 3.3.0. A closing log holds its lock while it
 * waits for its cache eviction thread, and that thread needs the same lock if it has just started. A watchdog
 * interrupts any thread that waits there for seconds, and the close then continues. All acknowledged entries are
 * already synced at that point.
 *
 * <p>{@code ServerCloseTest} covers the watchdog. This class can be removed when Ratis no longer holds the log's lock
 * while it calls {@code AwaitToRun.close}.
 */
public final class RatisServerCloser {
    private static final Logger LOG = LoggerFactory.getLogger(RatisServerCloser.class);
    /** A normal wait takes milliseconds. A thread that is found waiting in two checks in a row is deadlocked. */
    private static final long CHECK_INTERVAL_MILLIS = 1_500;

    private RatisServerCloser() {}

    /** Blocks until the server is closed. */
    public static void close(Closeable server) throws IOException {
        CountDownLatch closed = new CountDownLatch(1);
        Threads.daemons("raft-close-watch").start(() -> interruptDeadlockedThreads(closed));
        try {
            server.close();
        } finally {
            closed.countDown();
        }
    }

    private static void interruptDeadlockedThreads(CountDownLatch closed) {
        try {
            Set<Thread> previouslyWaiting = new HashSet<>();
            while (!closed.await(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                Set<Thread> waiting = threadsAwaitingEviction();
                for (Thread thread : waiting) {
                    if (previouslyWaiting.contains(thread)) {
                        LOG.atWarn()
                                .addKeyValue("thread", thread.getName())
                                .log("Interrupting a thread that deadlocked while closing a Raft log");
                        thread.interrupt();
                    }
                }
                previouslyWaiting = waiting;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Set<Thread> threadsAwaitingEviction() {
        Set<Thread> waiting = new HashSet<>();
        Thread.getAllStackTraces().forEach((thread, frames) -> {
            boolean waits = Arrays.stream(frames)
                    .anyMatch(frame -> frame.getClassName().equals(AwaitToRun.class.getName())
                            && frame.getMethodName().equals("close"));
            if (waits) {
                waiting.add(thread);
            }
        });
        return waiting;
    }
}
