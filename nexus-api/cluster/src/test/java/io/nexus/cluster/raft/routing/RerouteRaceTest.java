package io.nexus.cluster.raft.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.FakeLog;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.batch.CommandAttempt;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The former leader refuses a command while the router reroutes it to the new leader. */
final class RerouteRaceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> VOTERS = List.of("a", "b");

    @Test
    void refusalComesFirst_failedCommandIsNotProposedAgain() throws Exception {
        try (RoutingNode former = new RoutingNode("a", VOTERS);
                RoutingNode next = new RoutingNode("b", VOTERS)) {
            FakeLog formerLog = new FakeLog();
            FakeLog nextLog = new FakeLog().answering();
            former.host(1, formerLog);
            next.host(1, nextLog);
            former.startWithoutTimer();
            next.startWithoutTimer();
            RoutingNode.connect(former, next);
            next.knowOwner(1, "a");
            CompletableFuture<CommandResult> refused = next.submit(1, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> !formerLog.proposals().isEmpty());

            next.knowOwner(1, "b");
            next.beforeLeaderLookup(() -> {
                next.beforeLeaderLookup(() -> {});
                formerLog.refuse(0, SubmitFailure.OVERLOADED);
                await().atMost(TIMEOUT).until(refused::isDone);
            });
            next.router().sweep(System.nanoTime());
            next.submit(2, TIMEOUT).get(60, TimeUnit.SECONDS);

            assertThat(refused).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("Nothing was changed");
            assertThat(nextLog.proposals()).flatMap(FakeLog.Proposal::ids).containsExactly(2L);
        }
    }

    /** A refusal that wrote the retry time could overwrite the pause of a later attempt, and cancel its retry. */
    @Test
    void refusal_neverWritesTheRetryTime() {
        long now = System.nanoTime();
        Envelope envelope = new Envelope(1, new Command.FindPool("p"));
        RoutedCommand command =
                new RoutedCommand(1, envelope, new byte[0], now + TIMEOUT.toNanos(), Author.NONE, new IdleListener());
        CommandAttempt first = command.nextAttempt("a", true);

        command.pauseUntil(now);
        first.refused(SubmitRefusal.of(SubmitFailure.NOT_LEADER));
        assertThat(command.isRetryDue(now)).isTrue();

        command.nextAttempt("b", true).refused(SubmitRefusal.of(SubmitFailure.NOT_READY));
        assertThat(command.isRetryDue(now))
                .as("each attempt needs its own pause")
                .isFalse();
    }

    private static final class IdleListener implements RoutedCommand.Listener {
        @Override
        public void applied(RoutedCommand command, CommandResult result) {}

        @Override
        public void refused(RoutedCommand command, SubmitRefusal refusal) {}
    }
}
