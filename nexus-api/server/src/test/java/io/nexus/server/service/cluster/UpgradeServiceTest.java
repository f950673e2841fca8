package io.nexus.server.service.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.bootstrap.FeatureLevelProbe.Report;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.crdt.Token;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.RaiseFeatureLevel;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class UpgradeServiceTest {
    private final Set<String> old = new HashSet<>();
    private final Set<String> down = new HashSet<>();
    private final List<Command> proposed = new ArrayList<>();
    private ClusterChanges changes = ClusterChanges.NONE;
    private ClusterPlan plan = new ClusterPlan(
            1,
            "c",
            Stream.of("n1", "n2", "n3")
                    .map(name -> new NodeEntry(name, name, name + ":2", name + ":3", name + ":0", name + ":1"))
                    .toList(),
            1,
            0,
            FeatureLevel.formatVersion(FeatureLevel.BASE),
            1,
            List.of(List.of("n1"), List.of("n1")));

    private final UpgradeService upgrades = new UpgradeService(
            new View(),
            node -> CompletableFuture.completedFuture(new Report(
                    node,
                    old.contains(node.name()) ? plan.featureLevel() : FeatureLevel.HIGHEST,
                    plan.featureLevel(),
                    down.contains(node.name()) ? "timeout" : "")),
            (segment, id, command, deadline) -> {
                proposed.add(command);
                return CompletableFuture.completedFuture(
                        new CommandResult(Outcome.Accepted.CHANGED, new Token(0, 1, 1)));
            });

    @Test
    void finalize_allNodesUpgraded_proposesTheHighestLevel() {
        assertThat(upgrades.finalizeUpgrade(LocalCluster.deadline()).join()).isTrue();

        assertThat(proposed).containsExactly(new RaiseFeatureLevel(FeatureLevel.HIGHEST, List.of("n1", "n2", "n3")));
    }

    @Test
    void finalize_withOldOrSilentNodesWithoutReplicas_namesEachAndProposesNothing() {
        old.add("n2");
        down.add("n3");

        assertThatThrownBy(
                        () -> upgrades.finalizeUpgrade(LocalCluster.deadline()).join())
                .hasMessageContaining("Node n2 supports only feature level 0")
                .hasMessageContaining("Node n3 does not answer (timeout)");
        assertThat(proposed).isEmpty();
    }

    @Test
    void finalize_fromLevelOne_waitsForTheNodesOfThatRelease() {
        plan = plan.withFeatureLevel(FeatureLevel.LEVEL_1);
        old.add("n2");

        assertThat(UpgradeService.warning(plan)).isPresent();
        assertThatThrownBy(
                        () -> upgrades.finalizeUpgrade(LocalCluster.deadline()).join())
                .hasMessageContaining("Node n2 supports only feature level 1");
        old.clear();
        assertThat(upgrades.finalizeUpgrade(LocalCluster.deadline()).join()).isTrue();
        assertThat(proposed).containsExactly(new RaiseFeatureLevel(FeatureLevel.HIGHEST, List.of("n1", "n2", "n3")));
    }

    @Test
    void finalize_doesNotWaitForANodeThatWasRemovedAsDead() {
        down.add("n3");
        changes = changes.with("n3", MembershipState.REMOVED);

        assertThat(upgrades.finalizeUpgrade(LocalCluster.deadline()).join()).isTrue();
    }

    @Test
    void finalize_again_succeedsWithoutAProposal_evenWithANodeDown() {
        plan = plan.withFeatureLevel(FeatureLevel.HIGHEST);
        down.add("n3");

        assertThat(upgrades.finalizeUpgrade(LocalCluster.deadline()).join()).isFalse();
        assertThat(upgrades.status().join().blockers()).isEmpty();
        assertThat(proposed).isEmpty();
    }

    @Test
    void finalizationBySurvivors_ignoresALostNode_butNotAnOldOne() {
        down.add("n3");
        old.add("n2");
        assertThatThrownBy(() -> upgrades.finalizationBySurvivors().join())
                .hasMessageContaining("Node n2 supports only feature level 0")
                .hasMessageNotContaining("n3");

        old.clear();

        assertThat(upgrades.finalizationBySurvivors().join())
                .isEqualTo(new RaiseFeatureLevel(FeatureLevel.HIGHEST, List.of("n1", "n2", "n3")));
    }

    @Test
    void warning_mentionsRefusedWrites_onlyBelowTheServedLevel() {
        assertThat(UpgradeService.warning(plan).orElseThrow().message()).contains("refuses all writes");
        assertThat(UpgradeService.warning(plan.withFeatureLevel(FeatureLevel.LOWEST_SERVED))
                        .orElseThrow()
                        .message())
                .doesNotContain("refuses");
    }

    @Test
    void warning_lastsUntilTheUpgradeIsFinalized() {
        assertThat(UpgradeService.warning(plan).orElseThrow().message()).contains("nexus upgrade finalize");
        assertThat(UpgradeService.warning(plan.withFeatureLevel(FeatureLevel.HIGHEST)))
                .isEmpty();
    }

    private final class View implements ClusterView {
        @Override
        public String selfId() {
            return "n1";
        }

        @Override
        public ClusterPlan plan() {
            return plan;
        }

        @Override
        public ClusterChanges changes() {
            return changes;
        }

        @Override
        public Liveness liveness(String nodeId) {
            return new Liveness(State.UP, 0);
        }

        @Override
        public long stalenessMillis(int segment) {
            return 0;
        }
    }
}
