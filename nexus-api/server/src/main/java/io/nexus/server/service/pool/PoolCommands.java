package io.nexus.server.service.pool;

import static io.nexus.server.service.Outcomes.isReplay;
import static io.nexus.server.service.Outcomes.problem;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Submits a command to the segment of a pool, and first opens the pool there if the segment may not know its current
 * revision.
 *
 * <p>The catalogue is written before the segment, and the node that created or changed the pool may have crashed in
 * between. The pool is opened before the command and not after a rejection, because a segment cannot remember a
 * rejection for a pool that it does not know. A retried release could then end an allocation made after its first
 * attempt.
 *
 * <p>Thread-safe; never blocks.
 */
public final class PoolCommands {
    /** Enough to find that the pool was deleted, that it was recreated, and that the new instance was deleted too. */
    private static final int ATTEMPTS_MAX = 3;

    /** The field that names the pool in allocation requests. */
    private static final String POOL_FIELD = "pool_id";

    private final CommandRouter router;

    public PoolCommands(CommandRouter router) {
        this.router = router;
    }

    /**
     * The result of a command that was not rejected.
     *
     * @param isReplay true if this is the outcome of an earlier attempt, so nothing changed now
     */
    public record Result(PoolEntry pool, Outcome rawOutcome, Token token, boolean isReplay) {
        /** Returns the outcome of a mutating command. */
        public Outcome.Accepted accepted() {
            return (Outcome.Accepted) rawOutcome;
        }
    }

    /**
     * Resolves the pool and submits the command. A rejection fails the future with a {@code ProblemException}.
     *
     * @param command builds the command for the resolved pool; may throw a {@code ProblemException}
     */
    public CompletableFuture<Result> submit(
            String poolId, long commandId, Function<PoolEntry, Command> command, CallContext context) {
        return context.resolvePool(POOL_FIELD, poolId).thenCompose(pool -> {
            Call call = new Call(commandId, command, context);
            return context.resolver().isOpen(pool) ? call.submit(pool, 1) : call.open(pool, 1);
        });
    }

    /** Submits a command that the segment does not deduplicate by itself; see {@link Idempotency#once}. */
    public CompletableFuture<Result> submitOnce(
            String poolId,
            long commandId,
            Idempotency idempotency,
            Function<PoolEntry, Command> command,
            CallContext context,
            @Nullable Object... request) {
        return submit(poolId, commandId, pool -> idempotency.once(command.apply(pool), request), context);
    }

    /** Submits a command that the segment deduplicates by itself; see {@link Idempotency#withAge}. */
    public CompletableFuture<Result> submit(
            String poolId,
            long commandId,
            Idempotency idempotency,
            Function<PoolEntry, Command> command,
            CallContext context) {
        return submit(poolId, commandId, pool -> idempotency.withAge(command.apply(pool)), context);
    }

    /** Sends the pool's current definition to its segment. */
    CompletableFuture<Void> open(PoolEntry pool, CallContext context) {
        return submitOpen(pool, context)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Rejected rejected) {
                        throw isPoolGone(rejected.reason()) ? deletionIncomplete(pool) : problem(rejected);
                    }
                })
                .thenCompose(opened -> router.raiseLevel(pool.segment(), context.deadlineNanos()))
                .thenAccept(raised -> {});
    }

    private CompletableFuture<Outcome> submitOpen(PoolEntry pool, CallContext context) {
        List<SyncCommand.Lister> listers = context.directory().listersOf(pool.spec());
        boolean isAfterLoss = router.featureLevel() >= FeatureLevel.LEVEL_6
                && context.directory().distrustsAnyPool();
        Command open = listers.isEmpty() && !isAfterLoss
                ? new Command.OpenPool(pool)
                : new SyncCommand.OpenPoolAwaiting(pool, listers, isAfterLoss);
        return router.submit(pool.segment(), context.ids().next(), open, context)
                .thenApply(result -> {
                    if (!(result.outcome() instanceof Outcome.Rejected)) {
                        context.resolver().markOpen(pool);
                    }
                    return result.outcome();
                });
    }

    private static RuntimeException deletionIncomplete(PoolEntry pool) {
        return Problem.of(
                        Reason.POOL_SEALED,
                        "Pool %s is being deleted. Delete it again to complete the deletion.",
                        pool.spec().id())
                .exception();
    }

    private static boolean isPoolGone(Reason reason) {
        return reason == Reason.NO_SUCH_POOL || reason == Reason.POOL_SEALED;
    }

    private final class Call {
        private final long commandId;
        private final Function<PoolEntry, Command> command;
        private final CallContext context;

        Call(long commandId, Function<PoolEntry, Command> command, CallContext context) {
            this.commandId = commandId;
            this.command = command;
            this.context = context;
        }

        /**
         * Opens the pool, then submits. The segment may lack the revision, or the local replica may only be lagging.
         */
        CompletableFuture<Result> open(PoolEntry pool, int attempt) {
            return submitOpen(pool, context)
                    .thenCompose(outcome -> outcome instanceof Outcome.Rejected rejected
                            ? onRejected(pool, rejected, attempt, rejected.reason() == Reason.POOL_SEALED)
                            : submit(pool, attempt));
        }

        CompletableFuture<Result> submit(PoolEntry pool, int attempt) {
            return router.submit(pool.segment(), commandId, command.apply(pool), context)
                    .thenCompose(result -> {
                        Outcome outcome = Outcome.Replayed.unwrap(result.outcome());
                        if (!(outcome instanceof Outcome.Rejected rejected)) {
                            return CompletableFuture.completedFuture(
                                    new Result(pool, outcome, result.token(), isReplay(result)));
                        }
                        return onRejected(pool, rejected, attempt, false);
                    });
        }

        /**
         * If the segment reports the pool as deleted, asks the leader of the meta group for the current instance and
         * retries.
         *
         * @param isSealed true if this instance has certainly been sealed
         */
        private CompletableFuture<Result> onRejected(
                PoolEntry pool, Outcome.Rejected rejected, int attempt, boolean isSealed) {
            if (!isPoolGone(rejected.reason()) || attempt == ATTEMPTS_MAX) {
                return CompletableFuture.failedFuture(problem(rejected));
            }
            return context.resolver()
                    .fetchPool(POOL_FIELD, pool.spec().id(), context.deadlineNanos())
                    .thenCompose(current -> isSealed && current.instance() == pool.instance()
                            ? CompletableFuture.failedFuture(deletionIncomplete(pool))
                            : open(current, attempt + 1));
        }
    }
}
