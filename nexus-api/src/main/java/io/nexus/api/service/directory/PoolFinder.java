package io.nexus.api.service.directory;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.Problem;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.CommandIds;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * From a pool id to its catalogue entry: from this node's directory, and where that does not know it, from the meta
 * group's owner. What the owner said is kept for a second, so that requests for a pool that does not exist cannot load
 * the meta group. Thread-safe, never blocks.
 */
public final class PoolFinder {
    private static final long KEEP_NANOS = 1_000_000_000L;
    private static final int KEPT_MAX = 10_000;

    private final PoolDirectory directory;
    private final CommandRouter router;
    private final CommandIds ids;
    private final LongSupplier nanoClock;
    private final Map<String, Kept> kept = new ConcurrentHashMap<>();
    /** Instance to the revision that its segment has, where this node was told so before its copy says it. */
    private final Map<Integer, Integer> opened = new ConcurrentHashMap<>();

    public PoolFinder(PoolDirectory directory, CommandRouter router, CommandIds ids, LongSupplier nanoClock) {
        this.directory = directory;
        this.router = router;
        this.ids = ids;
        this.nanoClock = nanoClock;
    }

    /**
     * The entry; fails with NO_SUCH_POOL, or because the owner could not be asked.
     *
     * @param field of the request that has the id
     */
    public CompletableFuture<PoolEntry> find(String field, String poolId, long deadlineNanos) {
        PoolEntry local = directory.byId(poolId);
        if (local != null) {
            return CompletableFuture.completedFuture(local);
        }
        Kept known = kept.get(poolId);
        if (known != null && nanoClock.getAsLong() - known.sinceNanos() < KEEP_NANOS) {
            return known.entry() == null
                    ? CompletableFuture.failedFuture(noSuchPool(field, poolId))
                    : CompletableFuture.completedFuture(known.entry());
        }
        return ask(field, poolId, deadlineNanos);
    }

    /** The entry by the word of the meta group's owner. */
    public CompletableFuture<PoolEntry> ask(String field, String poolId, long deadlineNanos) {
        return router.submit(META_SEGMENT, ids.next(), new Command.FindPool(poolId), deadlineNanos)
                .thenApply(decided -> {
                    if (decided.outcome() instanceof Outcome.Accepted accepted && accepted.pool() != null) {
                        keep(poolId, accepted.pool());
                        return accepted.pool();
                    }
                    keep(poolId, null);
                    throw noSuchPool(field, poolId);
                });
    }

    /** True if the pool's segment has this revision, as far as this node knows. */
    public boolean isOpen(PoolEntry pool) {
        PoolEntry here = directory.use(pool.instance()) == null ? null : directory.byInstance(pool.instance());
        return (here != null && here.revision() >= pool.revision())
                || opened.getOrDefault(pool.instance(), -1) >= pool.revision();
    }

    /** The pool's segment has just said that it has this revision. */
    public void keepOpened(PoolEntry pool) {
        if (opened.size() >= KEPT_MAX) {
            opened.clear();
        }
        opened.merge(pool.instance(), pool.revision(), Math::max);
    }

    /** True if the pool exists as far as this node knows, without asking anybody. */
    public boolean knows(String poolId) {
        Kept known = kept.get(poolId);
        return isListed(poolId) || (known != null && known.entry() != null);
    }

    /** True if the pool is in this node's directory. */
    boolean isListed(String poolId) {
        return directory.byId(poolId) != null;
    }

    /** True if the pool is in the segment, by this node's directory. */
    boolean isIn(String poolId, int segment) {
        PoolEntry pool = directory.byId(poolId);
        return pool != null && pool.segment() == segment;
    }

    /** What this node just learned from the owner. */
    public void keep(String poolId, @Nullable PoolEntry entry) {
        if (kept.size() >= KEPT_MAX) {
            // Rare and cheap: whoever was forgotten is asked for again.
            kept.clear();
        }
        kept.put(poolId, new Kept(entry, nanoClock.getAsLong()));
    }

    public static RuntimeException noSuchPool(String field, String poolId) {
        return new Problem(Reason.NO_SUCH_POOL, "there is no pool " + poolId, field, null).exception();
    }

    /** @param entry null: there is none */
    private record Kept(@Nullable PoolEntry entry, long sinceNanos) {}
}
