package io.nexus.cluster.raft.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.FakeLog;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.batch.SegmentBatcher;
import io.nexus.statemachine.command.Command;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Covers deferred commands on their way to the log. No timer runs: each test passes its own time to the sweeps. */
@Timeout(60)
final class DeferredCommandsTest {
    private static final Duration DEFERRAL = Duration.ofHours(1);
    private static final Duration AMPLE = Duration.ofHours(10);

    private final RoutingNode leader =
            new RoutingNode("a", List.of("a"), RoutingNode.CLUSTER, SegmentBatcher.Limits.DEFAULT);
    private final RoutingNode sender = new RoutingNode("b", List.of("a"));
    private final FakeLog log = new FakeLog().answering();

    private record Call(long deadlineNanos, Author author, long deferralNanos) implements CommandRouter.Origin {}

    @BeforeEach
    void start() {
        for (RoutingNode node : List.of(leader, sender)) {
            node.startWithoutTimer();
            node.knowOwner(1, "a");
            node.knowOwner(2, "a");
        }
        RoutingNode.connect(leader, sender);
        leader.host(1, log);
        leader.host(2, new FakeLog().answering());
    }

    @AfterEach
    void close() {
        sender.close();
        leader.close();
    }

    @Test
    void commandsOfTwoNodes_shareOneEntry_whenTheyAreDue() {
        var local = defer(leader, 1, AMPLE);
        var forwarded = defer(sender, 2, AMPLE);
        sender.submit(2, 9, AMPLE).join(); // takes command 2 to the leader
        leader.router().sweep(after(DEFERRAL.dividedBy(2)));
        assertThat(leader.queued(1)).isEqualTo(2);

        leader.router().sweep(after(DEFERRAL));
        CompletableFuture.allOf(local, forwarded).join();
        assertThat(entries()).containsExactly(List.of(1L, 2L));
    }

    @Test
    void urgentCommand_takesEarlierOnesAlong_inTheirOrder() {
        CompletableFuture.allOf(defer(sender, 1, AMPLE), defer(sender, 2, AMPLE), sender.submit(3, AMPLE))
                .join();

        assertThat(entries()).containsExactly(List.of(1L, 2L, 3L));
    }

    @Test
    void idleLink_isNotStuck_andSendsTheCommandWhenItIsDue() {
        sender.submit(2, 9, AMPLE).join();
        var command = defer(sender, 1, AMPLE);
        sender.checkLinks(after(Duration.ofSeconds(1)));
        sender.router().sweep(after(DEFERRAL));
        await().atMost(Duration.ofSeconds(50)).until(() -> {
            leader.router().sweep(after(DEFERRAL));
            return command.isDone();
        });

        command.join();
        assertThat(entries()).containsExactly(List.of(1L));
    }

    @Test
    void deferral_takesAtMostAQuarterOfTheTimeout() {
        var command = defer(leader, 1, DEFERRAL);
        leader.router().sweep(after(DEFERRAL.dividedBy(4)));

        command.join();
        assertThat(entries()).containsExactly(List.of(1L));
    }

    @Test
    void revocationDuringTheDeferral_keepsTheCommandOutOfTheLog() {
        var command = defer(leader, 1, AMPLE);
        leader.router().checkAuthorsBy((author, segment) -> SubmitFailure.CREDENTIAL_ENDED);
        leader.router().sweep(after(DEFERRAL));

        assertThatThrownBy(command::join).hasMessageContaining("was revoked");
        assertThat(entries()).isEmpty();
    }

    private List<List<Long>> entries() {
        return log.proposals().stream().map(FakeLog.Proposal::ids).toList();
    }

    private static long after(Duration time) {
        return System.nanoTime() + time.toNanos();
    }

    private static CompletableFuture<CommandResult> defer(RoutingNode node, long id, Duration timeout) {
        return node.router()
                .submit(
                        1,
                        id,
                        new Command.FindPool("p"),
                        new Call(after(timeout), new Author(9, false), DEFERRAL.toNanos()));
    }
}
