package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.ReconcilerFixture;
import io.nexus.cluster.membership.SamplePeerReports;
import io.nexus.cluster.membership.TestPlans;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Replicas of a founded cluster: taken, handed over and given up. */
final class ReplicaReconcilerTest extends ReconcilerFixture {
    @Test
    void look_newReplica_createsAnEmptyMemberOnce() {
        founded();
        hostAll(3);
        identity.storeGroups(
                identity.groups().stream().filter(segment -> segment != 3).toList());
        keeper.reconcile();
        assertThat(done).containsExactly("empty 3");
        groups.follows(3, 0, null, List.of());
        keeper.reconcile();
        assertThat(done).hasSize(1);
        assertThat(identity.groups()).contains(3);
    }

    @Test
    void look_groupThatWasHereIsGone_isNeverMadeAnew() {
        founded();
        hostAll(3);
        keeper.reconcile();
        keeper.reconcile();
        assertThat(done).isEmpty();
        assertThat(keeper.problems()).singleElement().asString().contains("[3]", "empty the whole data directory");
    }

    @Test
    void look_oneOperationAtATime() {
        founded();
        hostAll(3);
        identity.storeGroups(List.of());
        operation = new CompletableFuture<>();
        keeper.reconcile();
        keeper.reconcile();
        assertThat(done).containsExactly("empty 3");
        operation.complete(null);
        keeper.reconcile();
        assertThat(done).hasSize(2);
    }

    @Test
    void look_replacedMember_isSwappedWhenTheNewNodeWaits() {
        founded();
        hostAll(-1);
        NodeEntry lost = founding.nodes().get(1);
        NodeEntry fresh = TestPlans.entry(lost.peerAddr());
        record(TestPlans.replaced(founding, lost.nodeId(), fresh), 2);
        groups.leads(4, 6, SELF, founding.votersBySegment().get(4));
        watch.setPeers(List.of(fresh.nodeId(), founding.nodes().get(0).nodeId()));
        keeper.reconcile();
        assertThat(done).as("it was not heard of").isEmpty();
        report(fresh.nodeId(), Set.of(1, 2), Map.of());
        keeper.reconcile();
        assertThat(done).as("its group does not run").isEmpty();
        report(fresh.nodeId(), Set.of(1, 2, 4), Map.of());
        keeper.reconcile();
        assertThat(done).as("the third member was not heard of").isEmpty();
        reportCopy(founding.nodes().get(0).nodeId(), 4, false);
        keeper.reconcile();
        assertThat(done).as("the third member has no rows yet").isEmpty();
        reportCopy(founding.nodes().get(0).nodeId(), 4, true);
        keeper.reconcile();
        assertThat(done).containsExactly("replace 4 " + lost.nodeId() + " by " + fresh.nodeId());
    }

    @Test
    void look_newMemberInButOldOneToo_letsTheOldOneGo() {
        founded();
        hostAll(-1);
        NodeEntry lost = founding.nodes().get(1);
        NodeEntry fresh = TestPlans.entry(lost.peerAddr());
        record(TestPlans.replaced(founding, lost.nodeId(), fresh), 2);
        List<String> members = new ArrayList<>(founding.votersBySegment().get(4));
        members.add(fresh.nodeId());
        groups.leads(4, 6, SELF, members);
        watch.setPeers(List.of(fresh.nodeId(), founding.nodes().get(0).nodeId()));
        report(fresh.nodeId(), Set.of(4), Map.of());
        reportCopy(founding.nodes().get(0).nodeId(), 4, true);
        keeper.reconcile();
        assertThat(done).as("the new member pulls its rows").isEmpty();
        reportCopy(fresh.nodeId(), 4, true);
        keeper.reconcile();
        assertThat(done).containsExactly("drop 4 " + lost.nodeId());
    }

    /** The plan has a new node in the place of each; neither old one ever tells of its rows again. */
    @Test
    void look_twoOfFiveLostTheirDisks_areReplacedOneAfterTheOther() {
        founded();
        hostAll(-1);
        List<NodeEntry> nodes = new ArrayList<>(founding.nodes());
        List.of("m3:9002", "m4:9002").forEach(address -> nodes.add(TestPlans.entry(address)));
        List<String> staying = founding.nodes().stream().map(NodeEntry::nodeId).toList();
        List<String> fresh = Stream.of(nodes.get(3), nodes.get(4))
                .map(NodeEntry::nodeId)
                .sorted()
                .toList();
        List<List<String>> replicaSets = new ArrayList<>(founding.votersBySegment());
        replicaSets.set(4, nodes.stream().map(NodeEntry::nodeId).toList());
        record(TestPlans.next(founding, nodes, replicaSets), 2);
        groups.leads(
                4,
                6,
                SELF,
                Stream.concat(staying.stream(), Stream.of("lost-1", "lost-2")).toList());
        watch.setPeers(replicaSets.get(4));
        fresh.forEach(node -> report(node, Set.of(4), Map.of()));
        reportCopy(staying.get(0), 4, true);
        reportCopy(staying.get(1), 4, false);
        keeper.reconcile();
        assertThat(done).as("one that answers has no rows yet").isEmpty();
        reportCopy(staying.get(1), 4, true);
        keeper.reconcile();
        assertThat(done).containsExactly("replace 4 lost-1 by " + fresh.get(0));
    }

