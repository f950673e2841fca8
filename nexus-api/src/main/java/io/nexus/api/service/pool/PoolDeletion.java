package io.nexus.api.service.pool;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Outcomes;
import io.nexus.crdt.Token;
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
 * Ends a pool in three steps: the catalogue lets nothing name it any more, its segment ends it if nobody has anything in it, the
 * catalogue forgets it. A segment ends a pool for good, so whoever could keep it in the catalogue is asked before. Thread-safe,
 * never blocks.
 */
final class PoolDeletion {
    /** Half as long as a deletion counts that nobody finishes: told later, it could clear one that has ended the pool since. */
    private static final long GIVE_UP_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final long TRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The last two: this node has too much to do, or was asleep. */
    private static final Set<Reason> NOT_HEARD =
            Set.of(Reason.OUTCOME_UNKNOWN, Reason.NO_LEADER, Reason.OVERLOADED, Reason.NODE_STARTING);

    /** After these the segment may have ended the pool, or may still do so; after all others this request did nothing. */
    private static final Set<Reason> PERHAPS_ENDED = Set.of(Reason.OUTCOME_UNKNOWN, Reason.INVARIANT_BROKEN);

    private final PoolCommands commands;
    private final CommandRouter router;
    private final CommandIds ids;

    PoolDeletion(PoolCommands commands, CommandRouter router, CommandIds ids) {
        this.commands = commands;
        this.router = router;
        this.ids = ids;
    }

    /**
     * If it breaks off when the pool may have ended, nothing can name it until its deletion is asked for again.
     *
     * @return token of the catalogue, where the pool is not any more from then on
     */
    CompletableFuture<Token> run(PoolEntry pool, long deadlineNanos) {
        long request = ids.next();
        return submit(META_SEGMENT, new BeginRemoval(pool.instance(), request), deadlineNanos)
                .exceptionallyCompose(thrown -> {
                    Problem why = Problems.of(thrown);
                    boolean mayBegin = why.reason() == Reason.OUTCOME_UNKNOWN; // and nobody would go on then
                    return mayBegin ? giveUp(pool, request, why, deadlineNanos) : failed(why);
                })
                .thenCompose(begun -> {
                    refuse(begun);
                    return seal(pool, true, deadlineNanos)
                            .thenAccept(PoolDeletion::refuse)
                            .exceptionallyCompose(thrown -> {
                                Problem why = Problems.of(thrown);
                                boolean mayHaveEnded = PERHAPS_ENDED.contains(why.reason());
                                return mayHaveEnded ? failed(why) : giveUp(pool, request, why, deadlineNanos);
                            });
                })
                .thenCompose(ended ->
                        router.submit(META_SEGMENT, ids.next(), new Command.RemovePool(pool.instance()), deadlineNanos))
                .thenApply(PoolDeletion::token);
    }

    /** A segment that never heard of the pool must hear of its end too, or a late opening would bring it to life. */
    private CompletableFuture<Outcome> seal(PoolEntry pool, boolean mayOpen, long deadlineNanos) {
        return submit(pool.segment(), new Command.SealPool(pool.instance()), deadlineNanos)
                .thenCompose(outcome -> {
                    boolean isUnheardOf =
                            outcome instanceof Rejected rejected && rejected.reason() == Reason.NO_SUCH_POOL;
                    return isUnheardOf && mayOpen
                            ? commands.open(pool, deadlineNanos).thenCompose(opened -> seal(pool, false, deadlineNanos))
                            : CompletableFuture.completedFuture(outcome);
                });
    }

    /**
     * Answers why, also if the catalogue does not hear of it in time: a segment without an owner leaves next to nothing of
     * the request's time, so this has its own.
     */
    private <T> CompletableFuture<T> giveUp(PoolEntry pool, long request, Problem why, long deadlineNanos) {
        long now = System.nanoTime();
        boolean isAlive = why.reason() == Reason.POOL_IN_USE;
        return tell(new GiveUpRemoval(pool.instance(), request, isAlive), now + GIVE_UP_NANOS)
                .copy() // which ends: the telling goes on
                .orTimeout(Math.max(1, (deadlineNanos - now) / 2), TimeUnit.NANOSECONDS)
                .handle((done, failure) -> {
                    throw why.exception();
                });
    }

    /** Again and again while the catalogue does not get it: the outage that made a request fail may last. */
    private CompletableFuture<Outcome> tell(GiveUpRemoval command, long untilNanos) {
        return submit(META_SEGMENT, command, System.nanoTime() + TRY_NANOS).exceptionallyCompose(thrown -> {
            Problem why = Problems.of(thrown);
            if (!NOT_HEARD.contains(why.reason()) || untilNanos - System.nanoTime() <= 0) {
                return failed(why);
            }
            Executor later = CompletableFuture.delayedExecutor(TRY_NANOS, TimeUnit.NANOSECONDS);
            return CompletableFuture.supplyAsync(() -> tell(command, untilNanos), later)
                    .thenCompose(Function.identity());
        });
    }

    private static <T> CompletableFuture<T> failed(Problem why) {
        return CompletableFuture.failedFuture(why.exception());
    }

    private static Token token(CommandResult removed) {
        refuse(removed.outcome());
        return removed.token();
    }

    private CompletableFuture<Outcome> submit(int segment, Command command, long deadlineNanos) {
        return router.submit(segment, ids.next(), command, deadlineNanos).thenApply(CommandResult::outcome);
    }

    private static void refuse(Outcome outcome) {
        if (outcome instanceof Rejected rejected) {
            throw Outcomes.problem(rejected);
        }
    }
}
