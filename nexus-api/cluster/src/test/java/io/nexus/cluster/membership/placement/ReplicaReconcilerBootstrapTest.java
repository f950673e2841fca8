package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.ReconcilerFixture;
import io.nexus.cluster.membership.TestPlans;
import io.nexus.cluster.membership.identity.BootstrapStage;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Reason;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node gets its first groups, and the cluster its first plan. */
final class ReplicaReconcilerBootstrapTest extends ReconcilerFixture {
    /* --------------- new in the cluster --------------- */

    @Test
    void establish_founding_createsEveryGroupWithItsMembers() {
        identity.accept(founding);
        identity.markCommitted();
        create();
        CompletableFuture<Void> established = keeper.createInitialGroups(disk);
        disk.runAll();
        assertThat(established).isCompleted();
        assertThat(done).hasSize(13).first().asString().startsWith("create 0 [").contains(SELF);
        assertThat(identity.stage()).isEqualTo(BootstrapStage.FOUNDED);
        assertThat(identity.groups()).hasSize(13);
    }

    @Test
    void establish_newerPlanIsKnown_stillFoundsWithTheFoundingMembers() {
        identity.accept(founding);
        identity.markCommitted();
        create();
        String lost = founding.nodes().get(1).nodeId();
        record(TestPlans.replaced(founding, lost, TestPlans.entry("m1:9002")), 5);
        layout.refresh();
        CompletableFuture<Void> established = keeper.createInitialGroups(disk);
        disk.runAll();
        assertThat(established).isCompleted();
        assertThat(done).hasSize(13).allMatch(each -> each.contains(lost));
        assertThat(identity.plan()).isEqualTo(layout.current());
    }

    @Test
    void establish_replacing_createsEmptyGroups() {
        identity.joinRunningCluster(founding);
        create();
        keeper.createInitialGroups(disk);
        disk.runAll();
        assertThat(done).hasSize(13).allMatch(each -> each.startsWith("empty "));
        assertThat(identity.stage()).isEqualTo(BootstrapStage.FOUNDED);
    }

    @Test
    void establish_aGroupFails_isNotFounded() {
        identity.accept(founding);
        identity.markCommitted();
        operation = CompletableFuture.failedFuture(new IllegalStateException("disk full"));
        create();
        CompletableFuture<Void> established = keeper.createInitialGroups(disk);
        disk.runAll();
        assertThat(established).isCompletedExceptionally();
        assertThat(identity.stage()).isEqualTo(BootstrapStage.FORMING);
    }

    /* --------------- the founding act --------------- */

    @Test
    void look_leaderOfMetaGroupWithoutPlanRow_recordsTheFounding() {
        founded();
        hostAll(-1);
        groups.leads(0, 1, SELF, founding.votersBySegment().get(0));
        keeper.reconcile();
        assertThat(commands).containsExactly(new Command.FoundCluster(founding));
        record(founding, 1);
        keeper.reconcile();
        assertThat(commands).hasSize(1);
        assertThat(keeper.problems()).isEmpty();
    }

    @Test
    void look_foundingRejected_isAProblem() {
        founded();
        hostAll(-1);
        outcome = Outcome.Rejected.because(Reason.INVALID_FIELD, "another cluster");
        groups.leads(0, 1, SELF, founding.votersBySegment().get(0));
        keeper.reconcile();
        assertThat(keeper.problems())
                .singleElement()
                .asString()
                .contains("record the initial topology", "another cluster");
    }
}
