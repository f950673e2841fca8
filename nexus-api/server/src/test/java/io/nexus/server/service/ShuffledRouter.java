package io.nexus.server.service;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides what was submitted in any order, loses answers, and proposes commands again: at once, as a router does after an
 * election, or much later, as a log may that a dead leader left behind. One thread.
 */
final class ShuffledRouter implements CommandRouter {
    private static final long UNHEARD_IN = 40;
    private static final long AGAIN_IN = 25;

    private final CommandRouter log;
    private final SplittableRandom random;
    private final List<Waiting> waiting = new ArrayList<>();
    private boolean believesClaims;

    /** @param reply null: nobody waits for it any more */
    private record Waiting(
            int segment,
            long commandId,
            Command command,
            @Nullable CompletableFuture<CommandResult> reply) {}

    /** @param log completes at once */
    ShuffledRouter(CommandRouter log, SplittableRandom random) {
        this.log = log;
        this.random = random;
    }

    /** A flaw: whoever claims a binding is told that it has it, and the home is not asked. */
    void believeClaims() {
        believesClaims = true;
    }

    @Override
    public CompletableFuture<CommandResult> submit(int segment, long commandId, Command command, long deadlineNanos) {
        if (believesClaims && command instanceof BindingCommand.ClaimBinding claim && claim.next() != null) {
            return CompletableFuture.completedFuture(
                    new CommandResult(Outcome.Accepted.of(true, claim.next()), new Token(segment, 1, 1)));
        }
        CompletableFuture<CommandResult> reply = new CompletableFuture<>();
        waiting.add(new Waiting(segment, commandId, command, reply));
        return reply;
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    /** Decides one command, whichever. */
    void step() {
        int last = waiting.size() - 1;
        int chosen = random.nextInt(waiting.size());
        Waiting next = waiting.get(chosen);
        waiting.set(chosen, waiting.get(last));
        waiting.remove(last);
        CommandResult decided = log.submit(next.segment, next.commandId, next.command, Long.MAX_VALUE)
                .join();
        if (random.nextLong(AGAIN_IN) == 0) {
            waiting.add(new Waiting(next.segment, next.commandId, next.command, null));
        }
        CompletableFuture<CommandResult> reply = next.reply;
        if (reply == null) {
            return;
        }
        if (random.nextLong(UNHEARD_IN) == 0) {
            reply.completeExceptionally(
                    Problem.of(Reason.OUTCOME_UNKNOWN, "nobody knows").exception());
        } else {
            reply.complete(decided);
        }
    }
}
