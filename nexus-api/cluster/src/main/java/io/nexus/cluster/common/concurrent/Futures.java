package io.nexus.cluster.common.concurrent;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Combinators for {@link CompletableFuture}. */
public final class Futures {
    private Futures() {}

    /** Returns the future of the call, or a failed future if the call throws. */
    public static <T> CompletableFuture<T> guarded(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Continues with the value of the future, or with the problem that it failed with. */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose unwraps the nested future.
    public static <T, R> CompletableFuture<R> either(
            CompletableFuture<T> future,
            Function<T, CompletableFuture<R>> onSuccess,
            Function<Problem, CompletableFuture<R>> onFailure) {
        return future.handle((value, thrown) ->
                        thrown == null ? onSuccess.apply(value) : onFailure.apply(Problems.of(thrown)))
                .thenCompose(Function.identity());
    }

    /** Completes {@code target} as {@code source} completes. */
    public static <T> void forward(CompletableFuture<T> source, CompletableFuture<T> target) {
        var unused = source.whenComplete((value, thrown) -> {
            if (thrown == null) {
                target.complete(value);
            } else {
                target.completeExceptionally(thrown);
            }
        });
    }

    /** Returns the values in order. Fails if one of the futures does, but only after all are complete. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        if (futures.size() == 1) {
            return futures.get(0).thenApply(Collections::singletonList);
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Returns the values of the futures that succeed, in order, once all are complete. Never fails. */
    public static <T> CompletableFuture<List<T>> successes(List<CompletableFuture<T>> futures) {
        if (futures.size() == 1) {
            return futures.get(0)
                    .handle((value, thrown) -> thrown == null ? Collections.singletonList(value) : List.of());
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .handle((done, thrown) -> futures.stream()
                        .filter(future -> !future.isCompletedExceptionally())
                        .map(CompletableFuture::join)
                        .toList());
    }

    /** Returns an earlier deadline that allows {@code 1 / divisor} of the remaining time. */
    public static long partialDeadline(long deadlineNanos, int divisor) {
        long now = System.nanoTime();
        return now + (deadlineNanos - now) / divisor;
    }
}
