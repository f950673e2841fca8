package io.nexus.api.raft.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.raft.FakeLog;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class FeatureLevelRoutingTest {
    private static final Command RELEASED = new Command.FindPool("p1");
    private static final Command LEVEL_ONE = new DedupCommand.Once(RELEASED, 7);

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

    @Test
    void commandAboveTheLevel_reachesNoLog_andTheErrorNamesFinalize() {
        assertThatThrownBy(() -> submit(LEVEL_ONE)).hasMessageContaining("nexus upgrade finalize");

        assertThat(log.proposals()).isEmpty();
    }

    @Test
    void releasedCommand_passesAtLevelZero() {
        submit(RELEASED);

        assertThat(log.proposals()).hasSize(1);
    }

    @Test
    void raisedLevel_takesEffectWithoutARestart() {
        level.set(FeatureLevel.LEVEL_1);

        submit(LEVEL_ONE);

        assertThat(log.proposals()).hasSize(1);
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