    @Test
    void look_oneReplicaMovesAndAnotherMemberIsLost_replacesTheLostOneFirst() {
        founded();
        hostAll(-1);
        String moves = founding.nodes().get(0).nodeId();
        NodeEntry fresh = TestPlans.entry("m3:9002");
        List<NodeEntry> nodes = new ArrayList<>(founding.nodes());
        nodes.add(fresh);
        List<List<String>> replicaSets = new ArrayList<>(founding.votersBySegment());
        replicaSets.set(4, List.of(SELF, founding.nodes().get(1).nodeId(), fresh.nodeId()));
        record(TestPlans.next(founding, nodes, replicaSets), 2);
        groups.leads(4, 6, SELF, List.of(SELF, moves, "z-lost"));
        watch.setPeers(List.of(moves, fresh.nodeId()));
        reportCopy(moves, 4, true);
        report(fresh.nodeId(), Set.of(4), Map.of());
        keeper.reconcile();
        assertThat(done).containsExactly("replace 4 z-lost by " + fresh.nodeId());
    }

    @Test
    void look_leaderItselfGoes_handsOverFirst() {
        founded();
        hostAll(-1);
        String other = founding.nodes().get(1).nodeId();
        assignVoters(4, List.of(founding.nodes().get(0).nodeId(), other));
        groups.leads(4, 6, SELF, founding.votersBySegment().get(4));
        watch.setPeers(List.of(other));
        keeper.reconcile();
        assertThat(done).as("nobody is known to have the rows").isEmpty();
        reportCopy(other, 4, true);
        keeper.reconcile();
        assertThat(done).containsExactly("transfer 4 " + other);
    }

    @Test
    void look_groupGrowsAndShrinks_oneMemberAtATime() {
        founded();
        hostAll(-1);
        NodeEntry other = founding.nodes().get(1);
        assignVoters(4, List.of(SELF, other.nodeId()));
        groups.leads(4, 6, SELF, List.of(SELF));
        watch.setPeers(List.of(other.nodeId()));
        report(other.nodeId(), Set.of(4), Map.of());
        keeper.reconcile();
        assertThat(done).containsExactly("add 4 " + other.nodeId());
        done.clear();
        assignVoters(4, List.of(SELF));
        groups.leads(4, 6, SELF, List.of(SELF, other.nodeId()));
        keeper.reconcile();
        assertThat(done).containsExactly("drop 4 " + other.nodeId());
    }

    @Test
    void look_othersDoNotKnowThisNode_isAProblem() {
        founded();
        hostAll(-1);
        watch.setPeers(List.of(founding.nodes().get(1).nodeId()));
        watch.recordFailure(founding.nodes().get(1).nodeId(), "node x is not in the roster of plan version 9");
        keeper.reconcile();
        assertThat(keeper.problems()).singleElement().asString().contains("no longer a cluster member", "9");
    }

    @Test
    void look_othersHaveAnOlderPlan_andDoNotKnowThisNodeYet_isNone() {
        founded();
        hostAll(-1);
        record(TestPlans.next(founding, founding.nodes(), founding.votersBySegment()), 2);
        watch.setPeers(List.of(founding.nodes().get(1).nodeId()));
        watch.recordFailure(
                founding.nodes().get(1).nodeId(), "node x is not in the roster of plan version 1: was it removed?");
        keeper.reconcile();
        assertThat(keeper.problems()).isEmpty();
    }

    @Test
    void look_memberUnchangedOrNotLed_isLeftAlone() {
        founded();
        hostAll(-1);
        record(founding, 2);
        groups.leads(4, 6, SELF, founding.votersBySegment().get(4));
        keeper.reconcile();
        assertThat(done).isEmpty();
        assertThat(keeper.problems()).isEmpty();
    }

