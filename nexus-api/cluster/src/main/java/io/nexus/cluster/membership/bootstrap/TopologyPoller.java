package io.nexus.cluster.membership.bootstrap;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.ReplicaAssignments;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.address.AnnouncedAddresses;
import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Polls peers for the topology while this node's replica of the meta group has no leader. The replica may have been
 * reassigned while the node was down. It then receives no log entries, and the current leader may be missing from the
 * node's outdated topology, so the two would never communicate. Any peer returns its topology to a node that is listed
 * in it.
 *
 * <p>Runs on the disk thread and never blocks.
 */
public final class TopologyPoller {
    private static final long POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final LocalState self;
    private final TopologyTracker topology;
    private final FailureDetector failureDetector;
    private final BootstrapTransport transport;
    private final AnnouncedAddresses announced;
    private long waitingSinceNanos;
    private int requestCount;

    public TopologyPoller(
            LocalState self,
            TopologyTracker topology,
            FailureDetector failureDetector,
            BootstrapTransport transport,
            AnnouncedAddresses announced) {
        this.announced = announced;
        this.self = self;
        this.topology = topology;
        this.failureDetector = failureDetector;
        this.transport = transport;
        this.waitingSinceNanos = self.nanos().getAsLong();
    }

    public void poll() {
        GroupState meta = self.groups().group(META_SEGMENT);
        boolean leaderless = meta.hosted() && (meta.leaderId() == null || meta.condition() == Condition.STOPPED);
        long now = self.nanos().getAsLong();
        if (leaderless && now - waitingSinceNanos < POLL_INTERVAL_NANOS) {
            return;
        }
        waitingSinceNanos = now;
        if (leaderless) {
            requestTopology(topology.current());
        }
    }

    /** Asks one reachable peer, a different one each time. A topology that is not newer is ignored. */
    private void requestTopology(ClusterPlan plan) {
        List<NodeEntry> others = plan.nodes().stream()
                .filter(node -> !node.nodeId().equals(self.selfId()))
                .filter(node -> failureDetector.liveness(node.nodeId()).state() == State.UP)
                .map(announced::resolve)
                .toList();
        NodeEntry selfEntry = new ReplicaAssignments(plan, self.selfId()).entry(self.selfId());
        if (others.isEmpty() || selfEntry == null) {
            return;
        }
        ReplaceRequest request = ReplaceRequest.newBuilder()
                .setNode(TopologyMapper.toWire(selfEntry))
                .build();
        String address = others.get(requestCount++ % others.size()).peerAddr();
        CompletableFuture<Void> unused = transport.replace(address, request).thenAccept(reply -> {
            if (reply.getAccepted()) {
                topology.adoptFromPeer(TopologyMapper.fromWire(reply.getPlan()));
            }
        });
    }
}
