package io.nexus.server.service.lookup;

import static io.nexus.cluster.common.concurrent.Futures.guarded;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.metrics.RecentClaimDecisions;
import io.nexus.server.service.HistoryQuery;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.PoolSet;
import io.nexus.server.service.history.ClaimRuleText;
import io.nexus.server.service.history.HistoryLookup;
import io.nexus.server.service.history.HistoryResult;
import io.nexus.server.service.history.ReservationScan;
import io.nexus.server.service.history.UnitReader;
import io.nexus.server.service.history.UnitView;
import io.nexus.server.service.read.ConsistencyTokenValidator;
import io.nexus.server.service.read.LookupQuery;
import io.nexus.server.service.read.LookupResult;
import io.nexus.server.service.read.LookupThreads;
import io.nexus.server.service.read.ReadCoordinator;
import io.nexus.server.service.read.ReadSources;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.Comparator;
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

    /** The order of the segments would depend on the pools of other tenants. */
    private static final Comparator<UnitView> EXPLAINED_ORDER =
            Comparator.comparing((UnitView view) -> view.prefix().family()).thenComparing(UnitView::poolId);

    private final ReadSources sources;
    private final Executor executor;
    private final ReadCoordinator coordinator;
    private final UnitReader unitReader;
    private final HistoryLookup history;
    private final RecentClaimDecisions claimDecisions;

    /**
     * Creates the lookups of one node.
     *
     * @param executor reads the store and may block; futures complete on it or on gRPC threads
     */
    public LocalLookups(ReadSources sources, LookupThreads executor, RecentClaimDecisions claimDecisions) {
        this.sources = sources;
        this.claimDecisions = claimDecisions;
        this.executor = executor;
        this.coordinator = new ReadCoordinator(sources, executor);
        this.unitReader = new UnitReader(sources.store(), sources.directory());
        this.history = new HistoryLookup(sources, coordinator, executor);
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, @Nullable String poolId, ReadConsistency consistency, CallContext context) {
        @Nullable PoolEntry pool = poolId == null ? null : sources.directory().byId(poolId);
        return lookup(LookupQuery.byAnySpelling(subscriber, poolId), pool, consistency, context);
    }

    @Override
    public Optional<LookupResult> bySubscriberCached(String subscriber, List<String> poolIds, CallContext context) {
        Set<Integer> segments = poolIds.stream()
                .map(sources.directory()::byId)
                .filter(Objects::nonNull)
                .map(PoolEntry::segment)
                .collect(Collectors.toCollection(TreeSet::new));
        LookupResult found = coordinator.lookupCached(
                LookupQuery.byAnySpelling(subscriber, null)
                        .restrictedTo(context.scope().poolSet()),
                segments);
        return Optional.ofNullable(found)
                .map(result -> new LookupResult(
                        result.allocations().stream()
                                .filter(allocation -> poolIds.contains(allocation.poolId()))
                                .toList(),
                        result.asOf()))
                .filter(result -> !result.allocations().isEmpty());
    }

    @Override
    public CompletableFuture<LookupResult> byAddress(
            String space, Prefix address, ReadConsistency consistency, CallContext context) {
        @Nullable PoolEntry pool = sources.directory().containing(space, address);
        return lookup(LookupQuery.byAddress(space, address), pool, consistency, context);
    }

    /**
     * Applies the scope where the rows are read, so that a foreign allocation never counts as a hit. If a pool may have joined
     * the scope, a miss also needs a current catalogue.
     */
    private CompletableFuture<LookupResult> lookup(
            LookupQuery query, @Nullable PoolEntry pool, ReadConsistency consistency, CallContext context) {
        PoolSet visible = context.scope().poolSet();
        if (visible == null) {
            return coordinator.lookup(query, pool, consistency, context.deadlineNanos());
        }
        CompletableFuture<LookupResult> first =
                coordinator.lookup(query.restrictedTo(visible), pool, consistency, context.deadlineNanos());
        if ((pool != null && visible.contains(pool)) || !context.scope().dependsOnCatalogue()) {
            return first;
        }
        return first.thenCompose(result -> !result.allocations().isEmpty()
                ? first
                : coordinator
                        .awaitConsistency(ReadConsistency.LINEARIZABLE, () -> CATALOGUE, context.deadlineNanos())
                        .thenCompose(caughtUpAt -> visible.equals(
                                        context.scope().poolSet())
                                ? first
                                : coordinator.lookup(
                                        query.restrictedTo(context.scope().poolSet()),
                                        pool,
                                        consistency,
                                        context.deadlineNanos())));
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriberLocal(String subscriber, CallContext context) {
        return onExecutor(() -> coordinator.lookupLocal(LookupQuery.bySubscriber(subscriber, null)
                .restrictedTo(context.scope().poolSet())));
    }

    @Override
    public CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds, CallContext context) {
        return onExecutor(() -> unitReader(context).spellingInUse(subscriber, poolIds));
    }

    @Override
    public boolean leads(List<String> poolIds) {
        return poolIds.stream()
                .map(sources.directory()::byId)
                .allMatch(pool -> pool != null
                        && sources.raftGroups().group(pool.segment()).leaderReady());
    }

    @Override
    public CompletableFuture<HistoryResult> history(
            HistoryQuery query, ReadConsistency consistency, CallContext context) {
        return guarded(() -> {
            ConsistencyTokenValidator.requireSegment(
                    consistency.token(), sources.cluster().plan());
            return history.lookup(query, consistency, context);
        });
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> awaitConsistency(
            ReadConsistency consistency, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return coordinator.awaitConsistency(consistency, segments, deadlineNanos);
    }

    @Override
    public CompletableFuture<Explanation> explain(String space, Prefix address, CallContext context) {
        Supplier<Set<Integer>> segments = () -> {
            PoolEntry pool = sources.directory().containing(space, address);
            return pool == null ? CATALOGUE : Set.of(pool.segment());
        };
        return explain(
                LookupQuery.byAddress(space, address),
                segments,
                () -> unitReader(context).byAddress(space, address),
                context);
    }

    @Override
    public CompletableFuture<Explanation> explain(String subscriber, CallContext context) {
        return explain(
                LookupQuery.bySubscriber(subscriber, null),
                () -> segmentsInScope(context),
                () -> unitReader(context).bySubscriber(subscriber),
                context);
    }

    /** A limited caller does not wait for a segment that has only other tenants' pools. */
    private Set<Integer> segmentsInScope(CallContext context) {
        if (context.scope().isUnlimited()) {
            return coordinator.allSegments();
        }
        Set<Integer> segments = new TreeSet<>(coordinator.allSegments());
        segments.removeIf(segment -> !sources.directory().hasPool(segment, context.scope()::allowsPool));
        return segments.isEmpty() ? CATALOGUE : segments;
    }

    private CompletableFuture<Explanation> explain(
            LookupQuery query, Supplier<Set<Integer>> segments, Supplier<List<UnitView>> read, CallContext context) {
        return coordinator
                .readAfterBarrier(query, ReadConsistency.LOCAL, segments, read, context.deadlineNanos())
                .thenApply(found -> new Explanation(
                        found.value().stream()
                                .map(view -> withClaimRule(view, context))
                                .sorted(EXPLAINED_ORDER)
                                .toList(),
                        found.positions()));
    }

    private UnitView withClaimRule(UnitView view, CallContext context) {
        PoolEntry pool = sources.directory().byId(view.poolId());
        return pool == null
                ? view
                : ClaimRuleText.addTo(view, claimDecisions.latest(pool.instance(), view.prefix()), context.scope());
    }

    @Override
    public CompletableFuture<List<UnitReader.Reservation>> reservations(
            PoolEntry pool, ReservationScan scan, CallContext context) {
        return onExecutor(() -> unitReader(context).reservations(pool, scan));
    }

    @Override
    public void runBatch(Runnable task) {
        executor.execute(task);
    }

    private UnitReader unitReader(CallContext context) {
        return context.scope().isUnlimited()
                ? unitReader
                : new UnitReader(sources.store(), sources.directory(), context.scope());
    }

    /** Runs a read on a thread that may block on disk. */
    private <T> CompletableFuture<T> onExecutor(Supplier<T> read) {
        try {
            return CompletableFuture.supplyAsync(read, executor);
        } catch (ProblemException e) { // the executor is overloaded
            return CompletableFuture.failedFuture(e);
        }
    }
}
