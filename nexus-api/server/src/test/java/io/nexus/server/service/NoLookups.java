package io.nexus.server.service;

import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.history.HistoryResult;
import io.nexus.server.service.history.ReservationScan;
import io.nexus.server.service.history.UnitReader;
import io.nexus.server.service.lookup.Lookups;
import io.nexus.server.service.read.LookupResult;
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
    public void runBatch(Runnable lookups) {
        lookups.run();
    }

    private static <T> CompletableFuture<T> never() {
        throw new AssertionError("not asked for");
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, String poolId, ReadConsistency demand, CallContext context) {
        return never();
    }

    @Override
    public Optional<LookupResult> bySubscriberCached(String subscriber, List<String> poolIds, CallContext context) {
        throw new AssertionError("not asked for");
    }

    @Override
    public CompletableFuture<LookupResult> byAddress(
            String space, Prefix address, ReadConsistency demand, CallContext context) {
        return never();
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriberLocal(String subscriber, CallContext context) {
        return never();
    }

    @Override
    public CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds, CallContext context) {
        return never();
    }

    @Override
    public CompletableFuture<HistoryResult> history(
            HistoryQuery question, ReadConsistency demand, CallContext context) {
        return never();
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> awaitConsistency(
            ReadConsistency demand, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return never();
    }

    @Override
    public CompletableFuture<Explanation> explain(String space, Prefix address, CallContext context) {
        return never();
    }

    @Override
    public CompletableFuture<Explanation> explain(String subscriber, CallContext context) {
        return never();
    }

    @Override
    public CompletableFuture<List<UnitReader.Reservation>> reservations(
            PoolEntry pool, ReservationScan scan, CallContext context) {
        return never();
    }
}
