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
 * Ends the shrinking of a pool: its segment says that nobody has anything in what it gives up, then the catalogue takes that
 * away, then the segment hears of it. Each step can be repeated, and a change of mind in between wins or comes too late.
 * Thread-safe, never blocks; futures fail with {@link io.nexus.api.error.ProblemException}.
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
     * Does what can be done now.
     *
     * @param pool as the catalogue has it
     * @return false: not yet, or not any more
     */
    public CompletableFuture<Boolean> end(PoolEntry pool, long deadlineNanos) {
        CompletableFuture<Void> told = poolResolver.isOpen(pool)
                ? CompletableFuture.completedFuture(null)
                : commands.open(pool, deadlineNanos);
        ShrinkPool command = new ShrinkPool(pool.instance(), pool.revision());
        return told.thenCompose(open -> router.submit(pool.segment(), ids.next(), command, deadlineNanos))
                .thenCompose(empty -> empty.outcome() instanceof Outcome.Accepted
                        ? takeAway(command, deadlineNanos)
                        : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Boolean> takeAway(ShrinkPool command, long deadlineNanos) {
        return router.submit(META_SEGMENT, ids.next(), command, deadlineNanos).thenCompose(decided -> {
            PoolEntry shrunk = decided.outcome() instanceof Outcome.Accepted accepted ? accepted.pool() : null;
            if (shrunk == null) {
                return CompletableFuture.completedFuture(false);
            }
            poolResolver.cachePool(shrunk.spec().id(), shrunk);
            return commands.open(shrunk, deadlineNanos).thenApply(open -> true);
        });
    }
}
