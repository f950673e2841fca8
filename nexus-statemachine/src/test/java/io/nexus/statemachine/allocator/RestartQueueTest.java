package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.Reason;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a segment between the acknowledgement of a BNG's restart and the end of its 16 sessions, which fill the pool. */
final class RestartQueueTest {
    private static final Bng BNG = Bng.named("b");
    private final TestSegment segment = new TestSegment();

    @BeforeEach
    void queueRestart() {
        segment.with(1, TestSegment.spec("10.0.0.0/28", 32, 0).withOptions(new PoolOptions(null, true)));
        IntStream.range(0, 16).forEach(i -> segment.accepted(login("s" + i, 1)));
        segment.pass(30);
        long aheadOfTheLog = segment.clock + 5_000;
        assertThat(segment.apply(new ExpiryCommand.QueueRestart(
                        new SessionCommand.EndBngSessions(1, BNG, false, aheadOfTheLog, 0))))
                .isEqualTo(new Outcome.ReleasedPart(16, 0));
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(12);
        segment.audit();
        segment.restart();
        segment.pass(1);
    }

    /** Returns a login under the one-line policy. */
    private static SessionCommand.Login login(String subscriber, int device) {
        LeaseUsage.Binding binding = new LeaseUsage.Binding(new AccessLine(device, 0, 0, 0, device, 0), 1, true, 0, 0);
        return new SessionCommand.Login(
                new Command.Allocate(
                        1, Identity.of(subscriber), TestSegment.NO_MAC, null, null, 600, new Attachment("b", "")),
                new LoginAttempt(
                        binding, BNG, subscriber + "-" + device, device, device, 600, true, FeatureLevel.LEVEL_3));
    }

    private void finish() {
        segment.engine.due(segment.clock, 100).forEach(segment::accepted);
        segment.restart();
        assertThat(segment.engine.due(segment.clock, 10)).isEmpty();
        segment.audit();
    }

    @Test
    void restartedReplica_endsTheRemainingSessions_atTheLeadersPace() {
        segment.engine.due(segment.clock, 5).forEach(segment::accepted);
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(7);
        finish();
        assertThat(segment.engine.pool(1).holds().suspects().toArray()).hasSize(16);
    }

    @Test
    void queuedSession_keepsNoLoginOut_andNewSessionsStay() {
        IntStream.range(10, 16).forEach(i -> segment.accepted(login("s" + i, 2)));
        finish();
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(6);
    }

    @Test
    void fullPool_admitsNewcomersBeforeTheLeaderContinues() {
        IntStream.range(0, 16).forEach(i -> segment.accepted(login("new" + i, 2)));
        finish();
        assertThat(segment.engine.pool(1).allocated()).isEqualTo(16);
    }

    @Test
    void disprovedRestart_reservesTheQueuedAddressesToo() {
        segment.accepted(new ExpiryCommand.DoubtRestart(1, BNG));
        finish();
        segment.rejected(login("newcomer", 2), Reason.POOL_EXHAUSTED);
    }
}
