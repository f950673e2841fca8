package io.nexus.api.common.concurrent;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Waits for several futures. */
public final class Futures {
    private Futures() {}

    /** The values in order. Fails if one of the futures does, but only after all are complete. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** The values of those that succeed, in order, once all are complete. Never fails. */
    public static <T> CompletableFuture<List<T>> successes(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .handle((done, thrown) -> futures.stream()
                        .filter(future -> !future.isCompletedExceptionally())
                        .map(CompletableFuture::join)
                        .toList());
    }

    /** The deadline that leaves this share of the remaining time. */
    public static long share(long deadlineNanos, int divisor) {
        long now = System.nanoTime();
        return now + (deadlineNanos - now) / divisor;
    }
}
