package io.nexus.cluster.raft.workaround;

import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Keeps three kinds of replica from leading that Ratis 3.3.0 would accept. Thread-safe.
 *
 * <ul>
 *   <li><b>One whose disk is stalled.</b> Ratis commits only what the leader has synced, but the leader's heartbeats go
 *       on, so no follower starts an election. While this node's disk is stalled, it sends neither AppendEntries nor
 *       RequestVote, and the other replicas replace it as they would replace a dead leader. That takes none of Ratis'
 *       locks, which a thread that waits for the disk may hold.
 *   <li><b>One that lacks an entry that this node's store has applied.</b> Ratis compares only the logs. If a disk has
 *       lost the end of this node's log, its vote could elect a leader without a committed entry. An applied entry is
 *       committed, so every candidate that may win has it, and this rule never prevents a correct election.
 *   <li><b>One that may lack an entry that this node cut as a torn append.</b> See {@link TornAppendTracker}.
 * </ul>
 *
 * <p>{@code DiskFaultIntegrationTest} covers all three rules. The first can be removed when a Ratis leader steps down by
 * itself after a stalled sync.
 */
public final class ElectionGuard {
    private final BooleanSupplier diskStalled;
    private final Function<RaftGroupId, @Nullable TermIndex> appliedBeyondLog;
    private final TornAppendTracker tornAppends;

    /**
     * @param diskStalled must not block
     * @param appliedBeyondLog returns the last entry that the store has applied, if the group's log may lack it
     */
    public ElectionGuard(
            BooleanSupplier diskStalled,
            Function<RaftGroupId, @Nullable TermIndex> appliedBeyondLog,
            TornAppendTracker tornAppends) {
        this.diskStalled = diskStalled;
        this.appliedBeyondLog = appliedBeyondLog;
        this.tornAppends = tornAppends;
    }

    /** Returns whether this node must not send what would win or keep a leadership. Never blocks. */
    boolean mustNotLead() {
        return diskStalled.getAsBoolean();
    }

    /** Returns why the candidate, which may be this node, must not get this node's vote; null if Ratis may decide. */
    @Nullable
    String objection(RequestVoteRequestProto request) {
        RaftGroupId group = groupOf(request);
        // A candidate with an empty log sends term 0.
        TermIndex lastEntry = TermIndex.valueOf(request.getCandidateLastEntry());
        tornAppends.recordLastEntry(
                group, request.getServerRequest().getRequestorId().toStringUtf8(), lastEntry);
        TermIndex applied = appliedBeyondLog.apply(group);
        return applied != null && lastEntry.compareTo(applied) < 0
                ? "The candidate's log lacks the committed entry " + applied
                : tornAppends.objection(group, lastEntry);
    }

    /** Records an AppendEntries request to this node. Never blocks. */
    void recordAppend(AppendEntriesRequestProto request) {
        tornAppends.recordAppend(request);
    }

    /** Takes note of the reply to a vote request of this node. */
    void recordReply(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        if (reply.hasLastEntry()) {
            String voter = request.getServerRequest().getReplyId().toStringUtf8();
            tornAppends.recordLastEntry(groupOf(request), voter, TermIndex.valueOf(reply.getLastEntry()));
        }
    }

    private static RaftGroupId groupOf(RequestVoteRequestProto request) {
        return RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId());
    }
}
