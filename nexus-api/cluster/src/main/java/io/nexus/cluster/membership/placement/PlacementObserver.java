package io.nexus.cluster.membership.placement;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.PeerReports;
import io.nexus.cluster.membership.placement.PlacementSnapshot.NodeView;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Builds a {@link PlacementSnapshot} from the topology, the local state and the peers' reports. Not thread-safe. */
final class PlacementObserver {
    private final LocalState self;
    private final ClusterView view;
    private final PeerReports reports;
    private final PlacementBackoff backoff;
    private final boolean hasFixedSegments;
    private final Map<String, Long> unreachableSinceNanos = new HashMap<>();

    PlacementObserver(
            LocalState self,
            ClusterView view,
            PeerReports reports,
            PlacementBackoff backoff,
            boolean hasFixedSegments) {
        this.hasFixedSegments = hasFixedSegments;
        this.self = self;
        this.view = view;
        this.reports = reports;
        this.backoff = backoff;
    }

    /** Reads the changes before the topology. A topology that is newer than the changes can only delay a step. */
    PlacementSnapshot snapshot(Map<Integer, Integer> poolCounts) {
        ClusterChanges changes = view.changes();
        ClusterPlan plan = view.plan();
        long now = self.nanos().getAsLong();
        Map<String, NodeView> nodes = new TreeMap<>();
        for (NodeEntry entry : plan.nodes()) {
            String node = entry.nodeId();
            nodes.put(node, node.equals(self.selfId()) ? observeSelf(plan) : observePeer(node, now));
        }
        unreachableSinceNanos.keySet().retainAll(nodes.keySet());
        Map<Integer, Set<String>> members = new HashMap<>();
        for (int segment = 0; segment < plan.groupCount(); segment++) {
            Set<String> configuration = members(segment);
            if (configuration != null) {
                members.put(segment, configuration);
            }
        }
        return new PlacementSnapshot(plan, changes, nodes, members, backoff.update(changes, members, now), poolCounts);
    }

    private NodeView observePeer(String node, long now) {
        State state = view.liveness(node).state();
        if (state == State.UP) {
            unreachableSinceNanos.remove(node);
        }
        long unreachableNanos = state == State.UP ? 0 : now - unreachableSinceNanos.computeIfAbsent(node, id -> now);
        PeerReport report = reports.report(node);
        Map<Integer, Long> replicaSeqs = new HashMap<>();
        if (report != null) {
            report.replicas().forEach((segment, replica) -> {
                if (replica.intact()) {
                    replicaSeqs.put(segment, replica.seq());
                }
            });
        }
        return new NodeView(
                state,
                TimeUnit.NANOSECONDS.toMillis(unreachableNanos),
                report == null ? Set.of() : report.hosted(),
                replicaSeqs,
                report == null || report.hasFixedSegments());
    }

    private NodeView observeSelf(ClusterPlan plan) {
        Set<Integer> hosted = new HashSet<>();
        Map<Integer, Long> replicaSeqs = new HashMap<>();
        for (int segment = 0; segment < plan.groupCount(); segment++) {
            GroupState group = self.groups().group(segment);
            Position position = self.store().segment(segment).position();
            if (group.hosted()) {
                hosted.add(segment);
            }
            if (position != null && self.isUsable(group)) {
                replicaSeqs.put(segment, position.seq());
            }
        }
        return new NodeView(State.UP, 0, hosted, replicaSeqs, hasFixedSegments);
    }

    /**
     * Returns the Raft configuration according to this node if it leads, else the reachable leader with the highest
     * term; null if there is none.
     */
    private @Nullable Set<String> members(int segment) {
        GroupState local = self.groups().group(segment);
        if (local.leaderReady()) {
            return Set.copyOf(local.members());
        }
        PeerReport.Leadership latest = null;
        for (PeerReport report : reports.reports()) {
            PeerReport.Leadership leadership = report.leaderships().get(segment);
            boolean isUp = view.liveness(report.nodeId()).state() == State.UP;
            if (leadership != null && isUp && (latest == null || leadership.term() > latest.term())) {
                latest = leadership;
            }
        }
        return latest == null ? null : latest.members();
    }
}
