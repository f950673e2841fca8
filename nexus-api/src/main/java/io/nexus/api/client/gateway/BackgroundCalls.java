package io.nexus.api.client.gateway;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks each holder's calls that continue in the background after the cache supplied their reply. Thread-safe. */
final class BackgroundCalls {
    private final Map<Holder, CompletableFuture<?>> byHolder = new ConcurrentHashMap<>();

    void add(Holder holder, CompletableFuture<?> call) {
        CompletableFuture<?> all = byHolder.merge(holder, call, (one, other) -> CompletableFuture.allOf(one, other));
        var unused = all.whenComplete((value, thrown) -> byHolder.remove(holder, all));
    }

    boolean hasPending(Holder holder) {
        CompletableFuture<?> all = byHolder.get(holder);
        return all != null && !all.isDone(); // A continuation can run before the entry is removed.
    }

    /** Returns a future that completes once the holder's current calls have finished, with any result. */
    CompletableFuture<Boolean> whenFinished(Holder holder) {
        CompletableFuture<?> all = byHolder.get(holder);
        return all == null ? CompletableFuture.completedFuture(true) : all.handle((value, thrown) -> true);
    }
}
