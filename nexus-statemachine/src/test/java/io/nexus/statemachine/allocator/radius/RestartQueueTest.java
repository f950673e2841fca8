package io.nexus.statemachine.allocator.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.recovery.AdoptionFixture;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests a segment between the acknowledgement of a BNG's restart and the end of its 16 sessions, which fill the pool. */
final class RestartQueueTest {
    private static final Bng BNG = Bng.named("b");
    private final TestSegment segment = new TestSegment();

    private void queueRestart(IntFunction<SessionCommand.Login> line) {
        segment.with(1, TestSegment.spec("10.0.0.0/28", 32, 0).withOptions(new PoolOptions(null, true)));
        IntStream.range(0, 16).forEach(i -> segment.accepted(line.apply(i)));
        segment.pass(30);
        long aheadOfTheLog = segment.clock + 5_000;
        assertThat(segment.apply(new ExpiryCommand.QueueRestart(
                        new SessionCommand.EndBngSessions(1, BNG, false, aheadOfTheLog, 0, 0, false), 4)))
                .isEqualTo(new Outcome.ReleasedPart(16, 0));
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(12);
        segment.audit();
        segment.restart();
        segment.pass(1);
    }

    /** Returns a login under the one-line policy. */
    private static SessionCommand.Login login(String subscriber, int device) {
        return login(Identity.of(subscriber), device, device, true);
    }

    private static SessionCommand.Login login(Identity holder, int device, int attempt, boolean rejectsSecondLine) {
        LeaseUsage.Binding binding = new LeaseUsage.Binding(new AccessLine(device, 0, 0, 0, device, 0), 1, true, 0, 0);
        return new SessionCommand.Login(
                new Command.Allocate(1, holder, TestSegment.NO_MAC, null, null, 600, new Attachment("b", "")),
                new LoginAttempt(
                        binding,
                        BNG,
                        holder.subscriber() + "-" + attempt,
                        attempt,
                        attempt,
                        600,
                        rejectsSecondLine,
                        FeatureLevel.LEVEL_3,
                        false,
                        List.of()));
    }

    private void finish() {
        segment.engine.due(segment.clock, 100).forEach(segment::accepted);
        segment.restart();
        assertThat(segment.engine.due(segment.clock, 10)).isEmpty();
        segment.audit();
    }

    @Test
    void restartedReplica_endsTheRemainingSessions_atTheLeadersPace() {
        queueRestart(i -> login("s" + i, 1));
        segment.engine.due(segment.clock, 5).forEach(segment::accepted);
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(7);
        finish();
        assertThat(segment.engine.pool(1).holds().suspects().toArray()).hasSize(16);
    }

    @Test
    void queuedSession_keepsNoLoginOut_andNewSessionsStay() {
        queueRestart(i -> login("s" + i, 1));
        IntStream.range(10, 16).forEach(i -> segment.accepted(login("s" + i, 2)));
        finish();
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(6);
    }

    @Test
    void fullPool_admitsNewcomersBeforeTheLeaderContinues() {
        queueRestart(i -> login("s" + i, 1));
        IntStream.range(0, 16).forEach(i -> segment.accepted(login("new" + i, 2)));
        finish();
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(16);
    }

    @Test
    void disprovedRestart_reservesTheQueuedAddressesToo() {
        queueRestart(i -> login("s" + i, 1));
        segment.accepted(new ExpiryCommand.DoubtRestart(1, BNG));
        finish();
        segment.rejected(login("newcomer", 2), Reason.POOL_EXHAUSTED);
    }

    @Test
    void loginOfASharedName_endsAllItsQueuedSessions() {
        queueRestart(i -> login(new Identity("shared", new byte[0], i), i + 1, i + 1, false));
        segment.accepted(login("shared", 99));
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(1);
        finish();
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(1);
    }

    @Test
    void delayedReport_disprovesARestartThatWasQueuedWhenItWasSent() {
        long began = segment.clock;
        queueRestart(i -> login("s" + i, 1));
        segment.pass(20);
        finish();
        SessionReport report = new SessionReport(
                Set.of(),
                "s15",
                BNG,
                new AccessLine(1, 0, 0, 0, 1, 0),
                new Attachment("b", ""),
                "s15-1",
                "",
                1,
                0,
                began,
                1,
                new ReportTiming(15_000, 0, false, FeatureLevel.LEVEL_3));
        segment.apply(new SessionCommand.Report(
                1, report, List.of(AddressText.parseAddress("10.0.0.15").get()), -1, false, false, 600));
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(1);
        segment.rejected(login("newcomer", 2), Reason.POOL_EXHAUSTED);
    }

    @Test
    void loginInAFullPool_searchesPastTheSessionsThatBeganAfterTheRestart() {
        segment.with(1, TestSegment.spec("10.0.0.0/28", 32, 0).withOptions(new PoolOptions(null, true)));
        IntStream.range(0, 16).forEach(i -> segment.accepted(login("s" + i, 1)));
        segment.pass(30);
        long restartedAt = segment.clock;
        segment.pass(1);
        IntStream.range(0, 12).forEach(i -> segment.accepted(login(Identity.of("s" + i), 1, 2, true)));
        segment.apply(new ExpiryCommand.QueueRestart(
                new SessionCommand.EndBngSessions(1, BNG, false, restartedAt, 0, 0, false), 4));
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(16);
        segment.accepted(login("newcomer", 2));
    }

    @Test
    void recovery_dropsTheQueue_becauseLostReportsMayHaveDisprovedIt() {
        queueRestart(i -> login("s" + i, 1));
        segment.accepted(AdoptionFixture.begin(false));
        segment.restart();
        assertThat(segment.engine.due(segment.clock, 100)).noneMatch(ExpiryCommand.ContinueRestarts.class::isInstance);
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(12);
    }
}
