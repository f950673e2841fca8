package io.nexus.api.service.pool;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.PoolEntry;
import java.util.concurrent.CompletableFuture;

/**
 * Completes the shrink of a pool. The pool's segment confirms that the removed part is empty, the catalogue removes
 * that part, and the segment receives the new definition. Each step is idempotent. A concurrent update changes the
 * pool's revision, so it either cancels the shrink or applies after it. Thread-safe; never blocks. Futures fail with
 * {@link io.nexus.api.error.ProblemException}.
 */
public final class PoolShrinking {
    private final PoolResolver poolResolver;
    private final CommandRouter router;
    private final CommandIds ids;
    private final PoolCommands commands;

    public PoolShrinking(PoolResolver poolResolver, CommandRouter router, CommandIds ids) {
        this.poolResolver = poolResolver;
        this.router = router;
        this.ids = ids;
        this.commands = new PoolCommands(poolResolver, router, ids);
    }

    /**
     * Completes the shrink if the removed part is empty.
     *
     * @param pool the catalogue's entry
     * @return false if the part is still in use, or the shrink no longer applies
     */
    public CompletableFuture<Boolean> tryComplete(PoolEntry pool, long deadlineNanos) {
        CompletableFuture<Void> opened = poolResolver.isOpen(pool)
                ? CompletableFuture.completedFuture(null)
                : commands.open(pool, deadlineNanos);
        ShrinkPool command = new ShrinkPool(pool.instance(), pool.revision());
        return opened.thenCompose(open -> router.submit(pool.segment(), ids.next(), command, deadlineNanos))
                .thenCompose(emptinessCheck -> emptinessCheck.outcome() instanceof Outcome.Accepted
                        ? shrinkInCatalogue(command, deadlineNanos)
                        : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Boolean> shrinkInCatalogue(ShrinkPool command, long deadlineNanos) {
        return router.submit(META_SEGMENT, ids.next(), command, deadlineNanos).thenCompose(result -> {
            PoolEntry shrunk = result.outcome() instanceof Outcome.Accepted accepted ? accepted.pool() : null;
            if (shrunk == null) {
                return CompletableFuture.completedFuture(false);
            }
            poolResolver.cachePool(shrunk.spec().id(), shrunk);
            return commands.open(shrunk, deadlineNanos).thenApply(open -> true);
        });
    }
}
