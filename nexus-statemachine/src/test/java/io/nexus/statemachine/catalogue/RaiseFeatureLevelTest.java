package io.nexus.statemachine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.MarkNode;
import io.nexus.statemachine.command.Command.PreferOwner;
import io.nexus.statemachine.command.Command.RaiseFeatureLevel;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RaiseFeatureLevelTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final CatalogueFixture catalogue = CatalogueFixture.founded();

    @Test
    void raise_confirmedByAllNodes_makesANewPlanVersion() {
        ClusterPlan before = plan();

        assertThat(catalogue.apply(new RaiseFeatureLevel(1, ALL))).isEqualTo(Accepted.CHANGED);

        assertThat(plan().featureLevel()).isEqualTo(1);
        assertThat(plan().formatVersion()).isEqualTo(3);
        assertThat(plan().version()).isEqualTo(before.version() + 1);
        assertThat(plan().votersBySegment()).isEqualTo(before.votersBySegment());
    }

    @Test
    void raise_maySkipALevel() {
        assertThat(plan().featureLevel()).isLessThan(1);

        assertThat(catalogue.apply(new RaiseFeatureLevel(2, ALL))).isEqualTo(Accepted.CHANGED);

        assertThat(plan().formatVersion()).isEqualTo(4);
    }

    @Test
    void raise_repeatedOrLower_changesNothing() {
        catalogue.apply(new RaiseFeatureLevel(2, ALL));
        ClusterPlan raised = plan();

        assertThat(catalogue.apply(new RaiseFeatureLevel(2, ALL))).isEqualTo(Accepted.UNCHANGED);
        assertThat(catalogue.apply(new RaiseFeatureLevel(1, ALL))).isEqualTo(Accepted.UNCHANGED);
        assertThat(plan()).isEqualTo(raised);
    }

    @Test
    void raise_withAnUnconfirmedNode_isRejectedAndNamesIt() {
        ClusterPlan before = plan();

        assertThat(catalogue.apply(new RaiseFeatureLevel(1, List.of("n1", "n3"))))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.detail()).contains("Node n2"));
        assertThat(plan()).isEqualTo(before);
    }

    @Test
    void raise_ignoresANodeThatWasRemovedAsDead() {
        catalogue.apply(new MarkNode("n2", null, MembershipState.REMOVED));

        assertThat(catalogue.apply(new RaiseFeatureLevel(1, List.of("n1", "n3"))))
                .isEqualTo(Accepted.CHANGED);
    }

    @Test
    void laterPlans_keepTheLevel() {
        catalogue.apply(new RaiseFeatureLevel(1, ALL));

        assertThat(catalogue.apply(new PreferOwner(plan().version(), 0, "n3"))).isEqualTo(Accepted.CHANGED);
        assertThat(plan().featureLevel()).isEqualTo(1);
    }

    @Test
    void command_survivesItsCodec() {
        Command raise = new RaiseFeatureLevel(1, ALL);

        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(raise))))
                .isEqualTo(raise);
    }

    private ClusterPlan plan() {
        return PlanCodec.decode(ByteBuffer.wrap(catalogue.rows.get(CatalogueKeys.plan())));
    }
}