    @Test
    void look_surplusGroup_isRemovedOnlyOnTheLeadersWord() {
        founded();
        hostAll(-1);
        String other = founding.nodes().get(1).nodeId();
        List<List<String>> replicaSets = new ArrayList<>(founding.votersBySegment());
        replicaSets.set(
                4,
                replicaSets.get(4).stream()
                        .filter(member -> !member.equals(SELF))
                        .toList());
        record(TestPlans.next(founding, founding.nodes(), replicaSets), 2);
        watch.setPeers(List.of(other));
        report(other, Set.of(4), Map.of(4, new PeerReport.Leadership(6, false, Set.of())));
        keeper.reconcile();
        keeper.reconcile();
        assertThat(done).as("the plan may be old").isEmpty();
        freshness.observe(0, 1, 2, now);
        report(other, Set.of(4), Map.of(4, new PeerReport.Leadership(6, true, Set.of())));
        keeper.reconcile();
        keeper.reconcile();
        assertThat(done).as("the leader still counts on this member").isEmpty();
        report(other, Set.of(4), Map.of(4, new PeerReport.Leadership(0, false, Set.of())));
        keeper.reconcile();
        assertThat(done).as("a leader of the past").isEmpty();
        report(other, Set.of(4), Map.of(4, new PeerReport.Leadership(6, false, Set.of())));
        keeper.reconcile();
        assertThat(done).containsExactly("remove 4");
        groups.gone(4);
        keeper.reconcile();
        assertThat(identity.groups()).doesNotContain(4);
        assertThat(keeper.problems()).isEmpty();
    }

    @Test
    void look_changeOfMembersFails_isAWarning_andOtherGroupsHaveTheirTurn() {
        founded();
        hostAll(-1);
        NodeEntry lost = founding.nodes().get(1);
        NodeEntry fresh = TestPlans.entry(lost.peerAddr());
        record(TestPlans.replaced(founding, lost.nodeId(), fresh), 2);
        groups.leads(4, 6, SELF, founding.votersBySegment().get(4));
        groups.leads(7, 6, SELF, founding.votersBySegment().get(7));
        watch.setPeers(List.of(fresh.nodeId(), founding.nodes().get(0).nodeId()));
        report(fresh.nodeId(), Set.of(4, 7), Map.of());
        PeerReport.Replica copy = new PeerReport.Replica(1, 7, true, null, 1, null, 0);
        watch.recordReply(SamplePeerReports.of(
                founding.nodes().get(0).nodeId(), now, Set.of(4, 7), Map.of(), Map.of(4, copy, 7, copy)));
        operation = CompletableFuture.failedFuture(new IllegalStateException("no connection"));
        keeper.reconcile();
        assertThat(keeper.warnings()).singleElement().asString().contains("segment 4", "no connection");
        assertThat(keeper.problems()).isEmpty();
        for (int turn = 0; turn < 2; turn++) {
            now += TimeUnit.SECONDS.toNanos(2);
            keeper.reconcile();
        }
        assertThat(done).hasSize(3);
        assertThat(done.get(0)).startsWith("replace 4").isEqualTo(done.get(2));
        assertThat(done.get(1)).startsWith("replace 7");
        groups.gone(4);
        groups.gone(7);
        now += TimeUnit.SECONDS.toNanos(2);
        keeper.reconcile();
        assertThat(keeper.warnings()).isEmpty();
    }

    @Test
    void removal_isNoticedWhileAnOperationHangs() {
        founded();
        hostAll(3);
        identity.storeGroups(List.of());
        operation = new CompletableFuture<>();
        keeper.reconcile();
        assertThat(keeper.removal()).isNull();
        watch.setPeers(List.of(founding.nodes().get(1).nodeId()));
        watch.recordFailure(founding.nodes().get(1).nodeId(), "node x is not in the roster of plan version 9");
        assertThat(keeper.removal()).contains("no longer a cluster member");
    }

    @Test
    void look_thisNodeWasReplaced_touchesNothing() {
        founded();
        record(TestPlans.replaced(founding, SELF, TestPlans.entry("n0:9002")), 2);
        keeper.reconcile();
        assertThat(done).isEmpty();
        assertThat(keeper.problems()).singleElement().asString().contains("no longer a cluster member");
    }

    @Test
    void look_operationFails_isAProblemUntilItSucceeds() {
        founded();
        hostAll(3);
        identity.storeGroups(List.of());
        operation = CompletableFuture.failedFuture(new IllegalStateException("no space"));
        keeper.reconcile();
        assertThat(keeper.problems()).singleElement().asString().contains("segment 3", "no space");
        operation = CompletableFuture.completedFuture(null);
        keeper.reconcile();
        assertThat(done).as("it rests first").hasSize(1);
        now += TimeUnit.SECONDS.toNanos(2);
        keeper.reconcile();
        assertThat(done).hasSize(2);
        assertThat(keeper.problems()).isEmpty();
    }
}
