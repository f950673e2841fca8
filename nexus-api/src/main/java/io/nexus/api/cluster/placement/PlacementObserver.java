package io.nexus.api.cluster.placement;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.cluster.ClusterView.State;
import io.nexus.api.cluster.LocalState;
import io.nexus.api.cluster.PeerReport;
import io.nexus.api.cluster.PeerReports;
import io.nexus.api.cluster.placement.PlacementSnapshot.NodeSight;
import io.nexus.api.raft.RaftGroupView.GroupState;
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
    private final PlacementBackoff shutOut;
    private final Map<String, Long> silentSince = new HashMap<>();

    PlacementObserver(LocalState self, ClusterView view, PeerReports reports, PlacementBackoff shutOut) {
        this.self = self;
        this.view = view;
        this.reports = reports;
        this.shutOut = shutOut;
    }

    /** Reads the changes before the topology. A topology that is newer than the changes can only delay a step. */
    PlacementSnapshot look() {
        ClusterChanges changes = view.changes();
        ClusterPlan plan = view.plan();
        long now = self.nanos().getAsLong();
        Map<String, NodeSight> nodes = new TreeMap<>();
        for (NodeEntry entry : plan.nodes()) {
            String node = entry.nodeId();
            nodes.put(node, node.equals(self.selfId()) ? own(plan) : other(node, now));
        }
        silentSince.keySet().retainAll(nodes.keySet());
        Map<Integer, Set<String>> members = new HashMap<>();
        for (int segment = 0; segment < plan.groupCount(); segment++) {
            Set<String> said = members(segment);
            if (said != null) {
                members.put(segment, said);
            }
        }
        return new PlacementSnapshot(plan, changes, nodes, members, shutOut.look(changes, members, now));
    }

    private NodeSight other(String node, long now) {
        State state = view.liveness(node).state();
        if (state == State.UP) {
            silentSince.remove(node);
        }
        long silent = state == State.UP ? 0 : now - silentSince.computeIfAbsent(node, id -> now);
        PeerReport report = reports.report(node);
        Map<Integer, Long> copies = new HashMap<>();
        if (report != null) {
            report.copies().forEach((segment, copy) -> {
                if (copy.intact()) {
                    copies.put(segment, copy.seq());
                }
            });
        }
        return new NodeSight(
                state, TimeUnit.NANOSECONDS.toMillis(silent), report == null ? Set.of() : report.hosted(), copies);
    }

    private NodeSight own(ClusterPlan plan) {
        Set<Integer> hosted = new HashSet<>();
        Map<Integer, Long> copies = new HashMap<>();
        for (int segment = 0; segment < plan.groupCount(); segment++) {
            GroupState group = self.groups().group(segment);
            Position position = self.store().segment(segment).position();
            if (group.hosted()) {
                hosted.add(segment);
            }
            if (position != null && self.isWhole(group)) {
                copies.put(segment, position.seq());
            }
        }
        return new NodeSight(State.UP, 0, hosted, copies);
    }

    /**
     * Returns the Raft configuration according to this node if it leads, else the reachable leader with the highest
     * term; null if there is none.
     */
    private @Nullable Set<String> members(int segment) {
        GroupState own = self.groups().group(segment);
        if (own.leaderReady()) {
            return Set.copyOf(own.members());
        }
        PeerReport.Led latest = null;
        for (PeerReport report : reports.reports()) {
            PeerReport.Led led = report.led().get(segment);
            boolean answers = view.liveness(report.nodeId()).state() == State.UP;
            if (led != null && answers && (latest == null || led.term() > latest.term())) {
                latest = led;
            }
        }
        return latest == null ? null : latest.members();
    }
}
