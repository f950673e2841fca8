package io.nexus.server.service.lookup;

import static io.nexus.cluster.common.concurrent.Futures.guarded;

import com.google.common.base.Throwables;
import io.nexus.api.v1.SearchLease;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.metrics.LatencyHistogram;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.crdt.Token;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.DryRunResult;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.IspPools;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.history.ConflictRedaction;
import io.nexus.server.service.history.HistoryEntry;
import io.nexus.server.service.history.HistoryWarning;
import io.nexus.server.service.history.ReservationPeriod;
import io.nexus.server.service.history.ReservationScan;
import io.nexus.server.service.history.UnitReader;
import io.nexus.server.service.history.UnitView;
import io.nexus.server.service.read.LookupResult;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.UnreachedTokenException;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the lookup requests of all transports. It validates a request, calls {@link Lookups}, and adds the pool
 * settings that a BNG needs to each allocation. Thread-safe; never blocks.
 */
public final class LookupService {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Lookups lookups;
    private final PoolGroupLookups groupLookups;
    private final String selfId;
    private final LatencyHistogram duration;
    private volatile TokenListener tokenListener = (token, poolId, context) -> CompletableFuture.completedFuture(null);
    private volatile ConflictSearch conflictSearch =
            (subscriber, context) -> CompletableFuture.completedFuture(List.of());

    /** Learns of each token whose write the leader lacks. The lookup fails once the returned future has completed. */
    public interface TokenListener {
        CompletableFuture<?> unreached(Token token, @Nullable String poolId, CallContext context);
    }

    /**
     * Creates the service.
     *
     * @param selfId this node's id, which each response reports
     */
    public LookupService(Lookups lookups, String selfId, Meters meters) {
        this.lookups = lookups;
        this.groupLookups = new PoolGroupLookups(lookups);
        this.selfId = selfId;
        this.duration = meters.histogram(MetricNames.LOOKUP_DURATION);
    }

    /** Finds the leases of other subscribers whose addresses a subscriber's sessions use too. */
    public interface ConflictSearch {
        CompletableFuture<List<SearchLease>> leasesInConflictWith(String subscriber, CallContext context);
    }

    public void findConflictsWith(ConflictSearch search) {
        conflictSearch = search;
    }

    public void onUnreachedToken(TokenListener listener) {
        tokenListener = listener;
    }

    private <T> CompletableFuture<T> reportingToken(
            CompletableFuture<T> lookup, @Nullable String poolId, CallContext context) {
        return lookup.exceptionallyCompose(thrown -> Throwables.getRootCause(thrown)
                        instanceof UnreachedTokenException unreached
                ? tokenListener.unreached(unreached.token(), poolId, context).thenCompose(done -> lookup)
                : lookup);
    }

    /**
     * The response to a lookup.
     *
     * @param allocations IPv4 before IPv6, then newest first, but those in other ISPs' pools last; empty only if all relevant leaders confirmed that
     */
    public record LookupView(List<AllocationView> allocations, List<ReadPosition> asOf, String answeredBy) {
        /** Returns an upper bound on the age of the response, or -1 if it is unknown. */
        public long stalenessMillis() {
            return ReadPosition.stalenessMillis(asOf);
        }

        private LookupView requestedAs(String subscriber) {
            return allocations.isEmpty() || allocations.get(0).subscriber().equals(subscriber)
                    ? this
                    : new LookupView(
                            allocations.stream()
                                    .map(allocation -> allocation.requestedAs(subscriber))
                                    .toList(),
                            asOf,
                            answeredBy);
        }
    }

    /**
     * Finds a subscriber's allocations, under the closest spelling of its id that has any.
     *
     * @param poolId the id of a pool or pool group; null for all pools
     */
    public CompletableFuture<LookupView> bySubscriber(
            String subscriber, @Nullable String poolId, Requests.Freshness freshness, CallContext context) {
        long startNanos = System.nanoTime();
        boolean isRestoring =
                isRestoring(poolId, context); // checked first, because a restore may finish during the lookup
        CompletableFuture<LookupView> lookup = guarded(() -> groupLookups.bySubscriber(
                        RequestValidator.subscriber(subscriber),
                        poolId == null ? null : RequestValidator.pool("pool_id", poolId),
                        RequestValidator.consistency(freshness),
                        context))
                .thenApply(result -> toResponse(
                                otherIspsLast(result.withPrimaryLeaseFirst(), subscriber, context),
                                isRestoring,
                                context)
                        .requestedAs(subscriber));
        return duration.recordWhenDone(startNanos, reportingToken(lookup, poolId, context));
    }

