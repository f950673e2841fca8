package io.nexus.statemachine.storage;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reference-counts native resources, because using a freed handle crashes the JVM. After {@link #close}, the last user
 * to leave frees them. Thread-safe; a user may enter and leave on different threads.
 */
final class NativeHandleGuard {
    private static final long CLOSED_BIT = 1L << 62;

    /** The number of users, plus the closed bit. */
    private final AtomicLong state = new AtomicLong();

    private final AtomicBoolean freeing = new AtomicBoolean();
    private final CountDownLatch freed = new CountDownLatch(1);
    private final String name;
    private final Runnable free;

    NativeHandleGuard(String name, Runnable free) {
        this.name = name;
        this.free = free;
    }

    /** Registers a user, or throws {@link IllegalStateException} if the guard is closed. */
    void enter() {
        if (!tryEnter()) {
            throw new IllegalStateException(name + " is closed");
        }
    }

    /** Registers a user. Returns false if the guard is closed; the caller must then not call {@link #leave}. */
    boolean tryEnter() {
        if (state.getAndIncrement() >= CLOSED_BIT) {
            leave();
            return false;
        }
        return true;
    }

    void leave() {
        if (state.decrementAndGet() == CLOSED_BIT) {
            freeOnce();
        }
    }

    /** Rejects new users without waiting for current ones. Idempotent. */
    void close() {
        if (state.getAndUpdate(seen -> seen | CLOSED_BIT) == 0) {
            freeOnce();
        }
    }

    /** Waits until the resources are freed; returns false on timeout or interrupt. */
    boolean awaitFreed(long nanos) {
        try {
            return freed.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void freeOnce() {
        if (freeing.compareAndSet(false, true)) {
            try {
                free.run();
            } finally {
                freed.countDown();
            }
        }
    }
}
