package io.nexus.cluster.membership.heartbeat;

import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.membership.HeartbeatTransport;
import io.nexus.cluster.membership.LeaderListener;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.clock.LeaseClock;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.v1.Head;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import io.nexus.cluster.peer.v1.Progress;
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
    private final TopologyTracker topology;
    private final HeartbeatTransport transport;
    private final HeartbeatSettings settings;
    private final EventThread thread;
    private final Consumers consumers;

    /** The components that consume heartbeat replies. */
    public record Consumers(
            QuorumLeadershipCheck leadershipCheck,
            FailureDetector failureDetector,
            FreshnessTracker freshness,
            LeaderListener leaderListener,
            LeaseClock clock) {}

    public HeartbeatSender(
            LocalState self,
            TopologyTracker topology,
            HeartbeatTransport transport,
            HeartbeatSettings settings,
            EventThread thread,
            Consumers consumers) {
        this.self = self;
        this.topology = topology;
        this.transport = transport;
        this.settings = settings;
        this.thread = thread;
        this.consumers = consumers;
    }

    public void start() {
        thread.every(settings.interval().toMillis(), this::sendRound);
    }

    private void sendRound() {
        ClusterPlan plan = topology.current();
        List<String> others = plan.nodes().stream()
                .map(NodeEntry::nodeId)
                .filter(nodeId -> !nodeId.equals(self.selfId()))
                .toList();
        consumers.failureDetector.setPeers(others);
        consumers.clock.setPeers(others);
        QuorumRound round = consumers.leadershipCheck.beginRound(segments(plan));
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .addAllClaims(round.toMessages())
                .addAllHosted(segments(plan).stream()
                        .filter(segment -> self.groups().group(segment).hosted())
                        .toList())
                .build();
        for (String node : others) {
            thread.when(transport.send(node, request), (reply, failure) -> onReply(round, node, reply, failure));
        }
    }

    private static List<Integer> segments(ClusterPlan plan) {
        return plan.groups().boxed().toList();
    }

    private void onReply(QuorumRound round, String node, @Nullable HeartbeatReply reply, @Nullable Throwable failure) {
        if (reply == null) {
            consumers.failureDetector.recordFailure(node, failure == null ? "no reply" : RpcFailureText.text(failure));
            return;
        }
        if (!reply.getNodeId().equals(node)) {
            consumers.failureDetector.recordFailure(node, "node " + reply.getNodeId() + " answers at its address");
            return;
        }
        long now = self.nanos().getAsLong();
        consumers.failureDetector.recordReply(PeerReport.of(reply, now));
        consumers.clock.recordPeerStep(reply.getSteppedToMs());
        consumers.clock.record(node, reply.getWallMs(), reply.getLeaseClockMs(), round.sentNanos(), now);
        consumers.leadershipCheck.recordAcks(round, node, reply.getConfirmedList());
        for (Head head : reply.getHeadsList()) {
            // The reply was created after the request was sent, so this bound holds without synchronized clocks.
            consumers.freshness.observe(
                    head.getSegment(),
                    head.getIncarnation(),
                    head.getSeq(),
                    round.sentNanos() - TimeUnit.MILLISECONDS.toNanos(head.getProofAgeMs()));
            consumers.leaderListener.onLeader(head.getSegment(), head.getTerm(), node);
        }
        for (Progress progress : reply.getProgressList()) {
            if (!progress.getLeader().isEmpty()) {
                consumers.leaderListener.onLeader(progress.getSegment(), progress.getTerm(), progress.getLeader());
            }
        }
    }
}
