package io.nexus.api.service.lookup;

import static io.nexus.api.common.concurrent.Futures.guarded;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.ProblemException;
import io.nexus.api.service.HistoryQuery;
import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.history.HistoryLookup;
import io.nexus.api.service.history.HistoryResult;
import io.nexus.api.service.history.UnitReader;
import io.nexus.api.service.history.UnitView;
import io.nexus.api.service.read.ConsistencyTokenValidator;
import io.nexus.api.service.read.LookupQuery;
import io.nexus.api.service.read.LookupResult;
import io.nexus.api.service.read.ReadCoordinator;
import io.nexus.api.service.read.ReadSources;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The server's implementation of {@link Lookups}. It maps each request to the segments that can answer it and passes it
 * to {@link ReadCoordinator}, which chooses between the local replicas and the leaders. Thread-safe.
 */
public final class LocalLookups implements Lookups {
    /** The catalogue alone determines that an address belongs to no pool. */
    private static final Set<Integer> CATALOGUE = Set.of(META_SEGMENT);

    private final ReadSources sources;
    private final Executor executor;
    private final ReadCoordinator coordinator;
    private final UnitReader unitReader;
    private final HistoryLookup past;

    /**
     * Creates the lookups of one node.
     *
     * @param executor reads the store and may block; futures complete on it or on gRPC threads
     */
    public LocalLookups(ReadSources sources, Executor executor) {
        this.sources = sources;
        this.executor = executor;
        this.coordinator = new ReadCoordinator(sources, executor);
        this.unitReader = new UnitReader(sources.store(), sources.directory());
        this.past = new HistoryLookup(sources, coordinator, executor);
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, @Nullable String poolId, ReadConsistency demand, long deadlineNanos) {
        @Nullable PoolEntry pool = poolId == null ? null : sources.directory().byId(poolId);
        return coordinator.lookup(LookupQuery.byAnySpelling(subscriber, poolId), pool, demand, deadlineNanos);
    }

    @Override
    public Optional<LookupResult> atHand(String subscriber, List<String> poolIds) {
        Set<Integer> concerned = poolIds.stream()
                .map(sources.directory()::byId)
                .filter(Objects::nonNull)
                .map(PoolEntry::segment)
                .collect(Collectors.toCollection(TreeSet::new));
        LookupResult found = coordinator.lookupCached(LookupQuery.byAnySpelling(subscriber, null), concerned);
        return Optional.ofNullable(found)
                .map(answer -> new LookupResult(
                        answer.allocations().stream()
                                .filter(allocation -> poolIds.contains(allocation.poolId()))
                                .toList(),
                        answer.asOf()))
                .filter(answer -> !answer.allocations().isEmpty());
    }

    @Override
    public CompletableFuture<LookupResult> byAddress(
            String space, Prefix address, ReadConsistency demand, long deadlineNanos) {
        @Nullable PoolEntry pool = sources.directory().containing(space, address);
        return coordinator.lookup(LookupQuery.byAddress(space, address), pool, demand, deadlineNanos);
    }

    @Override
    public CompletableFuture<LookupResult> known(String subscriber) {
        return here(() -> coordinator.lookupLocal(LookupQuery.bySubscriber(subscriber, null)));
    }

    @Override
    public CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds) {
        return here(() -> unitReader.spellingInUse(subscriber, poolIds));
    }

    @Override
    public boolean leads(List<String> poolIds) {
        return poolIds.stream()
                .map(sources.directory()::byId)
                .allMatch(pool ->
                        pool != null && sources.groups().group(pool.segment()).leaderReady());
    }

    @Override
    public CompletableFuture<HistoryResult> past(HistoryQuery question, ReadConsistency demand, long deadlineNanos) {
        return guarded(() -> {
            ConsistencyTokenValidator.requireSegment(
                    demand.token(), sources.cluster().plan());
            return past.ask(question, demand, deadlineNanos);
        });
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> level(
            ReadConsistency demand, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return coordinator.level(demand, segments, deadlineNanos);
    }

    @Override
    public CompletableFuture<Explanation> explain(String space, Prefix address, long deadlineNanos) {
        Supplier<Set<Integer>> concerned = () -> {
            PoolEntry pool = sources.directory().containing(space, address);
            return pool == null ? CATALOGUE : Set.of(pool.segment());
        };
        return explain(
                LookupQuery.byAddress(space, address),
                concerned,
                () -> unitReader.byAddress(space, address),
                deadlineNanos);
    }

    @Override
    public CompletableFuture<Explanation> explain(String subscriber, long deadlineNanos) {
        return explain(
                LookupQuery.bySubscriber(subscriber, null),
                coordinator::allSegments,
                () -> unitReader.bySubscriber(subscriber),
                deadlineNanos);
    }

    private CompletableFuture<Explanation> explain(
            LookupQuery inquiry,
            Supplier<Set<Integer>> concerned,
            Supplier<List<UnitView>> reading,
            long deadlineNanos) {
        return coordinator
                .readAfterBarrier(inquiry, ReadConsistency.LOCAL, concerned, reading, deadlineNanos)
                .thenApply(found -> new Explanation(found.value(), found.positions()));
    }

    @Override
    public CompletableFuture<List<UnitReader.Reservation>> reservations(PoolEntry pool) {
        return here(() -> unitReader.reservations(pool));
    }

    @Override
    public void together(Runnable lookups) {
        executor.execute(lookups);
    }

    /** Runs a read on a thread that may block on disk. */
    private <T> CompletableFuture<T> here(Supplier<T> reading) {
        try {
            return CompletableFuture.supplyAsync(reading, executor);
        } catch (ProblemException e) { // the executor is overloaded
            return CompletableFuture.failedFuture(e);
        }
    }
}
