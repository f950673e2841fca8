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
    private final Condition ended = lock.newCondition();
    private long begun;
    private long done;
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
            long wanted = begun + 1;
            while (running && done < wanted) {
                ended.awaitUninterruptibly();
            }
            if (done >= wanted) {
                return;
            }
            running = true;
            begun++;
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
                    done = begun;
                }
                ended.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
