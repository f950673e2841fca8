package io.nexus.api.cluster.bootstrap;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.cluster.ClusterView.State;
import io.nexus.api.cluster.LocalState;
import io.nexus.api.cluster.ReplicaAssignments;
import io.nexus.api.cluster.TopologyMapper;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.cluster.address.AnnouncedAddresses;
import io.nexus.api.cluster.heartbeat.FailureDetector;
import io.nexus.api.peer.v1.ReplaceRequest;
import io.nexus.api.raft.RaftGroupView.Condition;
import io.nexus.api.raft.RaftGroupView.GroupState;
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
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final LocalState self;
    private final TopologyTracker layout;
    private final FailureDetector watch;
    private final BootstrapTransport wire;
    private final AnnouncedAddresses announced;
    private long leaderlessSince;
    private int asked;

    public TopologyPoller(
            LocalState self,
            TopologyTracker layout,
            FailureDetector watch,
            BootstrapTransport wire,
            AnnouncedAddresses announced) {
        this.announced = announced;
        this.self = self;
        this.layout = layout;
        this.watch = watch;
        this.wire = wire;
        this.leaderlessSince = self.nanos().getAsLong();
    }

    public void look() {
        GroupState meta = self.groups().group(META_SEGMENT);
        boolean leaderless = meta.hosted() && (meta.leaderId() == null || meta.condition() == Condition.STOPPED);
        long now = self.nanos().getAsLong();
        if (leaderless && now - leaderlessSince < PATIENCE_NANOS) {
            return;
        }
        leaderlessSince = now;
        if (leaderless) {
            ask(layout.current());
        }
    }

    /** Asks one reachable peer, a different one each time. A topology that is not newer is ignored. */
    private void ask(ClusterPlan plan) {
        List<NodeEntry> others = plan.nodes().stream()
                .filter(node -> !node.nodeId().equals(self.selfId()))
                .filter(node -> watch.liveness(node.nodeId()).state() == State.UP)
                .map(announced::resolve)
                .toList();
        NodeEntry own = new ReplicaAssignments(plan, self.selfId()).entry(self.selfId());
        if (others.isEmpty() || own == null) {
            return;
        }
        ReplaceRequest request =
                ReplaceRequest.newBuilder().setNode(TopologyMapper.toWire(own)).build();
        String address = others.get(asked++ % others.size()).peerAddr();
        CompletableFuture<Void> unused = wire.replace(address, request).thenAccept(reply -> {
            if (reply.getAccepted()) {
                layout.hear(TopologyMapper.fromWire(reply.getPlan()));
            }
        });
    }
}
