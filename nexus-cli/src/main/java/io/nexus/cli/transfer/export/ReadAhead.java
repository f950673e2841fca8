package io.nexus.cli.transfer.export;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Starts the calls for the next pools while the caller handles the current one, so that each pool does not cost a round trip. */
public final class ReadAhead<R> {

    /** The first pages of this many pools fit easily into the node's budget for responses. */
    private static final int IN_FLIGHT_MAX = 16;

    private final Iterator<String> upcoming;
    private final Function<String, CompletableFuture<R>> call;
    private final Map<String, CompletableFuture<R>> started = new HashMap<>();

    /** @param poolIds in the order in which the caller takes them */
    public ReadAhead(List<String> poolIds, Function<String, CompletableFuture<R>> call) {
        this.upcoming = poolIds.iterator();
        this.call = call;
    }

    public CompletableFuture<R> take(String poolId) {
        while (started.size() < IN_FLIGHT_MAX && upcoming.hasNext()) {
            String next = upcoming.next();
            started.put(next, call.apply(next));
        }
        CompletableFuture<R> response = started.remove(poolId);
        return response != null ? response : call.apply(poolId);
    }
}
