package io.nexus.statemachine.storage;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Coalesces concurrent flush requests. Any flush that starts after a request satisfies it, so at most one flush is
 * running and at most one more is pending. Thread-safe.
 */
final class SharedFlush {
    private final Runnable flush;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition flushEnded = lock.newCondition();
    private long started;
    private long completed;
    private boolean running;

    SharedFlush(Runnable flush) {
        this.flush = flush;
    }

    /**
     * Blocks until a flush that started after this call has completed. If a flush fails, the thread that ran it
     * receives the exception.
     */
    void run() {
        lock.lock();
        try {
            long requiredFlush = started + 1;
            while (running && completed < requiredFlush) {
                flushEnded.awaitUninterruptibly();
            }
            if (completed >= requiredFlush) {
                return;
            }
            running = true;
            started++;
        } finally {
            lock.unlock();
        }
        boolean succeeded = false;
        try {
            flush.run();
            succeeded = true;
        } finally {
            lock.lock();
            try {
                running = false;
                if (succeeded) {
                    completed = started;
                }
                flushEnded.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
