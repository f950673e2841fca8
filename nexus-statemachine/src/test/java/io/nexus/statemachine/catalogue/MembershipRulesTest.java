package io.nexus.statemachine.catalogue;

import static io.nexus.statemachine.catalogue.CatalogueFixture.PLAN;
import static io.nexus.statemachine.catalogue.CatalogueFixture.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Position;
import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.AdmitNode;
import io.nexus.statemachine.command.Command.AdvanceMove;
import io.nexus.statemachine.command.Command.BeginMove;
import io.nexus.statemachine.command.Command.IssueToken;
import io.nexus.statemachine.command.Command.MarkNode;
import io.nexus.statemachine.command.Command.PreferOwner;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.ReplicaMove;
import io.nexus.statemachine.model.ReplicaMove.Phase;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MembershipRulesTest {
    private final CatalogueFixture catalogue = CatalogueFixture.founded();

    /* --------------- coming in --------------- */

    @Test
    void admit_withToken_takesTheNodeInOnce() {
        accept(new IssueToken("t", 5_000));
        AdmitNode admit = new AdmitNode(node("n4"), "t");
        accept(admit);
        assertThat(plan().nodes()).contains(node("n4"));
        assertThat(plan().votersBySegment()).isEqualTo(PLAN.votersBySegment());
        assertThat(changes().membershipState("n4")).isEqualTo(MembershipState.JOINING);
        assertThat(catalogue.apply(admit)).as("the answer was lost").isEqualTo(Accepted.UNCHANGED);
        refuse(new AdmitNode(node("n5"), "t"), "was already used by node n4");
    }

    @Test
    void admit_wrongOrExpiredToken_isRefused() {
        accept(new IssueToken("t", 5_000));
        refuse(new AdmitNode(node("n4"), "other"), "is unknown");
        catalogue.applyAt(5_000, List.of(new Command.Tick()));
        refuse(new AdmitNode(node("n4"), "t"), "has expired");
        refuse(new IssueToken("late", 5_000), "would already have expired");
    }

    @Test
    void admit_addressOrNameOfAnother_isRefused() {
        accept(new IssueToken("t", 5_000));
        NodeEntry same = node("n1");
        refuse(
                new AdmitNode(new NodeEntry("n4", "n4", same.peerAddr(), "x:1", "x:2", "x:3"), "t"),
                "is already in the cluster at n1:9002");
        refuse(new AdmitNode(new NodeEntry("n4", "n1", "x:0", "x:1", "x:2", "x:3"), "t"), "Another node is named n1");
    }

    @Test
    void issue_tooMany_isRefusedUntilSomeExpire() {
        for (int i = 0; i < 64; i++) {
            accept(new IssueToken("t" + i, 2_000));
        }
        refuse(new IssueToken("more", 9_000), "64 join tokens");
        catalogue.applyAt(2_000, List.of(new Command.Tick()));
        assertThat(catalogue.applyAt(2_000, List.of(new IssueToken("more", 9_000))))
                .containsExactly(Accepted.CHANGED);
    }

    /* --------------- standing --------------- */

    @Test
    void mark_drainAndUndo_areRemembered() {
        accept(new MarkNode("n2", MembershipState.ACTIVE, MembershipState.DRAINING));
        assertThat(changes().membershipState("n2")).isEqualTo(MembershipState.DRAINING);
        assertThat(catalogue.apply(new MarkNode("n2", MembershipState.ACTIVE, MembershipState.DRAINING)))
                .isEqualTo(Accepted.UNCHANGED);
        accept(new MarkNode("n2", MembershipState.DRAINING, MembershipState.ACTIVE));
        assertThat(changes().standings()).isEmpty();
    }

    @Test
    void mark_lastThatStays_cannotLeave() {
        accept(new MarkNode("n1", null, MembershipState.LEAVING));
        accept(new MarkNode("n2", null, MembershipState.REMOVED));
        refuse(new MarkNode("n3", null, MembershipState.LEAVING), "the last node");
        refuse(new MarkNode("n2", null, MembershipState.ACTIVE), "cannot become");
        refuse(new MarkNode("n1", MembershipState.ACTIVE, MembershipState.DRAINING), "is LEAVING, not ACTIVE");
    }

    @Test
    void mark_gone_onlyWithoutReplicas() {
        accept(new MarkNode("n2", null, MembershipState.LEAVING));
        refuse(new MarkNode("n2", MembershipState.LEAVING, null), "cannot be dropped");
        accept(new BeginMove(1, 0, "n2", ""));
        accept(new AdvanceMove(1, Phase.SWITCH, false));
        accept(new AdvanceMove(1, Phase.RETIRE, false));
        accept(new BeginMove(2, 1, "n2", ""));
        accept(new AdvanceMove(2, Phase.SWITCH, false));
        refuse(new MarkNode("n2", MembershipState.LEAVING, null), "cannot be dropped");
        accept(new AdvanceMove(2, Phase.RETIRE, false));
        accept(new MarkNode("n2", MembershipState.LEAVING, null));
        assertThat(plan().names("n2")).isFalse();
        assertThat(changes().standings()).isEmpty();
        assertThat(catalogue.apply(new MarkNode("n2", MembershipState.LEAVING, null)))
                .isEqualTo(Accepted.UNCHANGED);
    }

    /* --------------- moves --------------- */

    @Test
    void move_throughItsPhases_changesThePlanInTheSecond() {
        accept(new BeginMove(1, 2, "n1", "n2"));
        assertThat(changes().moves()).containsExactly(new ReplicaMove(1, 2, "n1", "n2", Phase.PREPARE, 1000));
        assertThat(plan()).isEqualTo(PLAN);
        accept(new AdvanceMove(1, Phase.PREPARE, false));
        assertThat(plan().votersBySegment().get(2)).containsExactly("n3", "n2");
        assertThat(catalogue.apply(new AdvanceMove(1, Phase.PREPARE, false)))
                .as("proposed again")
                .isEqualTo(Accepted.UNCHANGED);
        accept(new AdvanceMove(1, Phase.SWITCH, false));
        assertThat(changes().move(1).phase()).isEqualTo(Phase.RETIRE);
        accept(new AdvanceMove(1, Phase.RETIRE, false));
        assertThat(changes().moves()).isEmpty();
        assertThat(plan().version()).isEqualTo(2);
    }

    @Test
    void move_thatGrows_endsWithTheSwitch() {
        accept(new BeginMove(1, 2, "", "n2"));
        accept(new AdvanceMove(1, Phase.PREPARE, false));
        assertThat(plan().votersBySegment().get(2)).containsExactly("n3", "n1", "n2");
        accept(new AdvanceMove(1, Phase.SWITCH, false));
        assertThat(changes().moves()).isEmpty();
    }

    @Test
    void move_givenUp_leavesNothing() {
        accept(new BeginMove(1, 2, "n1", "n2"));
        accept(new AdvanceMove(1, Phase.PREPARE, true));
        assertThat(changes().moves()).isEmpty();
        assertThat(plan()).isEqualTo(PLAN);
        accept(new BeginMove(1, 2, "n1", "n2"));
        accept(new AdvanceMove(2, Phase.PREPARE, false));
        accept(new AdvanceMove(2, Phase.SWITCH, true));
        assertThat(changes().moves()).isEmpty();
        assertThat(plan().votersBySegment()).as("the members as they still are").isEqualTo(PLAN.votersBySegment());
        accept(new BeginMove(3, 2, "n1", "n2"));
        accept(new AdvanceMove(3, Phase.PREPARE, false));
        accept(new AdvanceMove(3, Phase.SWITCH, false));
        accept(new AdvanceMove(3, Phase.RETIRE, true));
        assertThat(plan().votersBySegment()).isEqualTo(PLAN.votersBySegment());
        accept(new BeginMove(5, 2, "n1", ""));
        refuse(new AdvanceMove(4, Phase.SWITCH, true), "already dropped the replica");
    }

    @Test
    void move_onePerSegmentAndTwoInAll() {
        accept(new IssueToken("t", 5_000));
        accept(new AdmitNode(node("n4"), "t"));
        refuse(new BeginMove(2, 1, "n1", "n4"), "cannot take a voting replica");
        accept(new MarkNode("n4", MembershipState.JOINING, MembershipState.ACTIVE));
        refuse(new BeginMove(1, 1, "n1", "n4"), "The topology has changed");
        accept(new BeginMove(2, 1, "n1", "n4"));
        assertThat(catalogue.apply(new BeginMove(2, 1, "n1", "n4"))).isEqualTo(Accepted.UNCHANGED);
        refuse(new BeginMove(2, 1, "n2", "n4"), "is already moving");
        refuse(new BeginMove(2, 2, "n2", "n4"), "has no voting replica");
        refuse(new BeginMove(2, 2, "n1", "n3"), "cannot take a voting replica");
        accept(new BeginMove(2, 2, "n1", "n4"));
        refuse(new BeginMove(2, 0, "n1", "n4"), "already moving 2 replicas");
    }

    @Test
    void replace_aNodeOnTheMove_goesOnWithTheNewOne() {
        accept(new BeginMove(1, 2, "n1", "n2"));
        accept(new Command.ReplaceNode("n2", node("n4")));
        assertThat(changes().moves().get(0).to()).isEqualTo("n4");
        accept(new AdvanceMove(1, Phase.PREPARE, false));
        assertThat(plan().votersBySegment().get(2)).containsExactly("n3", "n4");
    }

    @Test
    void replace_aRemovedNode_letsTheNewOneStay() {
        accept(new MarkNode("n2", null, MembershipState.REMOVED));
        accept(new MarkNode("n3", null, MembershipState.DRAINING));
        accept(new Command.ReplaceNode("n2", node("n4")));
        accept(new Command.ReplaceNode("n3", node("n5")));
        assertThat(changes().membershipState("n4")).isEqualTo(MembershipState.ACTIVE);
        assertThat(changes().membershipState("n5")).isEqualTo(MembershipState.DRAINING);
        assertThat(changes().standings()).containsOnlyKeys("n5");
    }

    @Test
    void prefer_aMember_isFirst() {
        accept(new PreferOwner(1, 0, "n3"));
        assertThat(plan().votersBySegment().get(0)).containsExactly("n3", "n1", "n2");
        assertThat(catalogue.apply(new PreferOwner(2, 0, "n3"))).isEqualTo(Accepted.UNCHANGED);
        refuse(new PreferOwner(2, 2, "n2"), "The topology has changed");
    }

    @Test
    void addSegment_needsLevel6_aNodeWithoutOne_andActiveVoters() {
        refuse(new Command.AddSegment(1, List.of("n3")), "has changed");
        accept(new Command.RaiseFeatureLevel(FeatureLevel.LEVEL_6, List.of("n1", "n2", "n3")));
        refuse(new Command.AddSegment(2, List.of("n3", "n9")), "has changed");
        refuse(new Command.AddSegment(2, List.of("n3", "n3")), "has changed");

        accept(new Command.AddSegment(2, List.of("n3", "n1")));

        assertThat(plan().ringSegments()).containsExactly(1, 2, 3);
        assertThat(plan().voters(3)).containsExactly("n3", "n1");
        refuse(new Command.AddSegment(2, List.of("n3", "n1")), "has changed");
        refuse(new Command.AddSegment(3, List.of("n3", "n1")), "has changed");
    }

    @Test
    void rebuiltCatalogue_putsALostSegmentWithReplicatedPoolsBackOnTheRing() {
        accept(new Command.RaiseFeatureLevel(FeatureLevel.LEVEL_6, List.of("n1", "n2", "n3")));
        accept(new Command.BeginIncarnation(new Incarnation(0, 2, 5, Position.start(0, 1, 9), List.of("n2"), true)));

        accept(new Command.AdoptPools(
                List.of(
                        new PoolEntry(
                                CatalogueFixture.spec("single", "s", "10.0.0.0/24")
                                        .withReplicas(1),
                                7,
                                3),
                        new PoolEntry(CatalogueFixture.spec("replicated", "s", "10.0.1.0/24"), 8, 4)),
                9));

        assertThat(plan().ringSegments()).containsExactly(1, 2, 4);
    }

    private void accept(Command command) {
        assertThat(catalogue.apply(command)).isEqualTo(Accepted.CHANGED);
    }

    private void refuse(Command command, String why) {
        assertThat(catalogue.apply(command)).isInstanceOfSatisfying(Rejected.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(Reason.MEMBERSHIP_REFUSED);
            assertThat(rejected.detail()).contains(why);
        });
    }

    private ClusterPlan plan() {
        return PlanCodec.decode(ByteBuffer.wrap(catalogue.rows.get(CatalogueKeys.plan())));
    }

    private ClusterChanges changes() {
        byte[] row = catalogue.rows.get(CatalogueKeys.changes());
        return row == null ? ClusterChanges.NONE : ChangesCodec.decode(ByteBuffer.wrap(row));
    }
}
