package io.nexus.server.service.directory;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.CommandIds;
import io.nexus.statemachine.command.CatalogueCommand.FindGroup;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the id of a pool or a pool group to its catalogue entry.
 *
 * <p>The resolver reads the local directory first, and asks the leader of the meta group about an id that the directory
 * lacks. It caches the leader's response for one second, including "not found", so that requests for an unknown id
 * cannot overload the meta group. Thread-safe; never blocks.
 */
public class PoolResolver {
    private static final long CACHE_TTL_NANOS = 1_000_000_000L;
    private static final int CACHE_ENTRIES_MAX = 10_000;

    private final PoolDirectory pools;
    private final CatalogueDirectory catalogue;
    private final CommandRouter router;
    private final CommandIds ids;
    private final LongSupplier nanoClock;
    private final Map<String, Cached<PoolEntry>> cachedPools;
    private final Map<String, Cached<GroupEntry>> cachedGroups;

    /** By pool instance, the revision that its segment has reported. The local replica may not have it yet. */
    private final Map<Integer, Integer> openedRevisions;

    /**
     * A response from the leader of the meta group.
     *
     * @param entry null if the id does not exist
     */
    private record Cached<T>(@Nullable T entry, long cachedAtNanos) {}

    public PoolResolver(
            PoolDirectory pools,
            CatalogueDirectory catalogue,
            CommandRouter router,
            CommandIds ids,
            LongSupplier nanoClock) {
        this.pools = pools;
        this.catalogue = catalogue;
        this.router = router;
        this.ids = ids;
        this.nanoClock = nanoClock;
        this.cachedPools = new ConcurrentHashMap<>();
        this.cachedGroups = new ConcurrentHashMap<>();
        this.openedRevisions = new ConcurrentHashMap<>();
    }

    /** Creates a resolver that shares the caches of another, for a subclass that applies a caller's scope. */
    protected PoolResolver(PoolResolver shared) {
        this.pools = shared.pools;
        this.catalogue = shared.catalogue;
        this.router = shared.router;
        this.ids = shared.ids;
        this.nanoClock = shared.nanoClock;
        this.cachedPools = shared.cachedPools;
        this.cachedGroups = shared.cachedGroups;
        this.openedRevisions = shared.openedRevisions;
    }

    /** Returns whether the local catalogue shows that the caller may use the pool or pool group id. */
    public boolean isPermittedLocally(String id) {
        return true;
    }

    /** Fails with PERMISSION_DENIED unless the caller may use the pool or pool group id, which need not exist. */
    public CompletableFuture<?> requirePermitted(String id, long deadlineNanos) {
        return CompletableFuture.completedFuture(id);
    }

    /** Returns the relation between ISPs and pools, which ignores the caller's scope. */
    public IspPools ispPools() {
        return new IspPools(catalogue);
    }

    // Pools

    /**
     * Resolves a pool id. Fails with NO_SUCH_POOL, or with the router's error if the leader is needed and unreachable.
     *
     * @param field the request field that holds the id, for the error
     */
    public CompletableFuture<PoolEntry> resolvePool(String field, String poolId, long deadlineNanos) {
        PoolEntry local = pools.byId(poolId);
        if (local != null) {
            return CompletableFuture.completedFuture(local);
        }
        Cached<PoolEntry> cached = unexpired(cachedPools, poolId);
        if (cached == null) {
            return fetchPool(field, poolId, deadlineNanos);
        }
        return cached.entry() == null
                ? CompletableFuture.failedFuture(notAPool(field, poolId))
                : CompletableFuture.completedFuture(cached.entry());
    }

    /** Reads a pool from the leader of the meta group, bypassing the directory and the cache. */
    public CompletableFuture<PoolEntry> fetchPool(String field, String poolId, long deadlineNanos) {
        return router.submit(META_SEGMENT, ids.next(), new Command.FindPool(poolId), deadlineNanos)
                .thenApply(result -> {
                    if (result.outcome() instanceof Outcome.Accepted accepted && accepted.pool() != null) {
                        cachePool(poolId, accepted.pool());
                        return accepted.pool();
                    }
                    cachePool(poolId, null);
                    throw notAPool(field, poolId);
                });
    }

    /** Pools and pool groups share their ids, and many requests accept either, so a caller easily confuses them. */
    private RuntimeException notAPool(String field, String id) {
        if (catalogue.group(id) == null || !isPermittedLocally(id)) {
            return noSuchPool(field, id);
        }
        String message = id + " is a pool group, but this request needs a pool. `"
                + Remedy.nexus("group show").operand(id).text() + "` lists its pools.";
        return new Problem(Reason.NO_SUCH_POOL, message, field, null).exception();
    }

    /** Caches a pool that the leader of the meta group has just returned; null records that it does not exist. */
    public void cachePool(String poolId, @Nullable PoolEntry pool) {
        put(cachedPools, poolId, pool);
    }

