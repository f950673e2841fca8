package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.TestSegment.lease;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Steps the log's time forward under a running lease. */
final class ClockStepsTest {
    private TestSegment segment =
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

    private void step(long seconds) {
        segment.pass(seconds);
        segment.accepted(new ExpiryCommand.SkipTime(segment.clock - seconds * 1_000));
    }

    /** The request is in the entry that steps. A lease that the step makes overdue lasts for the grace period at least. */
    @ParameterizedTest
    @CsvSource({"4, 301", "90, 301", "500, 499"})
    void requestDuringAStep_findsNoLeaseOverdue(long stepSeconds, int remainingSeconds) {
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(4, false)));
        segment.allocation(lease(1, "anna", stepSeconds - 2));
        Command step = new ExpiryCommand.SkipTime(segment.clock);
        segment.pass(stepSeconds);
        assertThat(segment.applyAll(lease(1, "newcomer", 10), step).get(0)).isInstanceOf(Outcome.Rejected.class);
        assertThat(secondsUntilExpiry()).isEqualTo(remainingSeconds);
    }

    @ParameterizedTest
    @ValueSource(longs = {20, 95, 500})
    void stepThatIsRepeatedAndEndsAnOffset_countsOnce(long stepSeconds) {
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(4, false)));
        segment.allocation(lease(1, "anna", 1_000));
        segment.accepted(new ExpiryCommand.SetClockOffset(stepSeconds * 1_000, 0));
        step(stepSeconds);
        segment.restart();
        segment.applyAll(new ExpiryCommand.SetClockOffset(0, 0), new ExpiryCommand.SkipTime(TestSegment.START));
        assertThat(secondsUntilExpiry()).isEqualTo(1_001);
    }

    /** The subscriber moves to a second BNG and hangs up there. The first BNG may use the address until its own deadline. */
    @ParameterizedTest
    @CsvSource({"500, true", "500, false", "2592000, true", "2592000, false"})
    void claimOfAnEarlierBng_keepsItsTime_inAFullPool(long stepSeconds, boolean releasesFirst) {
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(4, false)));
        segment.allocation(dial("anna", "bng-1"));
        int generation = segment.allocation(dial("anna", "bng-2")).generation();
        step(releasesFirst ? 0 : stepSeconds);
        segment.accepted(new Command.Release(1, Identity.of("anna"), null, generation, "bng-2"));
        step(releasesFirst ? stepSeconds : 0);

        assertThat(secondsUntilNewcomerIsServed(1)).isBetween(1_000, 1_001);
    }

    @Test
    void quarantineAfterADecline_keepsItsTime() {
        segment = new TestSegment().with(1, "10.0.0.0/30", 32);
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(4, false)));
        Prefix address = segment.allocation(dial("anna", "bng-1")).prefix();
        segment.accepted(new Command.Decline(1, Identity.of("anna"), address, 0, ""));
        step(30 * 86_400);
        assertThat(segment.apply(TestSegment.exactly(1, "newcomer", address))).isInstanceOf(Outcome.Rejected.class);
        assertThat(secondsUntilNewcomerIsServed(60)).isBetween(86_400, 86_460);
        segment.audit();
    }

    @Test
    void claimThatEndsWithoutProofAfterAStep_leavesTheAddressSuspect() {
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(4, false)));
        segment.allocation(dial("anna", "bng-1"));
        step(30 * 86_400);
        segment.accepted(TestSegment.release(1, "anna"));
        assertThat(segment.engine.pool(1).holds().suspectCount()).isEqualTo(1);
    }

    @Test
    void claimOfAPostponedLease_outlastsASecondStep() {
        segment.accepted(new ExpiryCommand.SetLimits(
                new ExpiryLimits(ExpiryLimits.DEFAULT.silenceMillis(), 1_500_000, 4, false)));
        segment.allocation(dial("anna", "bng-1"));
        step(3_600);
        segment.expireDue();
        int generation = segment.allocation(dial("anna", "bng-2")).generation();
        segment.accepted(new Command.Release(1, Identity.of("anna"), null, generation, "bng-2"));
        step(3_600);
        assertThat(secondsUntilNewcomerIsServed(1)).isBetween(1_500, 1_501);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stepOrOutageAfterAStartWithAFastClock_deletesNoHistory(boolean isStep) {
        segment.accepted(new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(4, false)));
        segment.allocation(lease(1, "anna", 1_000));
        segment.pass(10);
        segment.accepted(TestSegment.release(1, "anna"));
        segment.pass(6 * 86_400);
        for (int second = 0; second < 7_200; second++) {
            segment.pass(second == 600 && !isStep ? 120 : 1);
            if (second == 600 && !isStep) {
                segment.expireDue(); // before any entry has ended the outage
            }
            step(second == 600 && isStep ? 2 : 0);
            segment.expireDue();
        }
        assertThat(segment.history()).hasSize(1);
    }

    private int secondsUntilNewcomerIsServed(int retrySeconds) {
        int seconds = 0;
        while (segment.apply(dial("newcomer", "bng-2")) instanceof Outcome.Rejected && seconds < 2_000 * retrySeconds) {
            segment.pass(retrySeconds);
            segment.expireDue();
            seconds += retrySeconds;
        }
        return seconds;
    }

    private static Command dial(String subscriber, String bng) {
        return new Command.Allocate(
                1, Identity.of(subscriber), TestSegment.NO_MAC, null, null, 1_000, new Attachment(bng, ""));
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
            if (level == 4) {
                step(seconds);
            } else {
                segment.pass(seconds);
            }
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
