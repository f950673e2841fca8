package io.nexus.api.service;

import io.nexus.api.service.history.UnitReader;
import io.nexus.api.service.lookup.Lookups;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** For services of which only writes are asked that need no lookup. */
class NoLookups implements Lookups {
    @Override
    public void together(Runnable lookups) {
        lookups.run();
    }

    private static <T> CompletableFuture<T> never() {
        throw new AssertionError("not asked for");
    }

    @Override
    public CompletableFuture<Answer> bySubscriber(String subscriber, String poolId, Demand demand, long deadlineNanos) {
        return never();
    }

    @Override
    public Optional<Answer> atHand(String subscriber, List<String> poolIds) {
        throw new AssertionError("not asked for");
    }

    @Override
    public CompletableFuture<Answer> byAddress(String space, Prefix address, Demand demand, long deadlineNanos) {
        return never();
    }

    @Override
    public CompletableFuture<Answer> known(String subscriber) {
        return never();
    }

    @Override
    public CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds) {
        return never();
    }

    @Override
    public CompletableFuture<PastAnswer> past(PastQuestion question, Demand demand, long deadlineNanos) {
        return never();
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> level(
            Demand demand, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return never();
    }

    @Override
    public CompletableFuture<Explanation> explain(String space, Prefix address, long deadlineNanos) {
        return never();
    }

    @Override
    public CompletableFuture<Explanation> explain(String subscriber, long deadlineNanos) {
        return never();
    }

    @Override
    public CompletableFuture<List<UnitReader.Reservation>> reservations(PoolEntry pool) {
        return never();
    }
}
