package io.nexus.statemachine.allocator.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.SessionCommand.Login;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the limit on the access lines that one user name may have online in one pool. */
final class LineLimitTest {
    private static final long LEASE_SECONDS = 3_600;

    private final TestSegment segment = new TestSegment().with(1, "10.0.0.0/19", 32);

    @Test
    void line4097_isRefused_butARedialAndOtherUsersAreNot() {
        // A login reads every row of its user name, so the first lines are allocated directly, in one batch.
        assertThat(apply(IntStream.range(1, 4_096).mapToObj(line -> allocate("cpe", line))))
                .allMatch(Accepted.class::isInstance);
        Prefix last = addressOf(login("cpe", 4_096));

        assertThat(apply(Stream.of(login("cpe", 4_097))))
                .singleElement()
                .isInstanceOfSatisfying(Rejected.class, refusal -> {
                    assertThat(refusal.reason()).isEqualTo(Reason.SUBSCRIBER_LIMIT);
                    assertThat(refusal.detail()).contains("4096 lines");
                });
        assertThat(addressOf(login("cpe", 4_096))).isEqualTo(last);
        assertThat(addressOf(login("jane", 4_097))).isNotEqualTo(last);
    }

    @Test
    void fromFeatureLevel2_aLoginReadsOnlyTheRowsOfItsLine_andHasNoLimit() {
        apply(IntStream.range(1, 5_000).mapToObj(line -> allocate("cpe", line)));
        segment.engine.load(segment.rows, null);
        Prefix address = addressOf(login("cpe", 5_000, FeatureLevel.LEVEL_2));

        int reads = segment.rows.reads();
        assertThat(addressOf(login("cpe", 5_000, FeatureLevel.LEVEL_2))).isEqualTo(address);
        assertThat(addressOf(login("cpe", 5_001, FeatureLevel.LEVEL_2))).isNotEqualTo(address);
        assertThat(segment.rows.reads() - reads).isLessThan(20);
    }

    /** Applies one batch without {@code EngineValidator}, whose cost is quadratic in the leases of a subscriber. */
    private List<Outcome> apply(Stream<Command> commands) {
        List<Envelope> batch =
                commands.map(command -> new Envelope(segment.newId(), command)).toList();
        Applied applied = segment.engine.apply(new Batch(segment.clock, batch), 1, segment.seq + 1);
        if (!applied.updates().isEmpty()) {
            segment.seq++;
            segment.rows.commit(applied.updates());
        }
        return applied.outcomes();
    }

    private Prefix addressOf(Login login) {
        Outcome outcome = apply(Stream.of(login)).get(0);
        assertThat(outcome).isInstanceOf(Accepted.class);
        return ((Accepted) outcome).allocations().get(0).prefix();
    }

    private static Command.Allocate allocate(String user, int line) {
        Identity identity = new Identity(user, new byte[0], line);
        return new Command.Allocate(
                1, identity, TestSegment.NO_MAC, null, null, LEASE_SECONDS, new Attachment("bng-1", "port " + line));
    }

    /** Returns a login with a new session id from the device whose MAC address is the number of the line. */
    private Login login(String user, int line) {
        return login(user, line, FeatureLevel.LEVEL_1);
    }

    private Login login(String user, int line, int featureLevel) {
        Binding binding = new Binding(new AccessLine(line, 0, 0, 0, 0, 0), 1, true, 0, 0);
        long number = segment.newId();
        return new Login(
                allocate(user, line),
                new LoginAttempt(
                        binding,
                        Bng.named("bng-1"),
                        "S" + number,
                        number,
                        number,
                        LEASE_SECONDS,
                        false,
                        featureLevel,
                        false,
                        List.of()));
    }
}
