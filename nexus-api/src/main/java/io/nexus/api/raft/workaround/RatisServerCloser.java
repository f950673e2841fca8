package io.nexus.api.raft.workaround;

import io.nexus.api.common.concurrent.Threads;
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
 * Closes Ratis' server, which may wait for itself: in 3.3.0 a log that is closed holds its lock and waits for the thread that
 * cleans its cache, and if that one has just begun it waits for the lock. Whoever waits there for seconds is interrupted, and goes
 * on closing; all that was acknowledged is synced before.
 */
public final class RatisServerCloser {
    private static final Logger LOG = LoggerFactory.getLogger(RatisServerCloser.class);
    /** Waiting there takes milliseconds. */
    private static final long LOOK_MILLIS = 1_500;

    private RatisServerCloser() {}

    /** Blocks until it is closed. */
    public static void close(Closeable server) throws IOException {
        CountDownLatch closed = new CountDownLatch(1);
        Threads.daemons("raft-close-watch").start(() -> watch(closed));
        try {
            server.close();
        } finally {
            closed.countDown();
        }
    }

    private static void watch(CountDownLatch closed) {
        try {
            Set<Thread> before = new HashSet<>();
            while (!closed.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                Set<Thread> waiting = waiting();
                for (Thread thread : waiting) {
                    if (before.contains(thread)) {
                        LOG.atWarn().addKeyValue("thread", thread.getName()).log("a log that closes waits for itself");
                        thread.interrupt();
                    }
                }
                before = waiting;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Set<Thread> waiting() {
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
