package io.nexus.api.cluster.heartbeat;

import io.nexus.api.cluster.HeartbeatTransport;
import io.nexus.api.cluster.LeaderListener;
import io.nexus.api.cluster.LocalState;
import io.nexus.api.cluster.PeerReport;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.cluster.clock.LeaseClock;
import io.nexus.api.common.concurrent.EventThread;
import io.nexus.api.peer.RpcFailureText;
import io.nexus.api.peer.v1.Head;
import io.nexus.api.peer.v1.HeartbeatReply;
import io.nexus.api.peer.v1.HeartbeatRequest;
import io.nexus.api.peer.v1.Progress;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a heartbeat to every peer at a fixed interval. The replies feed failure detection, the clocks, leader hints and
 * staleness bounds. Each round also confirms this node's leadership of the Raft groups that it leads. These heartbeats
 * are separate from Raft's AppendEntries. Confined to the cluster thread.
 */
public final class HeartbeatSender {
    private final LocalState self;
    private final TopologyTracker layout;
    private final HeartbeatTransport wire;
    private final HeartbeatSettings settings;
    private final EventThread thread;
    private final Sinks sinks;

    /** The components that consume heartbeat replies. */
    public record Sinks(
            QuorumLeadershipCheck proofs,
            FailureDetector watch,
            FreshnessTracker freshness,
            LeaderListener owners,
            LeaseClock clock) {}

    public HeartbeatSender(
            LocalState self,
            TopologyTracker layout,
            HeartbeatTransport wire,
            HeartbeatSettings settings,
            EventThread thread,
            Sinks sinks) {
        this.self = self;
        this.layout = layout;
        this.wire = wire;
        this.settings = settings;
        this.thread = thread;
        this.sinks = sinks;
    }

    public void start() {
        thread.every(settings.interval().toMillis(), this::beat);
    }

    private void beat() {
        ClusterPlan plan = layout.current();
        List<String> others = plan.nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(nodeId -> !nodeId.equals(self.selfId()))
                .toList();
        sinks.watch.watch(others);
        sinks.clock.watch(others);
        QuorumRound round = sinks.proofs.begin(segments(plan));
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .addAllClaims(round.wire())
                .addAllHosted(segments(plan).stream()
                        .filter(segment -> self.groups().group(segment).hosted())
                        .toList())
                .build();
        for (String node : others) {
            thread.when(wire.send(node, request), (reply, failure) -> answered(round, node, reply, failure));
        }
    }

    private static List<Integer> segments(ClusterPlan plan) {
        return plan.groups().boxed().toList();
    }

    private void answered(QuorumRound round, String node, @Nullable HeartbeatReply reply, @Nullable Throwable failure) {
        if (reply == null) {
            sinks.watch.missed(node, failure == null ? "no reply" : RpcFailureText.text(failure));
            return;
        }
        if (!reply.getNodeId().equals(node)) {
            sinks.watch.missed(node, "node " + reply.getNodeId() + " answers at its address");
            return;
        }
        long now = self.nanos().getAsLong();
        sinks.watch.answered(PeerReport.of(reply, now));
        sinks.clock.heard(node, reply.getWallMs(), reply.getLeaseClockMs(), round.sentNanos(), now);
        sinks.proofs.agreed(round, node, reply.getConfirmedList());
        for (Head head : reply.getHeadsList()) {
            // The reply was created after the request was sent, so this bound holds without synchronized clocks.
            sinks.freshness.observe(
                    head.getSegment(),
                    head.getIncarnation(),
                    head.getSeq(),
                    round.sentNanos() - TimeUnit.MILLISECONDS.toNanos(head.getProofAgeMs()));
            sinks.owners.owner(head.getSegment(), head.getTerm(), node);
        }
        for (Progress progress : reply.getProgressList()) {
            if (!progress.getLeader().isEmpty()) {
                sinks.owners.owner(progress.getSegment(), progress.getTerm(), progress.getLeader());
            }
        }
    }
}
