package io.nexus.server.node;

import io.nexus.server.node.StartupGate.Components;
import io.nexus.server.service.HistoryQuery;
import io.nexus.server.service.ReadConsistency;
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
import org.jspecify.annotations.Nullable;

/** Forwards lookups once the {@link StartupGate} is open. Until then, their futures fail with NODE_STARTING. */
record GatedLookups(StartupGate gate) implements Lookups {
    @Override
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, @Nullable String poolId, ReadConsistency consistency, CallContext context) {
        return gate.whenOpen(running -> running.lookups().bySubscriber(subscriber, poolId, consistency, context));
    }

    @Override
    public Optional<LookupResult> bySubscriberCached(String subscriber, List<String> poolIds, CallContext context) {
        Components running = gate.components();
        return running == null ? Optional.empty() : running.lookups().bySubscriberCached(subscriber, poolIds, context);
    }

    @Override
    public CompletableFuture<LookupResult> byAddress(
            String space, Prefix address, ReadConsistency consistency, CallContext context) {
        return gate.whenOpen(running -> running.lookups().byAddress(space, address, consistency, context));
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriberLocal(String subscriber, CallContext context) {
        return gate.whenOpen(running -> running.lookups().bySubscriberLocal(subscriber, context));
    }

    @Override
    public CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds, CallContext context) {
        return gate.whenOpen(running -> running.lookups().spellingInUse(subscriber, poolIds, context));
    }

    @Override
    public boolean leads(List<String> poolIds) {
        Components running = gate.components();
        return running != null && running.lookups().leads(poolIds);
    }

    @Override
    public CompletableFuture<HistoryResult> history(
            HistoryQuery query, ReadConsistency consistency, CallContext context) {
        return gate.whenOpen(running -> running.lookups().history(query, consistency, context));
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> awaitConsistency(
            ReadConsistency consistency, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return gate.whenOpen(running -> running.lookups().awaitConsistency(consistency, segments, deadlineNanos));
    }

    @Override
    public CompletableFuture<Explanation> explain(String space, Prefix address, CallContext context) {
        return gate.whenOpen(running -> running.lookups().explain(space, address, context));
    }

    @Override
    public CompletableFuture<Explanation> explain(String subscriber, CallContext context) {
        return gate.whenOpen(running -> running.lookups().explain(subscriber, context));
    }

    @Override
    public CompletableFuture<List<UnitReader.Reservation>> reservations(
            PoolEntry pool, ReservationScan scan, CallContext context) {
        return gate.whenOpen(running -> running.lookups().reservations(pool, scan, context));
    }

    @Override
    public void runBatch(Runnable lookups) {
        Components running = gate.components();
        if (running == null) {
            lookups.run(); // each lookup fails with NODE_STARTING
        } else {
            running.lookups().runBatch(lookups);
        }
    }
}
