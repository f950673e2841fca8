package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClientException;
import io.nexus.cli.common.ExitCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of requests in flight. A refusal concerns one request only. Any other failure stops the window, and
 * {@link #drain} throws it. One thread submits.
 */
final class RequestWindow {
    private final int size;
    private final Semaphore permits;
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();

    RequestWindow(int size) {
        this.size = size;
        this.permits = new Semaphore(size);
    }

    /** Starts the request once there is room, unless the window has stopped. */
    void submit(Supplier<CompletableFuture<?>> request, Consumer<NexusClientException> onRefusal) {
        if (firstFailure.get() != null) {
            return;
        }
        permits.acquireUninterruptibly();
        var unused = request.get().whenComplete((response, thrown) -> {
            try {
                if (thrown != null) {
                    onFailure(thrown, onRefusal);
                }
            } finally {
                permits.release();
            }
        });
    }

    private void onFailure(Throwable thrown, Consumer<NexusClientException> onRefusal) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof NexusClientException failure && isRefusal(failure)) {
            onRefusal.accept(failure);
        } else {
            firstFailure.compareAndSet(null, cause);
        }
    }

    /** Returns whether the cluster has refused this request, and can still serve others. */
    static boolean isRefusal(NexusClientException failure) {
        ExitCode code = ExitCode.of(failure);
        return code == ExitCode.REFUSED || code == ExitCode.NOT_FOUND || code == ExitCode.USAGE;
    }

    /** Blocks until no request is in flight, and throws the failure that stopped the window, if any. */
    void drain() {
        permits.acquireUninterruptibly(size);
        permits.release(size);
        Throwable failure = firstFailure.get();
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure != null) {
            throw failure instanceof RuntimeException unchecked ? unchecked : new CompletionException(failure);
        }
    }
}
