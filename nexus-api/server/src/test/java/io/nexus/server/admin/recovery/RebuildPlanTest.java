package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Branches;
import io.nexus.crdt.Branches.Branch;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.RebuildPlan.ReplicaStatus;
import io.nexus.server.admin.recovery.RebuildPlan.Verdict;
import io.nexus.statemachine.model.Incarnation;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RebuildPlanTest {
    private static final List<String> VOTERS = List.of("a", "b", "c");

    private static Position at(int incarnation, long nonce, long seq) {
        return new Position(1, incarnation, nonce, seq, 3, seq + 10, 0, Digest.ZERO, seq);
    }

    private static ReplicaReport copy(String id, Position position, int hosted, Branches branches) {
        return new ReplicaReport(
                id,
                "node-" + id,
                true,
                position,
                true,
                branches,
                hosted,
                false,
                hosted == 0 ? -1 : position.index(),
                0,
                false,
                List.of(),
                null);
    }

    private static ReplicaReport copy(String id, long seq, int hosted) {
        return copy(id, at(1, 9, seq), hosted, Branches.NONE);
    }

    private static ReplicaReport gone(String id) {
        return ReplicaReport.unreachable(id, "node-" + id);
    }

    private static RebuildPlan plan(ReplicaReport... copies) {
        return RebuildPlan.of(1, VOTERS, List.of(copies), "", 1, null);
    }

    @Test
    void aMajority_orSomebodyWhoLeads_isHealthy() {
        assertThat(plan(copy("a", 5, 1), copy("b", 5, 1), gone("c")).verdict()).isEqualTo(Verdict.HEALTHY);
        ReplicaReport leader = new ReplicaReport(
                "d", "d", true, at(1, 9, 5), true, Branches.NONE, 1, true, 15, 0, false, List.of(), null);
        assertThat(plan(gone("a"), gone("b"), copy("c", 5, 1), leader).verdict())
                .isEqualTo(Verdict.HEALTHY);
    }

    @Test
    void leader_mayBeAboutToStepDown_onlyIfNoMajorityIsVisible() {
        ReplicaReport leader = new ReplicaReport(
                "a", "a", true, at(1, 9, 5), true, Branches.NONE, 1, true, 15, 0, false, List.of(), null);
        assertThat(RebuildPlan.hasLeaderWithoutMajority(VOTERS, List.of(leader, gone("b"), gone("c")), 1))
                .isTrue();
        assertThat(RebuildPlan.hasLeaderWithoutMajority(VOTERS, List.of(leader, copy("b", 5, 1), gone("c")), 1))
                .isFalse();
        assertThat(RebuildPlan.hasLeaderWithoutMajority(VOTERS, List.of(copy("a", 5, 1), gone("b"), gone("c")), 1))
                .isFalse();
    }

    @Test
    void theMostAdvancedCopy_isGoneOnFrom_alsoAFollowers() {
        RebuildPlan plan = plan(gone("a"), gone("b"), copy("c", 5, 1), copy("d", 8, 0), copy("e", 7, 0));
        assertThat(plan.verdict()).isEqualTo(Verdict.LOST);
        assertThat(Objects.requireNonNull(plan.source()).nodeId()).isEqualTo("d");
        assertThat(plan.number()).isEqualTo(2);
        assertThat(plan.members()).containsExactly("d", "c", "e");
        assertThat(plan.divergedReplicas()).isEmpty();
        assertThat(plan.mayLoseData()).isTrue();
        assertThat(plan.statuses())
                .containsEntry("a", ReplicaStatus.GONE)
                .containsEntry("c", ReplicaStatus.BEHIND)
                .containsEntry("d", ReplicaStatus.SOURCE);
    }

    @Test
    void aNewerIncarnation_isBeforeALargerSeq_andWhatTheOtherHeldIsLookedAt() {
        Branches table = new Branches(List.of(new Branch(2, 5, 4)));
        RebuildPlan plan =
                plan(gone("a"), gone("b"), copy("c", 9, 0), copy("d", at(2, 5, 6), 0, table), copy("e", 4, 0));
        assertThat(Objects.requireNonNull(plan.source()).nodeId()).isEqualTo("d");
        assertThat(plan.number()).isEqualTo(3);
        assertThat(plan.divergedReplicas()).extracting(ReplicaReport::nodeId).containsExactly("c");
        assertThat(plan.statuses()).containsEntry("e", ReplicaStatus.BEHIND);
    }

    @Test
    void whatMayBeMissing_isSaid() {
        ReplicaReport source = new ReplicaReport(
                "c", "node-c", true, at(1, 9, 5), true, Branches.NONE, 1, false, 20, 9, false, List.of(), null);
        RebuildPlan plan = plan(gone("a"), gone("b"), source);
        assertThat(plan.losses()).hasSize(2);
        assertThat(plan.losses().get(0)).contains("after seq 5");
        assertThat(plan.losses().get(1)).contains("seq 9").contains("4 ahead");
    }

    @Test
    void aRebuiltSegment_givesNothingNew_untilItIsSettled_alsoWhereNoOtherCopyHeldAnything() {
        RebuildPlan plan = plan(gone("a"), gone("b"), copy("c", 5, 1));
        assertThat(plan.divergedReplicas()).isEmpty();
        assertThat(plan.incarnation(7, 1).holding()).isTrue();
    }

    /** The copy may be from before that was entered, also if no other is left of what was decided then. */
    @Test
    void whatEarlierRecoveriesFound_isMissing_whereTheSegmentGoesOn() {
        Incarnation decided = new Incarnation(1, 3, 6, at(2, 5, 9), VOTERS, true);
        ReplicaReport waits = new ReplicaReport(
                "c", "c", true, at(2, 5, 7), true, Branches.NONE, 2, false, 17, 0, true, List.of(), null);
        assertThat(RebuildPlan.of(1, VOTERS, List.of(gone("a"), gone("b"), waits), "", 3, decided)
                        .unfinishedRecoveries())
                .containsExactly(new PendingOrphanStore.RecoveryId(1, 2, 5), PendingOrphanStore.RecoveryId.of(decided));
        ReplicaReport entered = copy("c", at(3, 6, 12), 3, Branches.NONE);
        assertThat(RebuildPlan.of(1, VOTERS, List.of(gone("a"), gone("b"), entered), "", 3, decided)
                        .unfinishedRecoveries())
                .isEmpty();
    }

    /** Its members wait for a copy that they can begin with, and only they can. */
    @Test
    void aSegmentWhoseSourceIsLost_beforeTheNewGroupBegan_isLostAgain_alsoIfANodeOutsideHasTheSame() {
        Incarnation decided = new Incarnation(1, 2, 5, at(1, 9, 5), List.of("a", "d", "e"), true);
        ReplicaReport blank =
                new ReplicaReport("d", "d", true, null, true, Branches.NONE, 2, false, -1, 0, false, List.of(), null);
        List<ReplicaReport> copies = List.of(gone("a"), blank, copy("e", 4, 2), copy("f", 5, 0));
        RebuildPlan plan = RebuildPlan.of(1, decided.members(), copies, "", 2, decided);
        assertThat(plan.verdict()).isEqualTo(Verdict.LOST);
        assertThat(Objects.requireNonNull(plan.source()).nodeId()).isEqualTo("f");
        assertThat(plan.number()).isEqualTo(3);

        List<ReplicaReport> withOne = List.of(gone("a"), blank, copy("e", 5, 2), copy("f", 5, 0));
        assertThat(RebuildPlan.of(1, decided.members(), withOne, "", 2, decided).verdict())
                .isEqualTo(Verdict.HEALTHY);
    }

    @Test
    void decidedGroupThatNoMemberReportsYet_mayBeStarting_unlessItsMajorityIsGone() {
        List<ReplicaReport> replicas = List.of(gone("a"), gone("b"), copy("c", 5, 0));
        Incarnation reachable = new Incarnation(1, 2, 5, at(1, 9, 5), List.of("c"), true);
        Incarnation gone = new Incarnation(1, 2, 5, at(1, 9, 5), List.of("b"), true);
        assertThat(RebuildPlan.of(1, reachable.members(), replicas, "", 2, reachable)
                        .mayBeStarting())
                .isTrue();
        assertThat(RebuildPlan.of(1, gone.members(), replicas, "", 2, gone).mayBeStarting())
                .isFalse();
        assertThat(plan(gone("a"), gone("b"), copy("c", 5, 1)).mayBeStarting()).isFalse();
    }

    /** The first of them was forgotten with the catalogue, and its group may be there still. */
    @Test
    void twoRecoveries_neverGiveOneNumber_alsoIfTheCatalogueWasRebuiltBetweenThem() {
        RebuildPlan plan = plan(gone("a"), gone("b"), copy("c", 5, 1));
        int before = plan.incarnation(7, 1).number();
        int after = plan.incarnation(8, 2).number();
        assertThat(before).isEqualTo(2);
        assertThat(after).isGreaterThan(before + 1_000);
        assertThat(plan.incarnation(9, 3).number()).isGreaterThan(after + 1_000);
    }

    @Test
    void oneOfTwo_hadASayInEverything() {
        RebuildPlan plan = RebuildPlan.of(1, List.of("a", "b"), List.of(copy("a", 5, 1), gone("b")), "", 1, null);
        assertThat(plan.verdict()).isEqualTo(Verdict.LOST);
        assertThat(plan.mayLoseData()).isFalse();
        assertThat(plan.members()).containsExactly("a");
    }

    @Test
    void aSourceThatIsBehind_orWrong_isNoSource() {
        List<ReplicaReport> copies = List.of(gone("a"), gone("b"), copy("c", 5, 1), copy("d", 8, 0));
        assertThat(RebuildPlan.of(1, VOTERS, copies, "node-c", 1, null).reason())
                .contains("behind node-d");
        ReplicaReport wrong = new ReplicaReport(
                "d", "node-d", true, at(1, 9, 8), false, Branches.NONE, 0, false, -1, 0, false, List.of(), null);
        RebuildPlan plan = plan(gone("a"), gone("b"), copy("c", 5, 1), wrong);
        assertThat(Objects.requireNonNull(plan.source()).nodeId()).isEqualTo("c");
        assertThat(plan.statuses()).containsEntry("d", ReplicaStatus.WRONG);
        assertThat(plan(gone("a"), gone("b"), gone("c"), wrong).verdict()).isEqualTo(Verdict.HOPELESS);
    }
}
