package io.nexus.cluster.raft.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.batch.CommandAttempt;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand.Retry;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.model.Identity;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The router's own retries state their age once an attempt may have been applied. */
final class RoutedCommandAgeTest implements RoutedCommand.Listener {
    private static final Command RELEASE = new Command.Release(1, Identity.of("s"), null, 0, "");

    private RoutedCommand routed(Command command) {
        long answerBy = System.nanoTime() + TimeUnit.HOURS.toNanos(1);
        return new RoutedCommand(
                1, new Envelope(7, command), CommandCodec.encode(command), answerBy, Author.NONE, this);
    }

    private CommandAttempt secondAttempt(Command command, SubmitFailure failure) {
        RoutedCommand routed = routed(command);
        CommandAttempt first = routed.nextAttempt("a", true);
        assertThat(first.envelope().command()).isSameAs(command);
        first.refused(SubmitRefusal.of(failure));
        return routed.nextAttempt("a", true);
    }

    @Test
    void retryAfterAnUnknownOutcome_statesAnAgeThatCoversItsDeadline() {
        CommandAttempt retry = secondAttempt(RELEASE, SubmitFailure.UNKNOWN);

        Retry sent = (Retry) CommandCodec.decode(ByteBuffer.wrap(retry.encoded()));
        assertThat(retry.envelope()).isEqualTo(new Envelope(7, new Retry(RELEASE, sent.ageMillis(), 0)));
        assertThat(TimeUnit.NANOSECONDS.toMillis(retry.deadlineNanos() - retry.createdNanos()))
                .isLessThanOrEqualTo(Math.min(2_000, sent.ageMillis()));
    }

    @Test
    void retry_afterACertainFailure_isUnchanged() {
        assertThat(secondAttempt(RELEASE, SubmitFailure.NOT_LEADER).envelope().command())
                .isSameAs(RELEASE);
    }

    @Test
    void ageOfTheCaller_growsByTheTimeInTheRouter() {
        CommandAttempt first = routed(new Retry(RELEASE, 50_000, 0)).nextAttempt("a", true);

        assertThat(((Retry) first.envelope().command()).ageMillis()).isGreaterThanOrEqualTo(52_000);
    }

    @Override
    public void applied(RoutedCommand command, CommandResult decided) {}

    @Override
    public void refused(RoutedCommand command, SubmitRefusal refusal) {}
}
