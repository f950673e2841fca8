package io.nexus.cluster.membership;

import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.membership.heartbeat.FreshnessTracker;
import io.nexus.cluster.membership.heartbeat.HeartbeatSettings;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.membership.placement.ReplicaReconciler;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.RaftGroupControl;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A {@link ReplicaReconciler} of one of three nodes, what it knows of the others, and what it had done. */
public abstract class ReconcilerFixture {
    public static final String SELF = "00000000-0000-0000-0000-000000000001";

    public final FakeStore store = new FakeStore();
    public final FakeGroups groups = new FakeGroups();
    public final TurnExecutor disk = new TurnExecutor();
    public final List<String> done = new ArrayList<>();
    public final List<Command> commands = new ArrayList<>();
    public long now = 1;
    public Outcome outcome = Outcome.Accepted.CHANGED;
    public CompletableFuture<Void> operation = CompletableFuture.completedFuture(null);

    public final LocalState self = new LocalState(SELF, groups, store, segment -> true, () -> now);
    public final NodeIdentity identity = new NodeIdentity(StoredIdentity.blank(SELF), saved -> {}, () -> {});
    public final FailureDetector watch = new FailureDetector(HeartbeatSettings.DEFAULT, () -> now, id -> id);
    public final FreshnessTracker freshness = new FreshnessTracker(self::position, () -> now);
    public final ClusterPlan founding = TestPlans.plan(SELF, "n0:9002", 3);
    public TopologyTracker layout;
    public ReplicaReconciler keeper;

    /** The plan gives one segment other replicas. */
    public void assignVoters(int segment, List<String> replicaSets) {
        ClusterPlan plan = layout.current().withVoters(segment, before -> replicaSets);
        record(plan, plan.version());
    }

    public void founded() {
        identity.joinRunningCluster(founding);
        identity.storeGroups(IntStream.rangeClosed(0, 12).boxed().toList());
        identity.markGroupsCreated();
        create();
    }

    public void create() {
        layout = new TopologyTracker(identity, store.segment(0), Runnable::run);
        keeper = new ReplicaReconciler(
                self,
                identity,
                layout,
                new ReplicaReconciler.HeartbeatState(watch, freshness),
                new Control(),
                (segment, id, command, deadline) -> {
                    commands.add(command);
                    return CompletableFuture.completedFuture(new CommandResult(outcome, new Token(0, 1, 1)));
                });
    }

    /** All groups run here but one. */
    public void hostAll(int except) {
        for (int segment = 0; segment <= 12; segment++) {
            if (segment != except) {
                groups.follows(segment, 5, null, founding.votersBySegment().get(segment));
            }
        }
    }

    public void record(ClusterPlan plan, long seq) {
        store.planRow(plan, seq);
    }

    public void report(String node, Set<Integer> hosted, Map<Integer, PeerReport.Leadership> led) {
        now += TimeUnit.MILLISECONDS.toNanos(1);
        watch.recordReply(SamplePeerReports.of(node, now, hosted, led, Map.of()));
    }

    /** The node's copy of a segment that it is a member of. */
    public void reportCopy(String node, int segment, boolean intact) {
        now += TimeUnit.MILLISECONDS.toNanos(1);
        PeerReport.Replica copy = new PeerReport.Replica(1, 7, intact, null, 1, null, 0);
        watch.recordReply(SamplePeerReports.of(node, now, Set.of(segment), Map.of(), Map.of(segment, copy)));
    }

    private final class Control implements RaftGroupControl {
        @Override
        public CompletableFuture<Void> createGroup(int segment, List<NodeEntry> members) {
            done.add("create " + segment + " "
                    + members.stream().map(NodeEntry::nodeId).toList());
            return operation;
        }

        @Override
        public CompletableFuture<Void> createEmpty(int segment) {
            done.add("empty " + segment);
            return operation;
        }

        @Override
        public CompletableFuture<Void> replaceMember(int segment, String oldNodeId, NodeEntry replacement) {
            done.add("replace " + segment + " " + oldNodeId + " by " + replacement.nodeId());
            return operation;
        }

        @Override
        public CompletableFuture<Void> addMember(int segment, NodeEntry node) {
            done.add("add " + segment + " " + node.nodeId());
            return operation;
        }

        @Override
        public CompletableFuture<Void> removeMember(int segment, String nodeId) {
            done.add("drop " + segment + " " + nodeId);
            return operation;
        }

        @Override
        public CompletableFuture<Void> transferLeadership(int segment, String nodeId) {
            done.add("transfer " + segment + " " + nodeId);
            return operation;
        }

        @Override
        public CompletableFuture<Void> removeGroup(int segment, int incarnation) {
            done.add("remove " + segment + (incarnation == 1 ? "" : " of incarnation " + incarnation));
            return operation;
        }
    }
}
