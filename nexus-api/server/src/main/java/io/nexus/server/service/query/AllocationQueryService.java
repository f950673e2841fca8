package io.nexus.server.service.query;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.directory.SegmentPools;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists the allocations in this node's store, page by page or as a stream. Thread-safe; never blocks, because the
 * executor does the reading. Futures fail with {@link ProblemException}.
 */
public final class AllocationQueryService {
    private static final int PAGE_SIZE_DEFAULT = 100;
    private static final int PAGE_SIZE_MAX = 1_000;
    /**
     * The maximum number of streams that are open or waiting at a read barrier. Each may hold a snapshot or a thread.
     */
    public static final int STREAMS_MAX = 8;

    private final ReplicaFreshness replicas;
    private final CatalogueDirectory catalogue;
    private final InstantSource clock;
    private final Executor executor;
    private final Semaphore streamPermits;

    /**
     * Creates the service.
     *
     * @param executor may block; throws a {@link ProblemException} when it is overloaded
     */
    public AllocationQueryService(
            ReplicaFreshness replicas, CatalogueDirectory catalogue, InstantSource clock, Executor executor) {
        this.replicas = replicas;
        this.catalogue = catalogue;
        this.clock = clock;
        this.executor = executor;
        this.streamPermits = new Semaphore(STREAMS_MAX);
    }

    /**
     * One page of matching allocations.
     *
     * @param next the token of the next page; empty on the last page
     */
    public record Listing(List<AllocationView> allocations, String next, List<ReadPosition> asOf, String answeredBy) {}

    /**
     * Selects a page.
     *
     * @param size the maximum number of allocations; 0 means {@value #PAGE_SIZE_DEFAULT}
     * @param token the token from the previous page; empty for the first page
     */
    public record PageRequest(int size, String token) {}

