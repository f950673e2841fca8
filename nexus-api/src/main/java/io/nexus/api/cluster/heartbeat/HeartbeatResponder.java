package io.nexus.api.cluster.heartbeat;

import io.nexus.api.cluster.LeaderListener;
import io.nexus.api.cluster.LocalState;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.cluster.clock.LeaseClock;
import io.nexus.api.peer.v1.Head;
import io.nexus.api.peer.v1.HeartbeatReply;
import io.nexus.api.peer.v1.HeartbeatRequest;
import io.nexus.api.peer.v1.LeadClaim;
import io.nexus.api.peer.v1.Progress;
import io.nexus.api.raft.RaftGroupView.Condition;
import io.nexus.api.raft.RaftGroupView.GroupState;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builds heartbeat replies: it confirms the sender's terms and reports this node's clocks and replicas. It reads only
 * memory and runs on the caller's thread.
 */
public final class HeartbeatResponder {
    private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    /** Part of the peer protocol: nodes of every release parse this text in a refusal, so it must not change. */
    private static final String OUTCAST = " is not in the roster of plan version ";

    private static final Pattern OUTCAST_BY = Pattern.compile(OUTCAST + "(\\d+)");

    private final LocalState self;
    private final TopologyTracker layout;
    private final QuorumLeadershipCheck proofs;
    private final LeaderListener owners;
    private final LeaseClock clock;

    public HeartbeatResponder(
            LocalState self,
            TopologyTracker layout,
            QuorumLeadershipCheck proofs,
            LeaderListener owners,
            LeaseClock clock) {
        this.self = self;
        this.layout = layout;
        this.proofs = proofs;
        this.owners = owners;
        this.clock = clock;
    }

    /** Returns the reason to refuse the heartbeat, or null if the sender is a member of this cluster. */
    public @Nullable String refusal(HeartbeatRequest request) {
        ClusterPlan plan = layout.current();
        if (!request.getClusterId().equals(plan.clusterId())) {
            return "this node belongs to cluster " + plan.clusterId() + ", not to " + request.getClusterId();
        }
        boolean known = plan.nodes().stream().anyMatch(entry -> entry.nodeId().equals(request.getFrom()));
        return known ? null : "node " + request.getFrom() + OUTCAST + plan.version() + ": was it replaced or removed?";
    }

    /**
     * Parses a refusal. If the sender was refused as a non-member, returns the version of the refusing node's topology;
     * otherwise 0.
     */
    public static long outcastBy(String refusal) {
        Matcher words = OUTCAST_BY.matcher(refusal);
        return words.find() ? Long.parseLong(words.group(1)) : 0;
    }

    public HeartbeatReply answer(HeartbeatRequest request) {
        HeartbeatReply.Builder reply = HeartbeatReply.newBuilder()
                .setNodeId(self.selfId())
                .setClusterId(layout.current().clusterId());
        for (LeadClaim claim : request.getClaimsList()) {
            owners.owner(claim.getSegment(), claim.getTerm(), request.getFrom());
            if (agrees(claim)) {
                reply.addConfirmed(claim.getSegment());
            }
        }
        if (!request.getProofOnly()) {
            reply.setWallMs(clock.wallMillis()).setLeaseClockMs(clock.publishedMillis());
            layout.current().groups().forEach(segment -> report(segment, request.getFrom(), reply));
        }
        return reply.build();
    }

    private boolean agrees(LeadClaim claim) {
        GroupState state = self.groups().group(claim.getSegment());
        return state.hosted() && state.condition() != Condition.STOPPED && state.term() == claim.getTerm();
    }

    private void report(int segment, String asker, HeartbeatReply.Builder reply) {
        GroupState state = self.groups().group(segment);
        // Read the confirmation first, so that the position includes every write acknowledged before the confirmation.
        QuorumLeadershipCheck.Proof proof = proofs.proof(segment);
        Position position = self.position(segment);
        if (state.hosted()) {
            reply.addHosted(segment);
        }
        if (position != null || state.leaderId() != null) {
            reply.addProgress(progress(state, position));
        }
        if (position != null && state.leaderReady() && proof != null && proof.term() == state.term()) {
            long ageNanos = Math.max(0, self.nanos().getAsLong() - proof.asOfNanos());
            reply.addHeads(Head.newBuilder()
                    .setSegment(segment)
                    .setTerm(proof.term())
                    .setIncarnation(position.incarnation())
                    .setSeq(position.seq())
                    .setProofAgeMs((ageNanos + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI)
                    .setSeated(state.members().contains(asker))
                    .addAllMembers(state.members()));
        }
    }

    private Progress progress(GroupState state, @Nullable Position position) {
        String leader = state.leaderId();
        Digest digest = position == null ? Digest.ZERO : position.digest();
        return Progress.newBuilder()
                .setSegment(state.segment())
                .setIncarnation(position == null ? 0 : position.incarnation())
                .setSeq(position == null ? 0 : position.seq())
                .setLive(position != null && self.isWhole(state))
                .setLeader(leader == null ? "" : leader)
                .setTerm(state.term())
                .setDigestHi(digest.hi())
                .setDigestLo(digest.lo())
                .build();
    }
}
