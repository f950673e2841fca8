package io.nexus.cluster.membership;

import io.nexus.cluster.peer.v1.Head;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.Progress;
import io.nexus.crdt.Digest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state that a peer reported in its latest heartbeat reply.
 *
 * @param receivedNanos when the reply arrived, by {@link System#nanoTime}
 * @param hosted the segments whose Raft group runs on the peer
 * @param leaderships the segments for which the peer has confirmed its leadership
 * @param replicas the peer's replica of each segment
 * @param endedCredentials the ids of the credentials that the peer knows to be recently revoked or expired
 * @param dropsReports the peer has recently dropped a RADIUS report
 * @param loading the peer is still loading its segments after a start, or is stopping, so it should not lead
 * @param hasFixedSegments the peer's configuration sets {@code cluster.segments}
 * @param watchesSessions the peer has a watcher of session records
 * @param reaches the reach of the peer and of the nodes that answer its heartbeats; empty if its release reports none
 */
public record PeerReport(
        String nodeId,
        long receivedNanos,
        Set<Integer> hosted,
        Map<Integer, Leadership> leaderships,
        Map<Integer, Replica> replicas,
        Set<Long> endedCredentials,
        boolean dropsReports,
        boolean loading,
        boolean hasFixedSegments,
        boolean watchesSessions,
        List<NodeReach> reaches) {

    /** Returns the peer's own reach. A peer that reports none is assumed to reach every node. */
    public NodeReach ownReach() {
        return reaches.stream()
                .filter(reach -> reach.nodeId().equals(nodeId))
                .findFirst()
                .orElseGet(() -> new NodeReach(nodeId, Set.of(), Set.of()));
    }

    /**
     * The peer's leadership of one segment.
     *
     * @param includesLocalNode whether the local node is in the Raft configuration, according to that leader
     * @param members the node ids in that configuration
     */
    public record Leadership(long term, boolean includesLocalNode, Set<String> members) {}

    /**
     * The state of the peer's replica of one segment.
     *
     * @param intact false while the replica is suspected to be corrupt or is being replaced
     * @param leader the node id of the leader according to the peer; null if it knows none
     * @param digest the digest of the replica's rows at {@code seq}; null if not reported
     * @param logIndex the last log entry that a voting replica has applied; 0 if not reported
     */
    public record Replica(
            int incarnation,
            long seq,
            boolean intact,
            @Nullable String leader,
            long term,
            @Nullable Digest digest,
            long logIndex) {}

    public static PeerReport of(HeartbeatReply reply, long receivedNanos) {
        Map<Integer, Leadership> leaderships = new HashMap<>();
        for (Head head : reply.getHeadsList()) {
            leaderships.put(
                    head.getSegment(),
                    new Leadership(head.getTerm(), head.getSeated(), Set.copyOf(head.getMembersList())));
        }
        Map<Integer, Replica> replicas = new HashMap<>();
        for (Progress progress : reply.getProgressList()) {
            replicas.put(
                    progress.getSegment(),
                    new Replica(
                            progress.getIncarnation(),
                            progress.getSeq(),
                            progress.getLive(),
                            progress.getLeader().isEmpty() ? null : progress.getLeader(),
                            progress.getTerm(),
                            new Digest(progress.getDigestHi(), progress.getDigestLo()),
                            progress.getLogIndex()));
        }
        return new PeerReport(
                reply.getNodeId(),
                receivedNanos,
                Set.copyOf(reply.getHostedList()),
                Map.copyOf(leaderships),
                Map.copyOf(replicas),
                Set.copyOf(reply.getEndedCredentialsList()),
                reply.getDropsReports(),
                reply.getLoading(),
                reply.getFixedSegments(),
                reply.getWatchesSessions(),
                reply.getReachList().stream().map(NodeReach::of).toList());
    }
}
