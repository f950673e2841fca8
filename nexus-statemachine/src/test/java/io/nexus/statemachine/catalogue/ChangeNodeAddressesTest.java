package io.nexus.statemachine.catalogue;

import static io.nexus.statemachine.catalogue.CatalogueFixture.PLAN;
import static io.nexus.statemachine.catalogue.CatalogueFixture.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.ChangeNodeAddresses;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AddressChangeValidator;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ChangeNodeAddressesTest {
    private final CatalogueFixture catalogue = CatalogueFixture.founded();

    @Test
    void change_replacesOneEntry_andKeepsTheReplicas() {
        Command change = new ChangeNodeAddresses(PLAN.version(), at("n2", "new"));
        assertThat(catalogue.apply(change)).isEqualTo(Accepted.CHANGED);
        assertThat(catalogue.apply(change)).isEqualTo(Accepted.UNCHANGED);
        assertThat(plan())
                .isEqualTo(PLAN.next(List.of(node("n1"), at("n2", "new"), node("n3")), PLAN.votersBySegment()));
    }

    @Test
    void lateRetry_afterTheNodeMovedBack_isRejected() {
        Command away = new ChangeNodeAddresses(PLAN.version(), at("n2", "new"));
        catalogue.apply(away);
        assertThat(catalogue.apply(new ChangeNodeAddresses(plan().version(), node("n2"))))
                .isEqualTo(Accepted.CHANGED);
        assertRejected(away, "The topology is at version");
        assertThat(plan().nodes()).isEqualTo(PLAN.nodes());
    }

    @Test
    void conflictingOrUnknownNode_isRejected() {
        assertRejected(change(at("n2", "n1")), "n1:9002 belongs to node n1");
        assertRejected(change(new NodeEntry("n2", "n2", "n3:9003", "x:1", "x:2", "x:3")), "belongs to node n3");
        assertRejected(change(new NodeEntry("n2", "n1", "x:0", "x:1", "x:2", "x:3")), "another node is named n1");
        assertRejected(change(at("n2", "127.0.0.1")), "cannot reach the loopback address");
        assertRejected(change(at("n9", "new")), "not in the cluster");
        assertThat(plan()).isEqualTo(PLAN);
    }

    @Test
    void clusterOnOneMachine_mayLeaveLoopbackNodeByNode() {
        ClusterPlan halfway = PLAN.next(
                List.of(at("n1", "10.0.0.1"), at("n2", "127.0.0.2"), at("n3", "127.0.0.3")), PLAN.votersBySegment());
        assertThat(AddressChangeValidator.conflict(halfway, at("n2", "10.0.0.2")))
                .isEmpty();
        assertThat(AddressChangeValidator.conflict(halfway, at("n2", "127.0.0.9")))
                .isEmpty();
    }

    @Test
    void command_survivesTheCodec_andNeedsLevel1() {
        Command change = new ChangeNodeAddresses(300, at("n2", "new"));
        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(change))))
                .isEqualTo(change);
        assertThat(change.requiredFeatureLevel()).isEqualTo(FeatureLevel.LEVEL_1);
    }

    private static NodeEntry at(String id, String host) {
        return new NodeEntry(id, id, host + ":9002", host + ":9003", host + ":9000", host + ":9001");
    }

    private static Command change(NodeEntry node) {
        return new ChangeNodeAddresses(PLAN.version(), node);
    }

    private void assertRejected(Command command, String reason) {
        assertThat(catalogue.apply(command))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.detail()).contains(reason));
    }

    private ClusterPlan plan() {
        return PlanCodec.decode(ByteBuffer.wrap(catalogue.rows.get(CatalogueKeys.plan())));
    }
}