    /**
     * Moves the allocations in other ISPs' pools to the end, because many callers use only the first. A tenant may have
     * allocated under the name before the operator registered its realm.
     */
    private static LookupResult otherIspsLast(LookupResult result, String subscriber, CallContext context) {
        if (result.allocations().size() < 2 || subscriber.indexOf('@') < 0) {
            return result;
        }
        IspPools ispPools = context.resolver().ispPools();
        List<Allocation> ordered = new ArrayList<>(result.allocations());
        ordered.sort(Comparator.comparing(allocation -> ispPools.belongsToOtherIsp(allocation.poolId(), subscriber)));
        return new LookupResult(ordered, result.asOf());
    }

    /** Finds a subscriber's allocations in the local replicas. Never waits for a leader, even if nothing is found. */
    public CompletableFuture<List<AllocationView>> bySubscriberLocal(String subscriber, CallContext context) {
        return guarded(() -> lookups.bySubscriberLocal(RequestValidator.subscriber(subscriber), context))
                .thenApply(result -> toViews(result, context));
    }

    /**
     * Finds the allocation that contains an address or prefix. Fails with INVALID_FIELD for a prefix that spans several
     * units of a pool.
     *
     * @param space empty for the default address space
     */
    public CompletableFuture<LookupView> byAddress(
            String ip, String space, Requests.Freshness freshness, CallContext context) {
        long startNanos = System.nanoTime();
        boolean isRestoring = isRestoring(space, ip, context);
        CompletableFuture<LookupView> lookup = guarded(() -> lookups.byAddress(
                        RequestValidator.space(space),
                        RequestValidator.address(ip),
                        RequestValidator.consistency(freshness),
                        context))
                .thenApply(result -> {
                    if (result.allocations().isEmpty()) {
                        rejectIfTooWide(ip, space, context);
                    }
                    return toResponse(result, isRestoring, context);
                });
        return duration.recordWhenDone(startNanos, reportingToken(lookup, null, context));
    }

    /** Runs a task that makes many lookups; see {@link Lookups#runBatch}. */
    public void runBatch(Runnable task) {
        lookups.runBatch(task);
    }

    /**
     * The response to a history lookup.
     *
     * @param entries the holders, in chronological order
     * @param reservations in chronological order; a reservation does not imply that the address was allocated
     * @param truncated whether entries were omitted; the caller should query a shorter range
     * @param knownFromMillis entries that ended earlier are no longer retained; 0 if there is no such limit
     */
    public record HistoryResponse(
            List<HistoryEntry> entries,
            List<ReservationPeriod> reservations,
            boolean truncated,
            List<ReadPosition> asOf,
            String answeredBy,
            long knownFromMillis,
            List<HistoryWarning> warnings) {}

    /**
     * Finds the holders and reservations of an address during a time range. Fails with OWNER_UNREACHABLE if the local
     * replica has no holder and cannot be confirmed to be current.
     */
    public CompletableFuture<HistoryResponse> history(
            Requests.HistoryRequest request, Requests.Freshness freshness, CallContext context) {
        return guarded(() -> lookups.history(
                        RequestValidator.historyQuery(request), RequestValidator.consistency(freshness), context))
                .thenApply(result -> new HistoryResponse(
                        ConflictRedaction.apply(result.entries(), context.scope()),
                        result.reservations(),
                        result.truncated(),
                        result.asOf(),
                        selfId,
                        result.knownFromMillis(),
                        result.warnings()));
    }

    /**
     * The response to an explain request.
     *
     * @param units empty if no pool contains the address, or if the subscriber has no allocation, reservation or right
     *     to return
     * @param dryRuns for a subscriber and a pool, the result that an allocate would have now
     */
    public record ExplainResult(
            List<UnitView> units, List<DryRunResult> dryRuns, List<ReadPosition> asOf, String answeredBy) {
        private ExplainResult withUnitsOf(ExplainResult other) {
            return new ExplainResult(
                    Stream.concat(units.stream(), other.units.stream())
                            .distinct()
                            .toList(),
                    dryRuns,
                    asOf,
                    answeredBy);
        }

        /** Adds dry runs and keeps only the units of their pools. */
        public ExplainResult withDryRuns(List<DryRunResult> results) {
            List<UnitView> matching = units.stream()
                    .filter(unit ->
                            results.stream().anyMatch(dryRun -> dryRun.poolId().equals(unit.poolId())))
                    .toList();
            return new ExplainResult(matching, results, asOf, answeredBy);
        }
    }

