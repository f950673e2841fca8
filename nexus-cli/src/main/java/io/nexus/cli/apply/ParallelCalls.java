package io.nexus.cli.apply;

import io.nexus.cli.common.Responses;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Makes one call for each item of a list, several at a time, so that a thousand pools do not cost a thousand round trips. */
final class ParallelCalls {
    private static final int IN_FLIGHT_MAX = 64;

    private ParallelCalls() {}

    /** Returns the responses in the order of the items. After a failure, it waits for the calls in flight, starts no more, and throws. */
    static <T, R> List<R> all(List<T> items, Function<T, CompletableFuture<R>> call) {
        List<R> responses = new ArrayList<>();
        for (int from = 0; from < items.size(); from += IN_FLIGHT_MAX) {
            List<CompletableFuture<R>> calls =
                    items.subList(from, Math.min(items.size(), from + IN_FLIGHT_MAX)).stream()
                            .map(call)
                            .toList();
            Responses.await(CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)));
            calls.forEach(done -> responses.add(done.join()));
        }
        return responses;
    }
}
