package io.nexus.statemachine.allocator.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how long a Stop makes its session's Interim-Updates count as late in a segment without other traffic. */
final class RememberedStopTest {
    private final TestSegment segment = new TestSegment().with(1, "10.0.0.0/29", 32);
    private final long beganMillis = segment.clock;

    @ParameterizedTest
    @CsvSource({"3, 599, 0", "3, 601, 1", "2, 601, 0"})
    void sessionThatReportsAfterItsStop_regainsItsAddressAfterTenMinutes(int level, int seconds, int leases) {
        report(level, false);
        segment.pass(60);
        report(level, true);
        segment.pass(seconds);

        assertThat(report(level, false).matches()).hasSize(leases);
        assertThat(report(level, false).matches()).as("repeated").hasSize(leases);

        report(level, true);
        assertThat(segment.engine.pool(1).allocated()).isZero();
    }

    private Outcome.Reported report(int level, boolean isStop) {
        SessionReport report = new SessionReport(
                isStop ? Set.of(SessionReport.Flag.STOP) : Set.of(),
                "ann",
                Bng.named("b"),
                new AccessLine(1, 0, 0, 0, 1, 0),
                new Attachment("b", ""),
                "S1",
                "",
                0,
                0,
                beganMillis,
                1,
                new ReportTiming(0, 0, !isStop, level));
        return (Outcome.Reported) segment.apply(new SessionCommand.Report(
                1, report, List.of(AddressText.parseAddress("10.0.0.2").get()), -1, false, false, 600));
    }
}
