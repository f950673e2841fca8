package io.nexus.cluster.raft.election;

import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.workaround.ForcedElectionLimiter;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the connections between the replicas of a Raft group before an election needs them. Followers never call each
 * other, so a first election would start by connecting and by loading the election code. On a busy machine that adds
 * half a second to the outage. Each follower therefore sends its peers an occasional pre-vote request, which changes no
 * state and is rejected while there is a leader.
 *
 * <p>Called by one thread at a time. Blocks for the Ratis request timeout for each peer that does not respond.
 */
public final class ElectionWarmup {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionWarmup.class);
    /** Shorter than the thirty minutes after which gRPC closes an idle connection. */
    private static final long WARMUP_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long RETRY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<Collection<HostedGroup>> hosted;
    private final Map<RaftPeerId, Long> nextAttemptNanos = new HashMap<>();

    public ElectionWarmup(Supplier<Collection<HostedGroup>> hosted) {
        this.hosted = hosted;
    }

    /**
     * Sends a pre-vote request to each peer that was not contacted recently, in any Raft group in which this node is a
     * follower.
     *
     * @return the number of peers that responded
     */
    public int round() {
        int responses = 0;
        for (HostedGroup group : hosted.get()) {
            String leader = group.leader();
            if (leader != null && !group.isLeader() && group.stopReason() == null) {
                responses += (int) group.peers().stream()
                        .filter(peer -> warmUp(group.division(), peer.getId()))
                        .count();
            }
        }
        return responses;
    }

    private boolean warmUp(RaftServer.Division division, RaftPeerId peer) {
        long now = System.nanoTime();
        if (peer.equals(division.getId()) || now - nextAttemptNanos.getOrDefault(peer, now) < 0) {
            return false;
        }
        try {
            var unused = ForcedElectionLimiter.unwrap(division.getRaftServer().getServerRpc())
                    .requestVote(preVote(division, peer));
            nextAttemptNanos.put(peer, now + WARMUP_INTERVAL_NANOS);
            return true;
        } catch (IOException | RuntimeException e) {
            nextAttemptNanos.put(peer, now + RETRY_INTERVAL_NANOS);
            LOG.atDebug().addKeyValue("peer", peer).setCause(e).log("Failed to send a warm-up pre-vote request");
            return false;
        }
    }

    private static RequestVoteRequestProto preVote(RaftServer.Division division, RaftPeerId peer) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        RaftRpcRequestProto request = RaftRpcRequestProto.newBuilder()
                .setRequestorId(division.getId().toByteString())
                .setReplyId(peer.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                        division.getMemberId().getGroupId()))
                .build();
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(request)
                .setCandidateTerm(division.getInfo().getCurrentTerm())
                .setCandidateLastEntry((last == null ? TermIndex.INITIAL_VALUE : last).toProto())
                .setPreVote(true)
                .build();
    }
}
