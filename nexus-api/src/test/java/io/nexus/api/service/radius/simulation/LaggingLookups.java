package io.nexus.api.service.radius.simulation;

import io.nexus.api.error.Problem;
import io.nexus.api.local.LocalCluster;
import io.nexus.api.service.HistoryQuery;
import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.access.Scope;
import io.nexus.api.service.history.HistoryResult;
import io.nexus.api.service.history.UnitReader;
import io.nexus.api.service.lookup.Lookups;
import io.nexus.api.service.read.LookupResult;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The lookups of a node whose replica lags. Like the real ones, they answer from the replica, and ask the leaders if the
 * caller demands freshness or the replica has no match.
 */
final class LaggingLookups implements Lookups {
    private final Run run;
    private final Lookups replica;
    private final Lookups leaders;
    private final Outages outages;

    LaggingLookups(Run run, Lookups replica, Lookups leaders, Outages outages) {
        this.outages = outages;
        this.run = run;
        this.replica = replica;
        this.leaders = leaders;
    }

    @Override
    public Lookups within(Scope scope) {
        return new LaggingLookups(run, replica.within(scope), leaders.within(scope), outages);
    }

    private CompletableFuture<LookupResult> look(
            ReadConsistency demand, Function<Lookups, CompletableFuture<LookupResult>> lookup) {
        if (demand.equals(ReadConsistency.LOCAL)) {
            CompletableFuture<LookupResult> local = lookup.apply(replica);
            if (!local.join().allocations().isEmpty()) {
                return local;
            }
        }
        EventLoop loop = run.loop();
        if (IntStream.rangeClosed(1, LocalCluster.SEGMENTS).anyMatch(segment -> outages.stops(segment, loop.cause()))) {
            return CompletableFuture.failedFuture(
                    Problem.of(Reason.OWNER_UNREACHABLE, "injected outage").exception());
        }
        Executor network = task -> loop.after(loop.between(1, 10), task);
        return CompletableFuture.supplyAsync(() -> lookup.apply(leaders).join(), network)
                .thenApplyAsync(answer -> answer, network);
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, String poolId, ReadConsistency demand, long deadline) {
        return look(demand, from -> from.bySubscriber(subscriber, poolId, demand, deadline));
    }

    @Override
    public CompletableFuture<LookupResult> byAddress(
            String space, Prefix address, ReadConsistency demand, long deadline) {
        return look(demand, from -> from.byAddress(space, address, demand, deadline));
    }

    @Override
    public Optional<LookupResult> bySubscriberCached(String subscriber, List<String> poolIds) {
        return replica.bySubscriberCached(subscriber, poolIds);
    }

    @Override
    public CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds) {
        return replica.spellingInUse(subscriber, poolIds);
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriberLocal(String subscriber) {
        return replica.bySubscriberLocal(subscriber);
    }

    @Override
    public CompletableFuture<HistoryResult> history(HistoryQuery question, ReadConsistency demand, long deadline) {
        return leaders.history(question, demand, deadline);
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> awaitConsistency(
            ReadConsistency demand, Supplier<Set<Integer>> segments, long deadline) {
        throw new UnsupportedOperationException("the simulated replica cannot catch up on demand");
    }

    @Override
    public CompletableFuture<Explanation> explain(String space, Prefix address, long deadline) {
        return leaders.explain(space, address, deadline);
    }

    @Override
    public CompletableFuture<Explanation> explain(String subscriber, long deadline) {
        return leaders.explain(subscriber, deadline);
    }

    @Override
    public CompletableFuture<List<UnitReader.Reservation>> reservations(PoolEntry pool) {
        return leaders.reservations(pool);
    }

    @Override
    public void runBatch(Runnable lookups) {
        lookups.run();
    }
}
