package io.nexus.statemachine.allocator.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which reports verify a lease after {@link LostWrites}. Another line's report replaces only an unverified lease. */
final class LeaseVerificationTest {
    private final TestSegment segment = new TestSegment().with(1, "10.0.0.0/29", 32);
    private final long beganMillis = segment.clock;

    /** The repair is 10 seconds old, so a report with a delay of 20 seconds precedes it. */
    @ParameterizedTest
    @CsvSource({"false, 0, 1", "true, 0, 1", "false, 20, 0", "true, 20, 0"})
    void replayedReport_keepsTheVerdictOfAnEarlierReportInItsBatch(
            boolean hasResumed, int firstDelaySeconds, int conflicts) {
        segment.apply(update(1, 0));
        segment.pass(100);
        segment.accepted(new LearningCommand.Begin(1, 7, 600_000, 0, 0));
        segment.pass(10);
        if (hasResumed) {
            segment.accepted(new LearningCommand.End(1, false));
        }

        segment.applyAll(update(1, firstDelaySeconds), update(1, 20));

        Outcome.Reported ofOtherLine = (Outcome.Reported) segment.apply(update(2, 0));
        assertThat(ofOtherLine.conflicts()).hasSize(conflicts);
    }

    /** The second login is as new as the repair, so only its sequence number shows that the lease is unverified. */
    @Test
    void replayedReport_doesNotVerifyALeaseWithADisplacedSession() {
        segment.accepted(staticLogin(2, "S2"));
        segment.pass(40);
        segment.accepted(staticLogin(1, "S1"));
        segment.accepted(new LearningCommand.Begin(1, 7, 600_000, 0, 0));
        segment.pass(10);

        segment.apply(update(1, 20));

        assertThat(segment.apply(staticLogin(1, "redial"))).isEqualTo(Rejections.learning(segment.engine.pool(1)));
    }

    private SessionCommand.Login staticLogin(int line, String sessionId) {
        LeaseUsage.Binding binding = new LeaseUsage.Binding(new AccessLine(line, 0, 0, 0, line, 0), 1, true, 0, 0);
        return new SessionCommand.Login(
                new Command.Allocate(
                        1,
                        Identity.of("user1"),
                        TestSegment.NO_MAC,
                        TestSegment.address("10.0.0.2"),
                        AllocType.SESSION,
                        600,
                        new Attachment("b", "")),
                new LoginAttempt(
                        binding,
                        Bng.named("b"),
                        sessionId,
                        0,
                        segment.newId(),
                        600,
                        false,
                        FeatureLevel.LEVEL_3,
                        false,
                        List.of()));
    }

    private SessionCommand.Report update(int line, int delaySeconds) {
        SessionReport report = new SessionReport(
                Set.of(),
                "user" + line,
                Bng.named("b"),
                new AccessLine(line, 0, 0, 0, line, 0),
                new Attachment("b", ""),
                "S" + line,
                "",
                0,
                0,
                beganMillis,
                line,
                new ReportTiming(delaySeconds * 1_000L, 0, true, FeatureLevel.LEVEL_3));
        return new SessionCommand.Report(
                1, report, List.of(AddressText.parseAddress("10.0.0.2").get()), -1, false, false, 600);
    }
}
