package io.nexus.server.simulation;

import io.nexus.cluster.error.Problem;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.HistoryQuery;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.history.HistoryResult;
import io.nexus.server.service.history.ReservationScan;
import io.nexus.server.service.history.UnitReader;
import io.nexus.server.service.lookup.Lookups;
import io.nexus.server.service.read.LookupResult;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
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
    private final IntPredicate isUnreachable;
    private final Consumer<Set<Integer>> catchUp;

    LaggingLookups(
            Run run, Lookups replica, Lookups leaders, IntPredicate isUnreachable, Consumer<Set<Integer>> catchUp) {
        this.catchUp = catchUp;
        this.isUnreachable = isUnreachable;
        this.run = run;
        this.replica = replica;
        this.leaders = leaders;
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
        if (IntStream.rangeClosed(1, LocalCluster.SEGMENTS).anyMatch(isUnreachable)) {
            return unreachable();
        }
        Executor network = task -> loop.after(run.clusterRandom().between(1, 10), task);
        return CompletableFuture.supplyAsync(() -> lookup.apply(leaders).join(), network)
                .thenApplyAsync(answer -> answer, network);
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, String poolId, ReadConsistency demand, CallContext context) {
        return look(demand, from -> from.bySubscriber(subscriber, poolId, demand, context));
    }

    @Override
    public CompletableFuture<LookupResult> byAddress(
            String space, Prefix address, ReadConsistency demand, CallContext context) {
        return look(demand, from -> from.byAddress(space, address, demand, context));
    }

    @Override
    public Optional<LookupResult> bySubscriberCached(String subscriber, List<String> poolIds, CallContext context) {
        return replica.bySubscriberCached(subscriber, poolIds, context);
    }

    @Override
    public CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds, CallContext context) {
        return replica.spellingInUse(subscriber, poolIds, context);
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriberLocal(String subscriber, CallContext context) {
        return replica.bySubscriberLocal(subscriber, context);
    }

    @Override
    public CompletableFuture<HistoryResult> history(
            HistoryQuery question, ReadConsistency demand, CallContext context) {
        return leaders.history(question, demand, context);
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> awaitConsistency(
            ReadConsistency demand, Supplier<Set<Integer>> segments, long deadlineNanos) {
        if (segments.get().stream()
                .anyMatch(segment -> segment != ClusterPlan.META_SEGMENT && isUnreachable.test(segment))) {
            return unreachable();
        }
        catchUp.accept(segments.get());
        // Every step reaches the replica within the run's longest lag.
        return CompletableFuture.supplyAsync(
                Map::of, task -> run.loop().after(run.faults().lagMillisMax(), task));
    }

    @Override
    public CompletableFuture<Explanation> explain(String space, Prefix address, CallContext context) {
        return leaders.explain(space, address, context);
    }

    @Override
    public CompletableFuture<Explanation> explain(String subscriber, CallContext context) {
        return leaders.explain(subscriber, context);
    }

    @Override
    public CompletableFuture<List<UnitReader.Reservation>> reservations(
            PoolEntry pool, ReservationScan scan, CallContext context) {
        return leaders.reservations(pool, scan, context);
    }

    @Override
    public void runBatch(Runnable lookups) {
        lookups.run();
    }

    private static <T> CompletableFuture<T> unreachable() {
        return CompletableFuture.failedFuture(
                Problem.of(Reason.OWNER_UNREACHABLE, "injected outage").exception());
    }
}
