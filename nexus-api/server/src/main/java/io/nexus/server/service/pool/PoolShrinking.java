package io.nexus.server.service.pool;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.PoolEntry;
import java.util.concurrent.CompletableFuture;

/**
 * Completes the shrink of a pool. The pool's segment confirms that the removed part is empty, the catalogue removes
 * that part, and the segment receives the new definition. Each step is idempotent. A concurrent update changes the
 * pool's revision, so it either cancels the shrink or applies after it. Thread-safe; never blocks. Futures fail with
 * {@link io.nexus.cluster.error.ProblemException}.
 */
public final class PoolShrinking {
    private final CommandRouter router;
    private final PoolCommands commands;

    public PoolShrinking(CommandRouter router) {
        this.router = router;
        this.commands = new PoolCommands(router);
    }

    /**
     * Completes the shrink if the removed part is empty.
     *
     * @param pool the catalogue's entry
     * @return false if the part is still in use, or the shrink no longer applies
     */
    public CompletableFuture<Boolean> tryComplete(PoolEntry pool, CallContext context) {
        CompletableFuture<Void> opened = context.resolver().isOpen(pool)
                ? CompletableFuture.completedFuture(null)
                : commands.open(pool, context);
        ShrinkPool command = new ShrinkPool(pool.instance(), pool.revision());
        return opened.thenCompose(
                        open -> router.submit(pool.segment(), context.ids().next(), command, context))
                .thenCompose(emptinessCheck -> emptinessCheck.outcome() instanceof Outcome.Accepted
                        ? shrinkInCatalogue(command, context)
                        : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Boolean> shrinkInCatalogue(ShrinkPool command, CallContext context) {
        return router.submit(META_SEGMENT, context.ids().next(), command, context)
                .thenCompose(result -> {
                    PoolEntry shrunk = result.outcome() instanceof Outcome.Accepted accepted ? accepted.pool() : null;
                    if (shrunk == null) {
                        return CompletableFuture.completedFuture(false);
                    }
                    context.resolver().cachePool(shrunk.spec().id(), shrunk);
                    return commands.open(shrunk, context).thenApply(open -> true);
                });
    }
}
