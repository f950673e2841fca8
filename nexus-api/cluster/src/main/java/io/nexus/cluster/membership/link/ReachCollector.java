package io.nexus.cluster.membership.link;

import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.NodeReach;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.Reach;
import io.nexus.statemachine.model.NodeEntry;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Collects which ports the running nodes cannot call. A heartbeat reply carries the reach of its sender and of that sender's
 * responding peers, so a node also learns of a node that it cannot call itself, and of that node's other links.
 *
 * <p>The cluster thread calls {@link #collect}. Any thread may call {@link #firstHand}.
 */
public final class ReachCollector {
    private final Peers peers;
    private final FailureDetector heartbeats;
    private final RaftPortProber raftPorts;
    private volatile List<Reach> firstHand = List.of();

    public ReachCollector(Peers peers, FailureDetector heartbeats, RaftPortProber raftPorts) {
        this.peers = peers;
        this.heartbeats = heartbeats;
        this.raftPorts = raftPorts;
    }

    /** Returns what heartbeat replies carry. It omits what peers have passed on, so that no outdated entry circulates. */
    public List<Reach> firstHand() {
        return firstHand;
    }

    /** Returns the reach of every member that is known to run, including this node. */
    public Collection<NodeReach> collect() {
        List<String> others = peers.others().stream().map(NodeEntry::nodeId).toList();
        List<PeerReport> responding = heartbeats.reports().stream()
                .filter(report -> heartbeats.liveness(report.nodeId()).state() == ClusterView.State.UP)
                .toList();
        Map<String, NodeReach> reaches = new TreeMap<>();
        reaches.put(peers.selfId(), ownReach(others));
        responding.forEach(report -> reaches.put(report.nodeId(), report.ownReach()));
        firstHand = reaches.values().stream().map(NodeReach::toMessage).toList();
        responding.stream()
                .flatMap(report -> report.reaches().stream())
                .filter(reach -> others.contains(reach.nodeId()))
                .forEach(reach -> reaches.putIfAbsent(reach.nodeId(), reach));
        return reaches.values();
    }

    private NodeReach ownReach(List<String> others) {
        return new NodeReach(
                peers.selfId(),
                others.stream().filter(heartbeats::isFailing).collect(Collectors.toSet()),
                others.stream()
                        .filter(node -> raftPorts.isUnreachable(node) && !isStarting(node))
                        .collect(Collectors.toSet()));
    }

    /** A starting node answers heartbeats before it opens its Raft port, and a stopping one may after it has closed it. */
    private boolean isStarting(String nodeId) {
        PeerReport report = heartbeats.report(nodeId);
        return report != null && report.loading() && !heartbeats.isFailing(nodeId);
    }
}
