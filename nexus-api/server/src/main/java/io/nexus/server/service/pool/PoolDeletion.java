package io.nexus.server.service.pool;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.command.CatalogueCommand.BeginRemoval;
import io.nexus.statemachine.command.CatalogueCommand.GiveUpRemoval;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Deletes a pool in three steps.
 *
 * <ol>
 *   <li>The catalogue marks the pool as being removed, so that no pool group or ISP can refer to it.
 *   <li>The pool's segment seals the pool if it has no allocations.
 *   <li>The catalogue removes the entry.
 * </ol>
 *
 * <p>Sealing is irreversible, so every check that could keep the pool comes before it. Thread-safe; never blocks.
 */
final class PoolDeletion {
    /**
     * How long an abort is retried: half the lifetime of an unfinished removal mark. A later abort could clear the mark
     * of another deletion that has sealed the pool since.
     */
    private static final long ABORT_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final long ABORT_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Errors after which an abort is retried. The last two mean that this node is overloaded or was paused. */
    private static final Set<Reason> RETRYABLE =
            Set.of(Reason.OUTCOME_UNKNOWN, Reason.NO_LEADER, Reason.OVERLOADED, Reason.NODE_STARTING);

    /** After these errors the segment may have sealed the pool, or may still do so. After any other, it has not. */
    private static final Set<Reason> POSSIBLY_SEALED = Set.of(Reason.OUTCOME_UNKNOWN, Reason.INVARIANT_BROKEN);

    private final PoolCommands commands;
    private final CommandRouter router;

    PoolDeletion(PoolCommands commands, CommandRouter router) {
        this.commands = commands;
        this.router = router;
    }

    /**
     * Deletes the pool. If the call fails when the pool may be sealed, the removal mark stays and the deletion must be
     * repeated.
     *
     * @return the consistency token of the catalogue write
     */
    CompletableFuture<Token> run(PoolEntry pool, CallContext context) {
        long removalId = context.ids().next();
        return submit(META_SEGMENT, new BeginRemoval(pool.instance(), removalId), context)
                .exceptionallyCompose(thrown -> {
                    Problem problem = Problems.of(thrown);
                    boolean mayBeMarked = problem.reason() == Reason.OUTCOME_UNKNOWN; // no caller would clear the mark
                    return mayBeMarked ? abort(pool, removalId, problem, context) : failed(problem);
                })
                .thenCompose(begun -> {
                    throwIfRejected(begun);
                    return seal(pool, true, context)
                            .thenAccept(PoolDeletion::throwIfRejected)
                            .exceptionallyCompose(thrown -> {
                                Problem problem = Problems.of(thrown);
                                boolean mayBeSealed = POSSIBLY_SEALED.contains(problem.reason());
                                return mayBeSealed ? failed(problem) : abort(pool, removalId, problem, context);
                            });
                })
                .thenCompose(ignored -> router.submit(
                        META_SEGMENT, context.ids().next(), new Command.RemovePool(pool.instance()), context))
                .thenApply(PoolDeletion::token);
    }

    /** Opens the pool first if its segment does not know it. Otherwise a delayed open could revive the deleted pool. */
    private CompletableFuture<Outcome> seal(PoolEntry pool, boolean mayOpen, CallContext context) {
        return submit(pool.segment(), new Command.SealPool(pool.instance()), context)
                .thenCompose(outcome -> {
                    boolean isUnknown =
                            outcome instanceof Rejected rejected && rejected.reason() == Reason.NO_SUCH_POOL;
                    return isUnknown && mayOpen
                            ? commands.open(pool, context).thenCompose(opened -> seal(pool, false, context))
                            : CompletableFuture.completedFuture(outcome);
                });
    }

    /**
     * Clears the removal mark, and fails with the given problem whether or not that succeeds in time. The abort has its
     * own deadline, because a segment without a leader uses up almost all of the request's time.
     */
    private <T> CompletableFuture<T> abort(PoolEntry pool, long removalId, Problem problem, CallContext context) {
        long now = System.nanoTime();
        boolean isInUse = problem.reason() == Reason.POOL_IN_USE;
        return submitAbort(
                        new GiveUpRemoval(pool.instance(), removalId, isInUse),
                        context.withDeadline(now + ABORT_TIMEOUT_NANOS))
                .copy() // the timeout applies to the copy; the retries continue
                .orTimeout(Math.max(1, (context.deadlineNanos() - now) / 2), TimeUnit.NANOSECONDS)
                .handle((done, failure) -> {
                    throw problem.exception();
                });
    }

    /** Retries the abort until the meta group applies it, because the outage that failed the request may last. */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose unwraps the nested future.
    private CompletableFuture<Outcome> submitAbort(GiveUpRemoval command, CallContext context) {
        return submit(META_SEGMENT, command, context.withDeadline(System.nanoTime() + ABORT_ATTEMPT_NANOS))
                .exceptionallyCompose(thrown -> {
                    Problem problem = Problems.of(thrown);
                    if (!RETRYABLE.contains(problem.reason()) || context.deadlineNanos() - System.nanoTime() <= 0) {
                        return failed(problem);
                    }
                    Executor delayed =
                            CompletableFuture.delayedExecutor(ABORT_ATTEMPT_NANOS, TimeUnit.NANOSECONDS, Runnable::run);
                    return CompletableFuture.supplyAsync(() -> submitAbort(command, context), delayed)
                            .thenCompose(Function.identity());
                });
    }

    private static <T> CompletableFuture<T> failed(Problem problem) {
        return CompletableFuture.failedFuture(problem.exception());
    }

    private static Token token(CommandResult removed) {
        throwIfRejected(removed.outcome());
        return removed.token();
    }

    private CompletableFuture<Outcome> submit(int segment, Command command, CallContext context) {
        return router.submit(segment, context.ids().next(), command, context).thenApply(CommandResult::outcome);
    }

    private static void throwIfRejected(Outcome outcome) {
        if (outcome instanceof Rejected rejected) {
            throw Outcomes.problem(rejected);
        }
    }
}
