package io.nexus.cluster.raft.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.raft.FakeLog;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.RecordBackup;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FeatureLevelRoutingTest {
    private static final Command WRITE = new Command.Release(1, Identity.of("s"), null, 0, "");

    private final RoutingNode node = new RoutingNode("a", List.of("a"));
    private final FakeLog log = new FakeLog();
    private final AtomicInteger level = new AtomicInteger(FeatureLevel.BASE);

    @BeforeEach
    void start() {
        node.start();
        node.router().clusterLevel(level::get);
        node.host(1, log);
        log.leader("a");
        log.answering();
        node.knowOwner(1, "a");
    }

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void writeBelowTheServedLevel_reachesNoLog_andIsRetryable(int clusterLevel) {
        level.set(clusterLevel);

        Problem problem = Problems.of(catchThrowable(() -> submit(WRITE)));

        assertThat(problem.reason()).isEqualTo(Reason.UPGRADE_NOT_FINALIZED);
        assertThat(problem.message()).contains("nexus upgrade finalize");
        assertThat(problem.retryAfter()).isNotNull();
        assertThat(log.proposals()).isEmpty();
    }

    @Test
    void readsAndMembershipChanges_passAtLevelZero() {
        submit(new Command.FindPool("p1"));
        submit(new Command.MarkNode("b", MembershipState.ACTIVE, MembershipState.REMOVED));
        submit(new Command.RaiseFeatureLevel(FeatureLevel.HIGHEST, List.of("a")));

        assertThat(log.proposals()).hasSize(3);
    }

    @Test
    void commandOfAnUpgrade_stillNeedsItsOwnLevel() {
        Command backup = new RecordBackup(1_800_000_000, 0);
        assertThat(Problems.of(catchThrowable(() -> submit(backup))).reason()).isEqualTo(Reason.UPGRADE_REQUIRED);

        level.set(backup.requiredFeatureLevel());
        submit(backup);

        assertThat(log.proposals()).hasSize(1);
    }

    @Test
    void raisedLevel_takesEffectWithoutARestart() {
        level.set(FeatureLevel.LOWEST_SERVED);

        submit(WRITE);

        assertThat(log.proposals()).hasSize(1);
    }

    @Test
    void segmentWithOutdatedRules_getsItsNewLevelBeforeAnyWrite() {
        level.set(FeatureLevel.HIGHEST);
        log.outdatedRules(true);
        Command raise = new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, false));

        CompletableFuture<?> write = node.router()
                .submit(1, 2, WRITE, System.nanoTime() + Duration.ofSeconds(30).toNanos());
        submit(raise);
        log.outdatedRules(false);
        write.join();

        assertThat(log.proposals())
                .flatExtracting(proposal -> proposal.batch().commands())
                .extracting(Envelope::command)
                .containsExactly(raise, WRITE);
        assertThat(log.proposals().get(0).batch().stampMillis()).isZero();
        assertThat(log.proposals().get(1).batch().stampMillis()).isPositive();
    }

    private void submit(Command command) {
        node.router()
                .submit(
                        1,
                        1,
                        command,
                        System.nanoTime() + Duration.ofSeconds(30).toNanos())
                .join();
    }
}