    /**
     * Explains the state of an address. Fails with INVALID_FIELD for a prefix that spans several units of a pool.
     *
     * @param space empty for the default address space
     */
    public CompletableFuture<ExplainResult> explainAddress(String ip, String space, CallContext context) {
        return guarded(() -> lookups.explain(RequestValidator.space(space), RequestValidator.address(ip), context))
                .thenApply(result -> {
                    if (result.units().isEmpty()) {
                        rejectIfTooWide(ip, space, context);
                    }
                    return toExplainResult(result);
                });
    }

    public CompletableFuture<ExplainResult> explainSubscriber(String subscriber, CallContext context) {
        return guarded(() -> lookups.explain(RequestValidator.subscriber(subscriber), context))
                .thenApply(this::toExplainResult);
    }

    /** Also explains each address of another subscriber that a session of this subscriber uses. */
    public CompletableFuture<ExplainResult> explainSubscriberAndConflicts(String subscriber, CallContext context) {
        return explainSubscriber(subscriber, context)
                .thenCompose(own -> conflictSearch
                        .leasesInConflictWith(subscriber, context)
                        .thenCompose(leases -> {
                            CompletableFuture<ExplainResult> result = CompletableFuture.completedFuture(own);
                            for (SearchLease lease : leases) {
                                result = result.thenCombine(
                                        explainAddress(lease.getAddress(), lease.getSpace(), context),
                                        ExplainResult::withUnitsOf);
                            }
                            return result;
                        }));
    }

    private ExplainResult toExplainResult(Lookups.Explanation result) {
        return new ExplainResult(result.units(), List.of(), result.asOf(), selfId);
    }

    /** Lists the reservations of a pool. */
    public CompletableFuture<List<UnitReader.Reservation>> reservations(
            String poolId, ReservationScan scan, CallContext context) {
        return guarded(() -> {
            PoolEntry pool = context.directory().byId(RequestValidator.pool("pool_id", poolId));
            if (pool == null) {
                context.scope().requireTarget(poolId);
                throw PoolResolver.noSuchPool("pool_id", poolId);
            }
            return lookups.reservations(pool, scan, context);
        });
    }

    /** Returns whether a relevant pool is being restored. For a pool group or null, every pool counts. */
    private boolean isRestoring(@Nullable String poolId, CallContext context) {
        return context.directory().isRestoring(null)
                && context.directory()
                        .isRestoring(poolId == null ? null : context.directory().byId(poolId));
    }

    private boolean isRestoring(String space, String ip, CallContext context) {
        if (!context.directory().isRestoring(null)) {
            return false; // the usual case: no restore is in progress
        }
        Parsed<Prefix> address = AddressText.parseAddressOrPrefix(ip);
        PoolEntry pool = address.isOk()
                ? context.directory().containing(space.isEmpty() ? PoolSpec.DEFAULT_SPACE : space, address.get())
                : null;
        return pool != null && context.directory().isRestoring(pool);
    }

    /**
     * Rejects a prefix that is wider than a unit of a pool that it overlaps. This runs after a miss, when the lookup
     * has already consulted the leaders and the directory is as current as it will get.
     */
    private void rejectIfTooWide(String ip, String space, CallContext context) {
        Prefix prefix = RequestValidator.address(ip);
        String spaceName = RequestValidator.space(space);
        if (prefix.isAddress()) {
            return;
        }
        for (PoolEntry pool : context.directory().all()) {
            PoolSpec spec = pool.spec();
            if (prefix.length() < spec.unitLength()
                    && spec.space().equals(spaceName)
                    && spec.addresses().overlaps(prefix)) {
                throw RequestValidator.tooWide(prefix, spec);
            }
        }
    }

    /**
     * @param isRestoring whether a restore is in progress, which makes an empty result inconclusive
     */
    private LookupView toResponse(LookupResult result, boolean isRestoring, CallContext context) {
        if (result.allocations().isEmpty() && isRestoring) {
            throw Problem.retry(
                            Reason.SEGMENT_RECOVERING,
                            RETRY_AFTER,
                            "A pool is being restored from a backup, and its allocations are not complete yet. Retry shortly.")
                    .exception();
        }
        return new LookupView(toViews(result, context), result.asOf(), selfId);
    }

    private List<AllocationView> toViews(LookupResult result, CallContext context) {
        // Every lookup runs this, and a stream would allocate more than the result.
        List<Allocation> found = result.allocations();
        AllocationView[] views = new AllocationView[found.size()];
        for (int i = 0; i < views.length; i++) {
            views[i] = new AllocationView(
                    found.get(i), context.directory().byInstance(found.get(i).instance()));
        }
        return List.of(views);
    }
}
