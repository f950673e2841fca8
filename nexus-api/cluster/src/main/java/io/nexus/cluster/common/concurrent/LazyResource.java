package io.nexus.cluster.common.concurrent;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds a resource that is opened on first use and used by one thread at a time. Any thread may close it without
 * waiting: if the resource is in use, the using thread releases it when it has finished.
 */
public final class LazyResource<T> implements AutoCloseable {
    private static final long OPEN_TIMEOUT_SECONDS = 10;

    private final Supplier<CompletableFuture<Optional<T>>> opener;
    private final Consumer<T> release;
    private final ReentrantLock inUse = new ReentrantLock();
    private volatile boolean closed;
    private @Nullable T open;

    /**
     * @param opener opens the resource; its future completes empty if the resource is unavailable
     * @param release releases the resource
     */
    public LazyResource(Supplier<CompletableFuture<Optional<T>>> opener, Consumer<T> release) {
        this.opener = opener;
        this.release = release;
    }

    /** Runs the task on the resource and returns its result; null if the resource is closed or cannot be opened. */
    public <R> @Nullable R use(Function<T, R> task) {
        inUse.lock();
        try {
            T resource = closed ? null : openIfNeeded();
            return resource == null ? null : task.apply(resource);
        } finally {
            inUse.unlock();
            releaseIfClosed();
        }
    }

    private @Nullable T openIfNeeded() {
        if (open == null) {
            CompletableFuture<Optional<T>> opening = opener.get();
            try {
                open = opening.get(OPEN_TIMEOUT_SECONDS, TimeUnit.SECONDS).orElse(null);
            } catch (TimeoutException | ExecutionException e) {
                releaseWhenOpened(opening);
            } catch (InterruptedException e) {
                releaseWhenOpened(opening);
                Thread.currentThread().interrupt();
            }
        }
        return open;
    }

    private void releaseWhenOpened(CompletableFuture<Optional<T>> opening) {
        CompletableFuture<Void> unused = opening.thenAccept(late -> late.ifPresent(release));
    }

    @Override
    public void close() {
        closed = true;
        releaseIfClosed();
    }

    private void releaseIfClosed() {
        if (closed && inUse.tryLock()) {
            try {
                T resource = open;
                open = null;
                if (resource != null) {
                    release.accept(resource);
                }
            } finally {
                inUse.unlock();
            }
        }
    }
}
