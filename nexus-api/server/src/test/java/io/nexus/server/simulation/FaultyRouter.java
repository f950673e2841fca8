package io.nexus.server.simulation;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.local.LocalRouter;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.ExpiryCommand.QueueRestart;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
import io.nexus.statemachine.command.SessionCommand.RollBackLogin;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** One node's connection to the Raft leaders. Commands take time, so the commands of concurrent packets interleave. */
final class FaultyRouter implements CommandRouter {
    private static final int USUAL_LATENCY_MILLIS_MAX = 10;

    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final LocalRouter leaders;
    private final IntPredicate isUnreachable;

    FaultyRouter(Run run, LocalRouter leaders, IntPredicate isUnreachable) {
        this.isUnreachable = isUnreachable;
        this.run = run;
        this.loop = run.loop();
        this.random = run.clusterRandom();
        this.leaders = leaders;
    }

    @Override
    public int clusterTag() {
        return featureLevel() < FeatureLevel.LEVEL_6 ? 0 : 1;
    }

    @Override
    public int featureLevel() {
        return leaders.featureLevel();
    }

    @Override
    public CompletableFuture<CommandResult> submit(int segment, long commandId, Command proposed, long deadlineNanos) {
        Command command = run.model().queuesRestarts() && DedupCommand.unwrap(proposed) instanceof EndBngSessions part
                ? new QueueRestart(part, 1)
                : proposed;
        CompletableFuture<CommandResult> answer = new CompletableFuture<>();
        Supplier<CommandResult> apply =
                () -> leaders.submit(segment, commandId, command, deadlineNanos).join();
        Runnable applyOnly = () -> {
            CommandResult unused = apply.get();
        };
        Runnable applyAndAnswer = () -> {
            CommandResult decided = apply.get();
            loop.after(latency(), () -> answer.complete(decided));
        };
        Message message = loop.message();
        double rate = message == null || message.reliable() ? 0 : run.faults().commandFailure() / 3;
        if (isUnreachable.test(segment)) {
            fail(answer, Reason.NO_LEADER);
        } else if (run.injects(random, rate, message, Scenario.COMMAND_FAILED)) {
            log(command, "fails");
            fail(answer, Reason.NO_LEADER);
        } else if (run.injects(random, rate, message, Scenario.COMMAND_UNANSWERED)) {
            log(command, "is applied without an answer");
            loop.after(latency(), applyOnly);
            fail(answer, Reason.OUTCOME_UNKNOWN);
        } else if (run.injects(random, rate, message, Scenario.COMMAND_REPLAYED)) {
            log(command, "is applied twice");
            loop.after(latency(), () -> {
                applyOnly.run();
                loop.after(random.between(1, Faults.COMMAND_DELAY_MILLIS_MAX), applyAndAnswer);
            });
        } else {
            int latency = latency();
            if (message != null && command instanceof RollBackLogin && latency > USUAL_LATENCY_MILLIS_MAX) {
                message.noteFault(); // the Access-Reject may not wait for it
            }
            loop.after(latency, applyAndAnswer);
        }
        return answer;
    }

    private int latency() {
        return random.between(
                1,
                random.chance(run.faults().commandFailure())
                        ? Faults.COMMAND_DELAY_MILLIS_MAX
                        : USUAL_LATENCY_MILLIS_MAX);
    }

    private void fail(CompletableFuture<CommandResult> answer, Reason reason) {
        loop.after(
                latency(),
                () -> answer.completeExceptionally(
                        Problem.of(reason, "injected fault").exception()));
    }

    private void log(Command command, String fault) {
        run.trace().log(loop.message().line(), () -> "  " + command.getClass().getSimpleName() + " " + fault);
    }
}
