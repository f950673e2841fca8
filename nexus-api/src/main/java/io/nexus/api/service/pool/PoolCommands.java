package io.nexus.api.service.pool;

import static io.nexus.api.service.Outcomes.isReplay;
import static io.nexus.api.service.Outcomes.problem;

import io.nexus.api.error.Problem;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gets a command about a pool decided by the pool's segment. A segment that may not know the pool is told of it first:
 * the catalogue is written before the segment hears of it, and whoever created the pool may have stopped in between. And
 * a segment cannot remember what it refused about a pool that it does not know: decided again later, a release would
 * end what its owner was given since. Thread-safe, never blocks.
 */
public final class PoolCommands {
    /** The pool had ended; it is another instance by now; that one has ended too. */
    private static final int ATTEMPTS_MAX = 3;

    /** Where requests about allocations name the pool. */
    private static final String FIELD = "pool_id";

    private final PoolResolver poolResolver;
    private final CommandRouter router;
    private final CommandIds ids;

    public PoolCommands(PoolResolver poolResolver, CommandRouter router, CommandIds ids) {
        this.poolResolver = poolResolver;
        this.router = router;
        this.ids = ids;
    }

    /**
     * @param decided anything but a refusal
     * @param isReplay an earlier attempt had this outcome, and nothing was changed now
     */
    public record Done(PoolEntry pool, Outcome decided, Token token, boolean isReplay) {
        /** Of a command that changes something. */
        public Outcome.Accepted outcome() {
            return (Outcome.Accepted) decided;
        }
    }

    /** @param command made for the entry that was found; may throw a {@code ProblemException} */
    public CompletableFuture<Done> submit(
            String poolId, long commandId, Function<PoolEntry, Command> command, long deadlineNanos) {
        return poolResolver.resolvePool(FIELD, poolId, deadlineNanos).thenCompose(pool -> {
            Call call = new Call(commandId, command, deadlineNanos);
            return poolResolver.isOpen(pool) ? call.submit(pool, 1) : call.open(pool, 1);
        });
    }

    /** The same for a command that the segment does not remember by itself; see {@link Idempotency#once}. */
    public CompletableFuture<Done> submitOnce(
            String poolId,
            long commandId,
            Idempotency idempotency,
            Function<PoolEntry, Command> command,
            long deadlineNanos,
            @Nullable Object... request) {
        return submit(poolId, commandId, pool -> idempotency.once(router, command.apply(pool), request), deadlineNanos);
    }

    /** The same for a command that the segment remembers by itself; see {@link Idempotency#withAge}. */
    public CompletableFuture<Done> submit(
            String poolId,
            long commandId,
            Idempotency idempotency,
            Function<PoolEntry, Command> command,
            long deadlineNanos) {
        return submit(poolId, commandId, pool -> idempotency.withAge(router, command.apply(pool)), deadlineNanos);
    }

    /** Makes the pool known to its segment. */
    CompletableFuture<Void> open(PoolEntry pool, long deadlineNanos) {
        return tell(pool, deadlineNanos).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Rejected rejected) {
                throw ended(rejected.reason()) ? halfDeleted(pool) : problem(rejected);
            }
        });
    }

    private CompletableFuture<Outcome> tell(PoolEntry pool, long deadlineNanos) {
        return router.submit(pool.segment(), ids.next(), new Command.OpenPool(pool), deadlineNanos)
                .thenApply(decided -> {
                    if (!(decided.outcome() instanceof Outcome.Rejected)) {
                        poolResolver.markOpen(pool);
                    }
                    return decided.outcome();
                });
    }

    private static RuntimeException halfDeleted(PoolEntry pool) {
        return Problem.of(
                        Reason.POOL_SEALED,
                        "pool %s is being deleted: delete it again to finish that",
                        pool.spec().id())
                .exception();
    }

    private static boolean ended(Reason reason) {
        return reason == Reason.NO_SUCH_POOL || reason == Reason.POOL_SEALED;
    }

    private final class Call {
        private final long commandId;
        private final Function<PoolEntry, Command> command;
        private final long deadlineNanos;

        Call(long commandId, Function<PoolEntry, Command> command, long deadlineNanos) {
            this.commandId = commandId;
            this.command = command;
            this.deadlineNanos = deadlineNanos;
        }

        /** Whoever made or changed the pool may have stopped before telling its segment; or this node is behind. */
        CompletableFuture<Done> open(PoolEntry pool, int attempt) {
            return tell(pool, deadlineNanos)
                    .thenCompose(outcome -> outcome instanceof Outcome.Rejected rejected
                            ? refused(pool, rejected, attempt, rejected.reason() == Reason.POOL_SEALED)
                            : submit(pool, attempt));
        }

        CompletableFuture<Done> submit(PoolEntry pool, int attempt) {
            return router.submit(pool.segment(), commandId, command.apply(pool), deadlineNanos)
                    .thenCompose(decided -> {
                        Outcome outcome = Outcome.Replayed.unwrap(decided.outcome());
                        if (!(outcome instanceof Outcome.Rejected rejected)) {
                            return CompletableFuture.completedFuture(
                                    new Done(pool, outcome, decided.token(), isReplay(decided)));
                        }
                        return refused(pool, rejected, attempt, false);
                    });
        }

        /**
         * The catalogue's owner says whether this instance is still the pool.
         *
         * @param isSealed the instance has certainly ended
         */
        private CompletableFuture<Done> refused(
                PoolEntry pool, Outcome.Rejected rejected, int attempt, boolean isSealed) {
            if (!ended(rejected.reason()) || attempt == ATTEMPTS_MAX) {
                return CompletableFuture.failedFuture(problem(rejected));
            }
            return poolResolver
                    .fetchPool(FIELD, pool.spec().id(), deadlineNanos)
                    .thenCompose(now -> isSealed && now.instance() == pool.instance()
                            ? CompletableFuture.failedFuture(halfDeleted(pool))
                            : open(now, attempt + 1));
        }
    }
}