    /** Reads one page from the live rows, without a snapshot. */
    public CompletableFuture<Listing> list(
            AllocationFilter filter, PageRequest pageRequest, Requests.Freshness freshness, CallContext context) {
        try {
            if (pageRequest.size < 0 || pageRequest.size > PAGE_SIZE_MAX) {
                throw Problem.field("page_size", "%d is not between 1 and %d.", pageRequest.size, PAGE_SIZE_MAX)
                        .exception();
            }
            PageToken from = PageToken.parse(pageRequest.token, filter.fingerprint());
            int max = pageRequest.size == 0 ? PAGE_SIZE_DEFAULT : pageRequest.size;
            return awaitFreshness(filter, freshness, context)
                    .thenApplyAsync(caughtUp -> page(filter, from, max, caughtUp, context), executor);
        } catch (ProblemException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Listing page(
            AllocationFilter filter, PageToken from, int max, ReplicaFreshness caughtUp, CallContext context) {
        List<PoolEntry> selected = pools(filter, from, context);
        Map<Integer, ReadPosition> asOf = caughtUp.positions();
        PageReader reader = new PageReader(filter, clock.millis(), replicas.store()::segment);
        return listing(filter, reader.read(selected, from, max), asOf);
    }

    Listing listing(AllocationFilter filter, PageReader.Page page, Map<Integer, ReadPosition> asOf) {
        PageToken next = page.next();
        return new Listing(
                page.allocations(),
                next == null ? "" : next.encode(filter.fingerprint()),
                ReplicaFreshness.select(asOf, page.segments().isEmpty() ? Set.of(META_SEGMENT) : page.segments()),
                replicas.selfId());
    }

    /**
     * Opens a stream of all matching allocations. The caller pulls its pages and must close it.
     *
     * @param token the start, from a page or stream with the same filter; empty to start at the beginning
     * @param freshness applies to the start of the stream
     */
    public CompletableFuture<AllocationStream> stream(
            AllocationFilter filter, String token, Requests.Freshness freshness, CallContext context) {
        if (!streamPermits.tryAcquire()) { // before the read barrier, because waiting for it may hold a caller's thread
            return CompletableFuture.failedFuture(Problem.retry(
                            Reason.OVERLOADED,
                            Duration.ofSeconds(5),
                            "This node is already serving %d allocation streams. Retry later, use another node, or list"
                                    + " page by page.",
                            STREAMS_MAX)
                    .exception());
        }
        return awaitFreshness(filter, freshness, context)
                .thenApply(caughtUp -> stream(filter, PageToken.parse(token, filter.fingerprint()), caughtUp, context))
                .whenComplete((stream, failure) -> {
                    if (stream == null) {
                        streamPermits.release();
                    }
                });
    }

    private AllocationStream stream(
            AllocationFilter filter, PageToken from, ReplicaFreshness caughtUp, CallContext context) {
        Map<Integer, ReadPosition> positions = caughtUp.positions();
        List<PoolEntry> selected = pools(filter, from, context); // reports an invalid request before the first page
        Set<Integer> segments = selected.stream().map(PoolEntry::segment).collect(Collectors.toSet());
        segments.add(META_SEGMENT);
        return new AllocationStream(
                this,
                caughtUp,
                filter,
                from,
                ReplicaFreshness.select(positions, segments),
                streamPermits::release,
                context);
    }

    private CompletableFuture<ReplicaFreshness> awaitFreshness(
            AllocationFilter filter, Requests.Freshness freshness, CallContext context) {
        String id = filter.poolId();
        boolean isKnown =
                id == null || group(id, context) != null || context.directory().byId(id) != null;
        return replicas.await(freshness, isKnown, () -> segments(filter, context), context.deadlineNanos());
    }

    /** Returns the segments to catch up; see {@link io.nexus.server.service.read.ConsistencyWaiter#awaitConsistency}. */
    private Set<Integer> segments(AllocationFilter filter, CallContext context) {
        String id = filter.poolId();
        if (id != null && group(id, context) == null) {
            PoolEntry pool = context.directory().byId(id);
            if (pool == null) {
                return Set.of();
            }
            PoolUsage usage = context.directory().usage(pool.instance());
            boolean isSealed = usage != null && usage.sealed(); // the pool may have been recreated in another segment
            return isSealed ? Set.of(pool.segment(), META_SEGMENT) : Set.of(pool.segment());
        }
        Set<Integer> segments = pools(filter, PageToken.START, context).stream()
                .map(PoolEntry::segment)
                .collect(Collectors.toSet());
        segments.add(META_SEGMENT);
        return segments;
    }

    /** Returns the pools that the filter selects, from the token's pool on and ordered by instance. */
    @SuppressWarnings("ReferenceEquality") // START is a sentinel.
    List<PoolEntry> pools(AllocationFilter filter, PageToken from, CallContext context) {
        String id = filter.poolId();
        GroupEntry group = id == null ? null : group(id, context);
        if (id == null) {
            return SegmentPools.of(context.directory().all()).from(from.instance());
        }
        if (group != null) {
            return group.pools().stream()
                    .map(context.directory()::byId)
                    .filter(Objects::nonNull)
                    .filter(pool -> Integer.compareUnsigned(pool.instance(), from.instance()) >= 0)
                    .sorted(Comparator.comparingInt(PoolEntry::instance))
                    .toList();
        }
        @Nullable PoolEntry pool = context.directory().byId(id);
        if (pool == null) {
            context.scope().requireTarget(id);
            throw PoolResolver.noSuchPool("pool_id", id);
        }
        if (from != PageToken.START && from.instance() != pool.instance()) {
            throw PageToken.invalid(
                    "The pool was deleted and recreated after this token was issued. Start the listing again.");
        }
        return List.of(pool);
    }

    private @Nullable GroupEntry group(String id, CallContext context) {
        GroupEntry group = catalogue.group(id);
        return group != null && context.scope().allowsGroup(group) ? group : null;
    }

    long nowMillis() {
        return clock.millis();
    }

    Executor executor() {
        return executor;
    }
}
