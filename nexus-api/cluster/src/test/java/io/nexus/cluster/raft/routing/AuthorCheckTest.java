package io.nexus.cluster.raft.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.FakeLog;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.statemachine.command.Command;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The leader checks a command's author, whichever node submits the command. */
@Timeout(60)
final class AuthorCheckTest {
    private static final long REVOKED = -7;
    private static final Duration AMPLE = Duration.ofSeconds(30);

    private final RoutingNode leader = new RoutingNode("a", List.of("a"));
    private final RoutingNode sender = new RoutingNode("b", List.of("a"));
    private final FakeLog log = new FakeLog().answering();

    private record Call(long deadlineNanos, Author author) implements CommandRouter.Origin {}

    @BeforeEach
    void start() {
        RoutingNode.connect(leader.start(), sender.start());
        leader.host(1, log);
        log.leader("a");
        leader.knowOwner(1, "a");
        sender.knowOwner(1, "a");
        leader.router()
                .checkAuthorsBy((author, segment) -> author.credentialId() == REVOKED
                        ? SubmitFailure.CREDENTIAL_ENDED
                        : author.isAdministrative() ? SubmitFailure.CREDENTIAL_UNCONFIRMED : null);
    }

    @AfterEach
    void close() {
        sender.close();
        leader.close();
    }

    @Test
    void commandOfAnEndedCredential_neverEntersTheLog() {
        for (RoutingNode node : List.of(leader, sender)) {
            assertThatThrownBy(() -> submit(node, new Author(REVOKED, false), AMPLE))
                    .hasMessageContaining("was revoked");
        }
        assertThat(log.proposals()).isEmpty();

        submit(sender, new Author(9, false), AMPLE);
        assertThat(log.proposals()).hasSize(1);
    }

    @Test
    void commandOfAnUnconfirmedCredential_neverEntersTheLog() {
        submit(sender, Author.NONE, AMPLE);

        // An attempt that is on the wire at the deadline has an unknown outcome.
        assertThatThrownBy(() -> submit(sender, new Author(9, true), Duration.ofMillis(300)))
                .hasMessageMatching(".*(revocation_window|did not respond in time).*");
        assertThat(log.proposals()).hasSize(1);
    }

    private static void submit(RoutingNode node, Author author, Duration timeout) {
        node.router()
                .submit(1, 1, new Command.FindPool("p"), new Call(System.nanoTime() + timeout.toNanos(), author))
                .join();
    }
}
