package io.nexus.cluster.membership.heartbeat;

import io.nexus.cluster.membership.LeaderListener;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.clock.LeaseClock;
import io.nexus.cluster.peer.v1.Head;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import io.nexus.cluster.peer.v1.LeadClaim;
import io.nexus.cluster.peer.v1.Progress;
import io.nexus.cluster.peer.v1.Reach;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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
    private static final String NOT_A_MEMBER = " is not in the roster of plan version ";

    /** Part of the peer protocol as well: the refusal of a node whose disk is stalled. */
    static final String DISK_STALLED = "its disk is stalled";

    private static final Pattern NOT_A_MEMBER_PATTERN = Pattern.compile(NOT_A_MEMBER + "(\\d+)");

    private final LocalState self;
    private final TopologyTracker topology;
    private final QuorumLeadershipCheck leadershipCheck;
    private final LeaderListener leaderListener;
    private final LeaseClock clock;
    private volatile Supplier<List<Long>> endedCredentials = List::of;
    private volatile boolean hasFixedSegments;
    private volatile BooleanSupplier watchesSessions = () -> false;
    private volatile BooleanSupplier dropsReports = () -> false;
    private volatile BooleanSupplier loading = () -> false;
    private volatile Supplier<List<Reach>> reach = List::of;

    public HeartbeatResponder(
            LocalState self,
            TopologyTracker topology,
            QuorumLeadershipCheck leadershipCheck,
            LeaderListener leaderListener,
            LeaseClock clock) {
        this.self = self;
        this.topology = topology;
        this.leadershipCheck = leadershipCheck;
        this.leaderListener = leaderListener;
        this.clock = clock;
    }

    /**
     * Returns the reason to refuse the heartbeat, or null. A node with a stalled disk refuses its members too, so that
     * they report it as failed and give it no leadership or replica. It still confirms their terms on request.
     */
    public @Nullable String refusal(HeartbeatRequest request) {
        ClusterPlan plan = topology.current();
        if (!request.getClusterId().equals(plan.clusterId())) {
            return "this node belongs to cluster " + plan.clusterId() + ", not to " + request.getClusterId();
        }
        boolean known = plan.nodes().stream().anyMatch(entry -> entry.nodeId().equals(request.getFrom()));
        if (!known) {
            return notAMember(request.getFrom(), plan);
        }
        return self.groups().diskStalled() && !request.getProofOnly() ? DISK_STALLED : null;
    }

    /** Sets the source of the credential ids that replies report as ended. */
    public void reportEndedCredentials(Supplier<List<Long>> ids) {
        endedCredentials = ids;
    }

    /** Sets the source from which heartbeat replies tell whether this node is still loading its segments. */
    public void announceLoading(BooleanSupplier isLoading) {
        loading = isLoading;
    }

    /** Sets the source from which heartbeat replies tell whether this node drops RADIUS reports. */
    public void announceDroppedReports(BooleanSupplier isAnyRecent) {
        dropsReports = isAnyRecent;
    }

    /** Sets the source from which heartbeat replies tell whether this node has a watcher of session records. */
    public void announceSessionWatcher(BooleanSupplier hasWatcher) {
        watchesSessions = hasWatcher;
    }

    /** Sets whether heartbeat replies say that this node's configuration fixes the number of segments. */
    public void announceFixedSegments(boolean isFixed) {
        hasFixedSegments = isFixed;
    }

    /** Sets the source from which heartbeat replies tell which ports this node and its peers cannot call. */
    public void announceReach(Supplier<List<Reach>> source) {
        reach = source;
    }

    /** Returns the refusal of a node that the topology does not contain. */
    public static String notAMember(String nodeId, ClusterPlan plan) {
        return "node " + nodeId + NOT_A_MEMBER + plan.version() + ": was it replaced or removed?";
    }

    /**
     * Parses a refusal. If the sender was refused as a non-member, returns the version of the refusing node's topology;
     * otherwise 0.
     */
    public static long excludingTopologyVersion(String refusal) {
        Matcher matcher = NOT_A_MEMBER_PATTERN.matcher(refusal);
        return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    }

    public HeartbeatReply respond(HeartbeatRequest request) {
        HeartbeatReply.Builder reply = HeartbeatReply.newBuilder()
                .setNodeId(self.selfId())
                .setClusterId(topology.current().clusterId());
        for (LeadClaim claim : request.getClaimsList()) {
            leaderListener.onLeader(claim.getSegment(), claim.getTerm(), request.getFrom());
            if (isCurrentTerm(claim)) {
                reply.addConfirmed(claim.getSegment());
            }
        }
        if (!request.getProofOnly()) {
            reply.setWallMs(clock.wallMillis())
                    .setLeaseClockMs(clock.publishedMillis())
                    .setSteppedToMs(clock.steppedToMillis());
            reply.addAllEndedCredentials(endedCredentials.get()).addAllReach(reach.get());
            reply.setDropsReports(dropsReports.getAsBoolean())
                    .setLoading(loading.getAsBoolean())
                    .setFixedSegments(hasFixedSegments)
                    .setWatchesSessions(watchesSessions.getAsBoolean());
            topology.current().groups().forEach(segment -> addSegmentReport(segment, request.getFrom(), reply));
        }
        return reply.build();
    }

    private boolean isCurrentTerm(LeadClaim claim) {
        GroupState state = self.groups().group(claim.getSegment());
        return state.mayConfirmTerm() && state.term() == claim.getTerm();
    }

    private void addSegmentReport(int segment, String senderId, HeartbeatReply.Builder reply) {
        GroupState state = self.groups().group(segment);
        // Read the confirmation first, so that the position includes every write acknowledged before the confirmation.
        QuorumLeadershipCheck.Confirmation confirmation = leadershipCheck.latestConfirmation(segment);
        Position position = self.position(segment);
        if (state.hosted()) {
            reply.addHosted(segment);
        }
        if (position != null || state.leaderId() != null) {
            reply.addProgress(progress(state, position));
        }
        if (position != null && state.leaderReady() && confirmation != null && confirmation.term() == state.term()) {
            long ageNanos = Math.max(0, self.nanos().getAsLong() - confirmation.asOfNanos());
            reply.addHeads(Head.newBuilder()
                    .setSegment(segment)
                    .setTerm(confirmation.term())
                    .setIncarnation(position.incarnation())
                    .setSeq(position.seq())
                    .setProofAgeMs((ageNanos + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI)
                    .setSeated(state.members().contains(senderId))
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
                .setLive(position != null && self.isUsable(state))
                .setLeader(leader == null ? "" : leader)
                .setTerm(state.term())
                .setDigestHi(digest.hi())
                .setDigestLo(digest.lo())
                .setLogIndex(position == null || !state.hosted() ? 0 : Math.max(0, position.index()))
                .build();
    }
}
