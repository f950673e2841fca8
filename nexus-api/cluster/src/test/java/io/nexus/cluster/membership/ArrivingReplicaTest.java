package io.nexus.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.membership.heartbeat.FreshnessTracker;
import io.nexus.cluster.membership.heartbeat.HeartbeatSettings;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.membership.placement.ReplicaReconciler;
import io.nexus.cluster.raft.RaftGroupControl;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.ReplicaMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A replica comes to a node while it looks at what it knew a moment before. The member that waits for it must stay: the
 * segment's owner may have taken it in already, and one that is made anew has forgotten its vote.
 */
final class ArrivingReplicaTest {
    private static final String SELF = "00000000-0000-0000-0000-000000000001";
    private static final int SEGMENT = 4;
    private static final long NOW = 1;

    private final FakeStore store = new FakeStore();
    private final FakeGroups groups = new FakeGroups();
    private final LocalState self = new LocalState(SELF, groups, store, segment -> true, () -> NOW);
    private final NodeIdentity identity = new NodeIdentity(StoredIdentity.blank(SELF), saved -> {}, () -> {});
    private final FailureDetector watch = new FailureDetector(HeartbeatSettings.DEFAULT, () -> NOW, id -> id);
    private final List<String> done = new ArrayList<>();
    private Runnable meanwhile = () -> {};

    /** Asked for the time when the plan is read and the replicas are not yet. */
    private final FreshnessTracker freshness = new FreshnessTracker(self::position, () -> {
        meanwhile.run();
        return NOW;
    });

    @Test
    void look_planNamesTheNewMemberMeanwhile_itStays() {
        ClusterPlan founding = TestPlans.plan(SELF, "n0:9002", 3);
        ClusterPlan before = founding.withVoters(
                SEGMENT,
                replicaSets ->
                        replicaSets.stream().filter(node -> !node.equals(SELF)).toList());
        ClusterChanges promised = ClusterChanges.NONE.begin(SEGMENT, "", SELF, ReplicaMove.Phase.PREPARE, NOW);
        ReplicaMove move = promised.moves().get(0);
        ClusterPlan after = before.withVoters(
                SEGMENT, replicaSets -> founding.votersBySegment().get(SEGMENT));
        identity.joinRunningCluster(founding);
        identity.storeGroups(IntStream.rangeClosed(0, 12).boxed().toList());
        identity.markGroupsCreated();
        IntStream.rangeClosed(0, 12)
                .forEach(segment -> groups.follows(
                        segment, 5, null, founding.votersBySegment().get(segment)));
        store.planRow(before, 2);
        freshness.observe(0, 1, 2, NOW);
        ownerHasNotTakenItIn(founding.nodes().get(1).nodeId());
        TopologyTracker layout = new TopologyTracker(identity, store.segment(0), Runnable::run);
        layout.onStep(step(before, promised));
        ReplicaReconciler keeper = new ReplicaReconciler(
                self,
                identity,
                layout,
                new ReplicaReconciler.HeartbeatState(watch, freshness),
                new Control(),
                (segment, id, command, deadline) -> new CompletableFuture<>());
        keeper.reconcile();
        meanwhile = () -> layout.onStep(step(after, promised.advanced(move.at(ReplicaMove.Phase.SWITCH))));
        keeper.reconcile();
        keeper.reconcile();
        assertThat(done).isEmpty();
    }

    /** As its last heartbeat said. */
    private void ownerHasNotTakenItIn(String owner) {
        watch.setPeers(List.of(owner));
        watch.recordReply(SamplePeerReports.of(
                owner, NOW, Set.of(SEGMENT), Map.of(SEGMENT, new PeerReport.Leadership(6, false, Set.of())), Map.of()));
    }

    private static Step step(ClusterPlan plan, ClusterChanges changes) {
        Position after = new Position(0, 1, 1, plan.version(), 1, 1, 0, new Digest(0, 0), 0);
        return new Step(
                after,
                List.of(
                        new RowChange(CatalogueKeys.plan(), PlanCodec.encode(plan)),
                        new RowChange(CatalogueKeys.changes(), ChangesCodec.encode(changes))));
    }

    /** Remembers what was asked for. */
    private final class Control implements RaftGroupControl {
        private CompletableFuture<Void> did(String what) {
            done.add(what);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> createGroup(int segment, List<NodeEntry> members) {
            return did("create " + segment);
        }

        @Override
        public CompletableFuture<Void> createEmpty(int segment) {
            return did("empty " + segment);
        }

        @Override
        public CompletableFuture<Void> replaceMember(int segment, String oldNodeId, NodeEntry replacement) {
            return did("replace " + segment);
        }

        @Override
        public CompletableFuture<Void> addMember(int segment, NodeEntry node) {
            return did("add " + segment);
        }

        @Override
        public CompletableFuture<Void> removeMember(int segment, String nodeId) {
            return did("drop " + segment);
        }

        @Override
        public CompletableFuture<Void> transferLeadership(int segment, String nodeId) {
            return did("transfer " + segment);
        }

        @Override
        public CompletableFuture<Void> removeGroup(int segment, int incarnation) {
            return did("remove " + segment);
        }
    }
}
