package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.TestSegment.lease;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Steps the log's time forward under a running lease. */
final class ClockStepsTest {
    private final TestSegment segment =
            new TestSegment().with(1, TestSegment.with(TestSegment.spec("10.0.0.0/30", 32, 0), TestSegment.FORGETFUL));

    private int secondsUntilExpiry() {
        int seconds = 0;
        while (segment.expireDue().isEmpty() && seconds < 2_000) {
            segment.pass(1);
            segment.apply(new Command.Tick());
            seconds++;
        }
        return seconds;
    }

    @ParameterizedTest
    @ValueSource(longs = {20, 500, 30 * 86_400})
    void correctionOfAKnownOffset_leavesALeaseItsTime(long stepSeconds) {
        segment.accepted(new ExpiryCommand.SetClockOffset(stepSeconds * 1_000, 0));
        segment.allocation(lease(1, "anna", 1_000));
        segment.pass(stepSeconds);
        segment.restart();
        segment.rejected(lease(1, "newcomer", 10), Reason.POOL_EXHAUSTED);
        segment.accepted(new ExpiryCommand.SetClockOffset(0, 0));
        segment.restart();

        assertThat(secondsUntilExpiry()).isEqualTo(1_001);
        segment.allocation(lease(1, "newcomer", 10));
        assertThat(secondsUntilExpiry()).isEqualTo(11);
        segment.audit();
    }

    /** The request is in the entry that steps, ahead of the report that ends the offset. A gap of 95 s adds the grace period. */
    @ParameterizedTest
    @CsvSource({"4, 3", "20, 19", "90, 89", "95, 301", "500, 499"})
    void requestDuringAStep_findsNoLeaseOverdue(long stepSeconds, int remainingSeconds) {
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(4, false)));
        segment.allocation(lease(1, "anna", stepSeconds - 2));
        segment.accepted(new ExpiryCommand.SetClockOffset(stepSeconds * 1_000, 0));
        segment.pass(stepSeconds);
        segment.rejected(lease(1, "newcomer", 10), Reason.POOL_EXHAUSTED);
        segment.accepted(new ExpiryCommand.SetClockOffset(0, 0));
        assertThat(secondsUntilExpiry()).isEqualTo(remainingSeconds);
    }

    @Test
    void offsetWithoutAStep_delaysNoExpiry() {
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(4, false)));
        segment.accepted(new ExpiryCommand.SetClockOffset(60_000, 0));
        segment.allocation(lease(1, "anna", 10));
        assertThat(secondsUntilExpiry()).isEqualTo(11);
        segment.allocation(lease(1, "newcomer", 10));
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 493", "4, 1, 1001", "4, 20, 1001"})
    void moreStepsThanTheRowHolds_shortenALeaseOnlyBelowLevel4(int level, long shortSeconds, int remainingSeconds) {
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(level, false)));
        segment.allocation(lease(1, "anna", 1_000));
        for (int step = 0; step <= 40; step++) {
            long seconds = step == 0 || step == 40 ? 500 : shortSeconds;
            segment.accepted(new ExpiryCommand.SetClockOffset(seconds * 1_000, 0));
            segment.pass(seconds);
            segment.accepted(new ExpiryCommand.SetClockOffset(0, 0));
        }
        assertThat(secondsUntilExpiry()).isEqualTo(remainingSeconds);
    }

    @Test
    void atLevel2_aStepShortensTheLease() {
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT));
        segment.allocation(lease(1, "anna", 1_000));
        segment.pass(500);
        assertThat(secondsUntilExpiry()).isEqualTo(501);
    }
}
