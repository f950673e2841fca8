package io.nexus.server.simulation;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Applies the command faults that a {@link PacketScript} has planned for one node. All other commands pass unchanged. */
final class ScriptedRouter implements CommandRouter {
    enum Effect {
        /** The leader never gets the command. */
        FAILS,
        /** The node gives up at once, and the leader applies the command after the delay. */
        UNANSWERED,
        /** The leader applies the command after the delay, and answers. */
        SLOW
    }

    /** @param type the simple name of the command's class; empty for any command */
    record Fault(int segment, String type, Effect effect, long delayMillis) {
        boolean hits(int target, Command command) {
            return segment == target
                    && (type.isEmpty()
                            || type.equals(
                                    DedupCommand.unwrap(command).getClass().getSimpleName()));
        }
    }

    /** Each fault hits one command. */
    final List<Fault> planned = new ArrayList<>();

    private final EventLoop loop;
    private final CommandRouter next;

    ScriptedRouter(EventLoop loop, CommandRouter next) {
        this.loop = loop;
        this.next = next;
    }

    @Override
    public int clusterTag() {
        return next.clusterTag();
    }

    @Override
    public int featureLevel() {
        return next.featureLevel();
    }

    @Override
    public CompletableFuture<CommandResult> submit(int segment, long commandId, Command command, long deadlineNanos) {
        for (Fault fault : planned) {
            if (fault.hits(segment, command)) {
                return inject(fault, () -> next.submit(segment, commandId, command, deadlineNanos));
            }
        }
        return next.submit(segment, commandId, command, deadlineNanos);
    }

    private CompletableFuture<CommandResult> inject(Fault fault, Supplier<CompletableFuture<CommandResult>> submit) {
        planned.remove(fault);
        if (fault.effect == Effect.FAILS) {
            return failure(Reason.NO_LEADER);
        }
        CompletableFuture<Void> delay = new CompletableFuture<>();
        loop.after(fault.delayMillis, () -> delay.complete(null));
        CompletableFuture<CommandResult> answer = delay.thenCompose(over -> submit.get());
        return fault.effect == Effect.SLOW ? answer : failure(Reason.OUTCOME_UNKNOWN);
    }

    private CompletableFuture<CommandResult> failure(Reason reason) {
        CompletableFuture<CommandResult> answer = new CompletableFuture<>();
        loop.after(
                1,
                () -> answer.completeExceptionally(
                        Problem.of(reason, "scripted fault").exception()));
        return answer;
    }
}
