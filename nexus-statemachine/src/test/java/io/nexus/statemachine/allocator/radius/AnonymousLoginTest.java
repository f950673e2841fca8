package io.nexus.statemachine.allocator.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.SessionCommand.Login;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.LoginAttempt;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests logins that show no line, no session id and no Request Authenticator. */
final class AnonymousLoginTest {
    private static final long LEASE_SECONDS = 3_600;

    private final TestSegment segment = new TestSegment().with(1, "10.0.0.0/29", 32);

    @Test
    void nodeThatDoesNotKnowTheLeaseOfAnEqualRequest_getsANewOne() {
        assertThat(segment.apply(login(1))).isInstanceOf(Accepted.class);

        assertThat(segment.apply(login(2))).isInstanceOf(Accepted.class);
    }

    private Login login(int iaid) {
        Identity identity = new Identity("vpn", new byte[0], iaid);
        Binding binding = new Binding(AccessLine.UNKNOWN, 1, true, 0, 0);
        return new Login(
                new Command.Allocate(
                        1, identity, TestSegment.NO_MAC, null, null, LEASE_SECONDS, new Attachment("bng-1", "")),
                new LoginAttempt(
                        binding,
                        Bng.named("bng-1"),
                        "",
                        0,
                        segment.newId(),
                        LEASE_SECONDS,
                        false,
                        FeatureLevel.LEVEL_2,
                        false,
                        List.of()));
    }
}
