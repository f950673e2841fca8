package io.nexus.api.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class FeatureLevelGateTest {
    private record LevelOneCommand() implements Command.Further {
        @Override
        public int requiredFeatureLevel() {
            return 1;
        }
    }

    private final List<Command> proposed = new ArrayList<>();
    private ClusterPlan plan = new ClusterPlan(1, "c", List.of(), 1, 0, 2, 1, List.of(List.of(), List.of()));
    private final CommandRouter gate = new FeatureLevelGate(
            (segment, id, command, deadline) -> {
                proposed.add(command);
                return CompletableFuture.completedFuture(new Decided(Outcome.Accepted.CHANGED, new Token(1, 1, 1)));
            },
            () -> plan);

    @Test
    void commandAboveTheLevel_reachesNoLog_andTheErrorNamesFinalize() {
        assertThatThrownBy(() -> gate.submit(1, 1, new LevelOneCommand(), 0).join())
                .hasMessageContaining("nexus upgrade finalize");
        assertThat(proposed).isEmpty();
    }

    @Test
    void releasedCommand_passesAtLevelZero() {
        gate.submit(1, 1, new Command.Tick(), 0).join();

        assertThat(proposed).containsExactly(new Command.Tick());
    }

    @Test
    void raisedLevel_takesEffectWithoutARestart() {
        plan = plan.withFeatureLevel(1);

        gate.submit(1, 1, new LevelOneCommand(), 0).join();

        assertThat(gate.featureLevel()).isEqualTo(1);
        assertThat(proposed).containsExactly(new LevelOneCommand());
    }
}
