package io.nexus.server.service.pool;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes pools learn when this node is shown proof that writes were lost. Thread-safe; never blocks.
 *
 * <p>The leader decides, so that a lagging replica causes no false alarm. Tokens and Class attributes have a checksum, and identify their
 * cluster from feature level 6. One that is damaged, or comes from another cluster or an earlier level, proves nothing, and neither does
 * a Class from before a known loss. A token has no date, so a pool ignores tokens for {@code leases.silent_bng_max} after a loss.
 */
public final class LostWriteAlarm implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LostWriteAlarm.class);
    private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long RETRY_MILLIS = 200;

    private final CommandRouter router;
    private final ReplicaFreshness freshness;
    private final CallContextFactory contexts;
    private final ScheduledExecutorService scheduler =
            Threads.named("lost-writes").scheduler();

    public LostWriteAlarm(CommandRouter router, ReplicaFreshness freshness, CallContextFactory contexts) {
        this.router = router;
        this.freshness = freshness;
        this.contexts = contexts;
    }

    /**
     * Handles a token whose write the leader lacks. Only a token of this cluster proves anything, and it affects only the caller's pools
     * in the token's segment. A caller that may only read is ignored, because it must not be able to stop a pool's allocations. Never
     * fails, because the client will show the token again.
     *
     * @param poolId the pool or pool group that the lookup has named, or null
     */
    public CompletableFuture<?> onUnreachedToken(Token token, @Nullable String poolId, CallContext context) {
        if (!context.mayAllocate() || !token.isIssuedBy(router.clusterTag())) {
            return CompletableFuture.completedFuture(null);
        }
        PoolEntry named = poolId == null ? null : context.directory().byId(poolId);
        List<PoolEntry> pools = named != null && named.segment() == token.stream()
                ? List.of(named)
                : context.directory().all();
        return Futures.successes(pools.stream()
                .filter(pool -> pool.segment() == token.stream())
                .map(pool -> begin(pool, token.seq(), LossCause.TOKEN, context))
                .toList());
    }

    /**
     * Makes every pool learn, and retries until that has succeeded, because this node may still be starting.
     *
     * @param rollback identifies the rollback, so that each node may report it any number of times
     */
    public void onRolledBackMajority(long rollback) {
        LOG.atError()
                .log(
                        "The disks of most nodes were rolled back, so every pool has to learn which addresses are in use.");
        beginEverywhere(rollback);
    }

    private void beginEverywhere(long rollback) {
        CallContext context = contexts.create(Scope.ALL, System.nanoTime() + ATTEMPT_NANOS);
        var unused = freshness
                .awaitCatalogue(Requests.Freshness.LINEARIZABLE, context.deadlineNanos())
                .thenCompose(current -> Futures.all(context.directory().all().stream()
                        .map(pool -> begin(pool, rollback, LossCause.DISKS, context))
                        .toList()))
                .whenComplete((begun, thrown) -> {
                    if (thrown != null) { // after close, the scheduler rejects the task, which ends the retries
                        var unusedRetry = scheduler.schedule(
                                () -> beginEverywhere(rollback), RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    }
                });
    }

    /** Nothing shows when the lost period began, so the pool's whole history becomes doubtful. */
    private CompletableFuture<PoolCommands.Result> begin(
            PoolEntry pool, long loss, LossCause cause, CallContext context) {
        LossCause stated = router.featureLevel() < FeatureLevel.LEVEL_6 ? LossCause.UNSTATED : cause;
        return new PoolCommands(router)
                .submit(
                        pool.spec().id(),
                        context.ids().next(),
                        current -> new LearningCommand.Begin(current.instance(), loss, 0, 0, 0, stated),
                        context);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
