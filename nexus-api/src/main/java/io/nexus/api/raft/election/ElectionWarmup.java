package io.nexus.api.raft.election;

import io.nexus.api.raft.HostedGroup;
import io.nexus.api.raft.workaround.ForcedElectionLimiter;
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
 * Lets the members of a group speak to each other before one of them needs votes. A follower never calls the others, so
 * its first election would begin with opening connections and loading what an election takes: half a second on a busy
 * machine in which the segment gives nothing. Here it asks each of them now and then whether it would vote (Raft's
 * pre-vote, which changes nothing), and is refused as long as there is an owner.
 *
 * <p>Called by one thread at a time. Blocks for Ratis' request timeout for each member that does not answer.
 */
public final class ElectionWarmup {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionWarmup.class);
    /** gRPC closes a connection after thirty minutes without a call. */
    private static final long AGAIN_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long AFTER_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<Collection<HostedGroup>> hosted;
    private final Map<RaftPeerId, Long> notBefore = new HashMap<>();

    public ElectionWarmup(Supplier<Collection<HostedGroup>> hosted) {
        this.hosted = hosted;
    }

    /**
     * Asks whoever was not asked lately, in whichever group they share with this node.
     *
     * @return how many answered
     */
    public int round() {
        int answered = 0;
        for (HostedGroup group : hosted.get()) {
            String leader = group.leader();
            if (leader != null && !group.leads() && group.stoppedBecause() == null) {
                answered += (int) group.peers().stream()
                        .filter(peer -> meet(group.division(), peer.getId()))
                        .count();
            }
        }
        return answered;
    }

    private boolean meet(RaftServer.Division division, RaftPeerId peer) {
        long now = System.nanoTime();
        if (peer.equals(division.getId()) || now - notBefore.getOrDefault(peer, now) < 0) {
            return false;
        }
        try {
            var unused = ForcedElectionLimiter.wire(division.getRaftServer().getServerRpc())
                    .requestVote(preVote(division, peer));
            notBefore.put(peer, now + AGAIN_NANOS);
            return true;
        } catch (IOException | RuntimeException e) {
            notBefore.put(peer, now + AFTER_FAILURE_NANOS);
            LOG.atDebug().addKeyValue("peer", peer).setCause(e).log("could not ask a member whether it would vote");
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
