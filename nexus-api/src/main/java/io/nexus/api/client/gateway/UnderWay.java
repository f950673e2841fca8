package io.nexus.api.client.gateway;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks each holder's calls that continue in the background after the cache supplied their reply. Thread-safe. */
final class UnderWay {
    private final Map<Holder, CompletableFuture<?>> ends = new ConcurrentHashMap<>();

    void add(Holder holder, CompletableFuture<?> end) {
        CompletableFuture<?> all = ends.merge(holder, end, (one, other) -> CompletableFuture.allOf(one, other));
        all.whenComplete((value, thrown) -> ends.remove(holder, all));
    }

    boolean has(Holder holder) {
        CompletableFuture<?> all = ends.get(holder);
        return all != null && !all.isDone(); // A continuation can run before the entry is removed.
    }

    /** Returns a future that completes once the holder's current calls have finished, with any result. */
    CompletableFuture<Boolean> end(Holder holder) {
        CompletableFuture<?> all = ends.get(holder);
        return all == null ? CompletableFuture.completedFuture(true) : all.handle((value, thrown) -> true);
    }
}
