package io.nexus.api.common.concurrent;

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
 * Something that one thread uses, opened when that first needs it. Any thread may close it and does not wait: if it is in
 * use, whoever uses it frees it afterwards.
 */
public final class LazyResource<T> implements AutoCloseable {
    private static final long OPEN_SECONDS = 10;

    private final Supplier<CompletableFuture<Optional<T>>> opener;
    private final Consumer<T> free;
    private final ReentrantLock inUse = new ReentrantLock();
    private volatile boolean closed;
    private @Nullable T open;

    /** @param opener completes with nothing if there is nothing to be had */
    public LazyResource(Supplier<CompletableFuture<Optional<T>>> opener, Consumer<T> free) {
        this.opener = opener;
        this.free = free;
    }

    /** Null if it is closed, or could not be opened. */
    public <R> @Nullable R use(Function<T, R> task) {
        inUse.lock();
        try {
            T resource = closed ? null : opened();
            return resource == null ? null : task.apply(resource);
        } finally {
            inUse.unlock();
            freeIfClosed();
        }
    }

    private @Nullable T opened() {
        if (open == null) {
            CompletableFuture<Optional<T>> opening = opener.get();
            try {
                open = opening.get(OPEN_SECONDS, TimeUnit.SECONDS).orElse(null);
            } catch (TimeoutException | ExecutionException e) {
                abandon(opening);
            } catch (InterruptedException e) {
                abandon(opening);
                Thread.currentThread().interrupt();
            }
        }
        return open;
    }

    private void abandon(CompletableFuture<Optional<T>> opening) {
        CompletableFuture<Void> unused = opening.thenAccept(late -> late.ifPresent(free));
    }

    @Override
    public void close() {
        closed = true;
        freeIfClosed();
    }

    private void freeIfClosed() {
        if (closed && inUse.tryLock()) {
            try {
                T resource = open;
                open = null;
                if (resource != null) {
                    free.accept(resource);
                }
            } finally {
                inUse.unlock();
            }
        }
    }
}
