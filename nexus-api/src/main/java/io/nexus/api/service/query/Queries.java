package io.nexus.api.service.query;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import io.nexus.api.service.AllocationView;
import io.nexus.api.service.Requests;
import io.nexus.api.service.directory.CatalogueDirectory;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.directory.PoolDirectory.PoolUse;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.api.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists allocations of this node's store, page by page or as a stream. Thread-safe, never blocks: the reading is done by
 * the executor. Futures fail with {@link ProblemException}.
 */
public final class Queries {
    public static final int PAGE_DEFAULT = 100;
    public static final int PAGE_MAX = 1_000;
    /** Streams under way at one time, or waiting for their owners: each may hold a snapshot, or a thread. */
    public static final int STREAMS_MAX = 8;

    private final ReplicaFreshness ages;
    private final PoolDirectory pools;
    private final CatalogueDirectory groups;
    private final InstantSource clock;
    private final Executor executor;
    private final Semaphore streams = new Semaphore(STREAMS_MAX);

    /** @param executor may block; a task too many is refused with a {@link ProblemException} */
    public Queries(
            ReplicaFreshness ages,
            PoolDirectory pools,
            CatalogueDirectory groups,
            InstantSource clock,
            Executor executor) {
        this.ages = ages;
        this.pools = pools;
        this.groups = groups;
        this.clock = clock;
        this.executor = executor;
    }

    /**
     * Some of what fits.
     *
     * @param next token of the next page; "": there is no more
     */
    public record Listing(List<AllocationView> holdings, String next, List<ReadPosition> asOf, String answeredBy) {}

    /**
     * Which page.
     *
     * @param size 0: {@value #PAGE_DEFAULT}
     * @param token of the page before, "" for the first
     */
    public record Place(int size, String token) {}

    /** One page, read from the rows as they are. */
    public CompletableFuture<Listing> list(
            AllocationFilter filter, Place place, Requests.Freshness freshness, long deadlineNanos) {
        try {
            if (place.size < 0 || place.size > PAGE_MAX) {
                throw Problem.field("page_size", "%d is not between 1 and %d", place.size, PAGE_MAX)
                        .exception();
            }
            PageToken from = PageToken.parse(place.token, filter.fingerprint());
            int max = place.size == 0 ? PAGE_DEFAULT : place.size;
            return once(filter, freshness, deadlineNanos)
                    .thenApplyAsync(copies -> page(filter, from, max, copies), executor);
        } catch (ProblemException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Listing page(AllocationFilter filter, PageToken from, int max, ReplicaFreshness copies) {
        List<PoolEntry> wanted = pools(filter, from);
        Map<Integer, ReadPosition> asOf = copies.now();
        PageReader reader = new PageReader(filter, clock.millis(), ages.store()::segment);
        return listing(filter, reader.read(wanted, from, max), asOf);
    }

    Listing listing(AllocationFilter filter, PageReader.Page page, Map<Integer, ReadPosition> asOf) {
        PageToken next = page.next();
        return new Listing(
                page.holdings(),
                next == null ? "" : next.text(filter.fingerprint()),
                ReplicaFreshness.pick(asOf, page.segments().isEmpty() ? Set.of(META_SEGMENT) : page.segments()),
                ages.selfId());
    }

    /**
     * All that fits, one page at a time as the caller asks for it. The caller closes it.
     *
     * @param token where to begin, "" for the first; of a page or of another stream with the same filter
     * @param freshness when it begins
     */
    public CompletableFuture<AllocationStream> stream(
            AllocationFilter filter, String token, Requests.Freshness freshness, long deadlineNanos) {
        if (!streams.tryAcquire()) { // before owners are waited for: that may hold a thread of the caller's
            return CompletableFuture.failedFuture(Problem.retry(
                            Reason.OVERLOADED,
                            Duration.ofSeconds(5),
                            "this node sends %d streams of allocations already: try again, ask another node, or ask page"
                                    + " by page",
                            STREAMS_MAX)
                    .exception());
        }
        return once(filter, freshness, deadlineNanos)
                .thenApply(copies -> stream(filter, PageToken.parse(token, filter.fingerprint()), copies))
                .whenComplete((stream, failure) -> {
                    if (stream == null) {
                        streams.release();
                    }
                });
    }

    private AllocationStream stream(AllocationFilter filter, PageToken from, ReplicaFreshness copies) {
        Map<Integer, ReadPosition> now = copies.now();
        List<PoolEntry> wanted = pools(filter, from); // a mistake is told before the first page
        Set<Integer> segments = wanted.stream().map(PoolEntry::segment).collect(Collectors.toSet());
        segments.add(META_SEGMENT);
        return new AllocationStream(this, copies, filter, from, ReplicaFreshness.pick(now, segments), streams::release);
    }

    private CompletableFuture<ReplicaFreshness> once(
            AllocationFilter filter, Requests.Freshness freshness, long deadlineNanos) {
        String id = filter.poolId();
        boolean isKnown = id == null || groups.group(id) != null || pools.byId(id) != null;
        return ages.once(freshness, isKnown, () -> segments(filter), deadlineNanos);
    }

    /** As in {@link io.nexus.api.service.lookup.Lookups#level}. */
    private Set<Integer> segments(AllocationFilter filter) {
        String id = filter.poolId();
        if (id != null && groups.group(id) == null) {
            PoolEntry pool = pools.byId(id);
            if (pool == null) {
                return Set.of();
            }
            PoolUse use = pools.use(pool.instance());
            boolean hasEnded = use != null && use.sealed(); // and may have been created again
            return hasEnded ? Set.of(pool.segment(), META_SEGMENT) : Set.of(pool.segment());
        }
        Set<Integer> segments =
                pools(filter, PageToken.START).stream().map(PoolEntry::segment).collect(Collectors.toSet());
        segments.add(META_SEGMENT);
        return segments;
    }

    /** The pools that are asked for, in the order of their instances. */
    List<PoolEntry> pools(AllocationFilter filter, PageToken from) {
        String id = filter.poolId();
        GroupEntry group = id == null ? null : groups.group(id);
        if (id == null || group != null) {
            return pools.all().stream()
                    .filter(pool ->
                            group == null || group.pools().contains(pool.spec().id()))
                    .sorted(Comparator.comparing(PoolEntry::instance, Integer::compareUnsigned))
                    .toList();
        }
        @Nullable PoolEntry pool = pools.byId(id);
        if (pool == null) {
            throw new Problem(Reason.NO_SUCH_POOL, "there is no pool " + id, "pool_id", null).exception();
        }
        if (from != PageToken.START && from.instance() != pool.instance()) {
            throw PageToken.wrong("is of an earlier life of the pool, which was deleted and created again: begin anew");
        }
        return List.of(pool);
    }

    long nowMillis() {
        return clock.millis();
    }

    Executor executor() {
        return executor;
    }
}