    /** Returns whether the directory or a cached response, even an expired one, has the pool. */
    public boolean isKnownPool(String poolId) {
        Cached<PoolEntry> cached = cachedPools.get(poolId);
        return pools.byId(poolId) != null || (cached != null && cached.entry() != null);
    }

    /** Returns whether the local catalogue lists the id as a pool. Cached pools do not count: they may be deleted. */
    public boolean isListedPool(String id) {
        return localGroup(id) == null && pools.byId(id) != null;
    }

    /** Returns whether the pool's segment is known to have applied this revision of the pool, or a later one. */
    public boolean isOpen(PoolEntry pool) {
        PoolEntry local = pools.usage(pool.instance()) == null ? null : pools.byInstance(pool.instance());
        return (local != null && local.revision() >= pool.revision())
                || openedRevisions.getOrDefault(pool.instance(), -1) >= pool.revision();
    }

    /** Records that the pool's segment has just confirmed this revision. */
    public void markOpen(PoolEntry pool) {
        clearIfFull(openedRevisions);
        openedRevisions.merge(pool.instance(), pool.revision(), Math::max);
    }

    public static RuntimeException noSuchPool(String field, String poolId) {
        return new Problem(Reason.NO_SUCH_POOL, "Pool " + poolId + " does not exist.", field, null).exception();
    }

    // Pool groups

    /** Resolves a pool group id. The result is empty if the id belongs to a pool or does not exist. */
    public CompletableFuture<Optional<GroupEntry>> resolveGroup(String id, long deadlineNanos) {
        GroupEntry local = catalogue.group(id);
        if (local != null) {
            return CompletableFuture.completedFuture(Optional.of(newestRevision(local)));
        }
        if (isKnownPool(id)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Cached<GroupEntry> cached = unexpired(cachedGroups, id);
        return cached == null
                ? fetchGroup(id, deadlineNanos)
                : CompletableFuture.completedFuture(Optional.ofNullable(cached.entry()));
    }

    /** Reads a pool group from the leader of the meta group, bypassing the directory and the cache. */
    public CompletableFuture<Optional<GroupEntry>> fetchGroup(String id, long deadlineNanos) {
        return router.submit(META_SEGMENT, ids.next(), new FindGroup(id), deadlineNanos)
                .thenApply(result -> {
                    GroupEntry group =
                            result.outcome() instanceof Outcome.GroupAccepted accepted ? accepted.group() : null;
                    cacheGroup(id, group);
                    return Optional.ofNullable(group);
                });
    }

    /** Caches a pool group that the leader of the meta group has just returned; null records that it does not exist. */
    public void cacheGroup(String id, @Nullable GroupEntry group) {
        put(cachedGroups, id, group);
    }

    /** Returns the pool group from the directory or the cache, or null. Never asks the leader. */
    public @Nullable GroupEntry localGroup(String id) {
        GroupEntry local = catalogue.group(id);
        if (local != null) {
            return newestRevision(local);
        }
        Cached<GroupEntry> cached = unexpired(cachedGroups, id);
        return cached == null ? null : cached.entry();
    }

    /** Returns whether the local directory places a pool of the pool group in the segment. */
    public boolean hasPoolInSegment(GroupEntry group, int segment) {
        return group.pools().stream().map(pools::byId).anyMatch(pool -> pool != null && pool.segment() == segment);
    }

    /** Returns whether any pool group in the local directory contains the pool. */
    public boolean isInAnyGroup(String poolId) {
        return catalogue.groups().stream().anyMatch(group -> group.pools().contains(poolId));
    }

    /** Returns the locally known pool groups that contain the pool. */
    public List<GroupEntry> groupsOf(String poolId) {
        return catalogue.groups().stream()
                .filter(group -> group.pools().contains(poolId))
                .toList();
    }

    /** Prefers a cached revision of the same pool group that has not reached the directory yet. */
    private GroupEntry newestRevision(GroupEntry local) {
        Cached<GroupEntry> cached = unexpired(cachedGroups, local.id());
        GroupEntry fetched = cached == null ? null : cached.entry();
        return fetched != null && fetched.instance() == local.instance() && fetched.revision() > local.revision()
                ? fetched
                : local;
    }

    // Cache

    private <T> @Nullable Cached<T> unexpired(Map<String, Cached<T>> cache, String id) {
        Cached<T> cached = cache.get(id);
        return cached != null && nanoClock.getAsLong() - cached.cachedAtNanos() < CACHE_TTL_NANOS ? cached : null;
    }

    private <T> void put(Map<String, Cached<T>> cache, String id, @Nullable T entry) {
        clearIfFull(cache);
        cache.put(id, new Cached<>(entry, nanoClock.getAsLong()));
    }

    /** Evicts everything at once. That is rare and cheap: each evicted entry costs one more request to a leader. */
    private static void clearIfFull(Map<?, ?> cache) {
        if (cache.size() >= CACHE_ENTRIES_MAX) {
            cache.clear();
        }
    }
}
