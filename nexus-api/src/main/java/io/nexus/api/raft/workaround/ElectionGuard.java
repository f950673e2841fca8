package io.nexus.api.raft.workaround;

import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Keeps two kinds of replica from leading that Ratis 3.3.0 would accept. Thread-safe.
 *
 * <ul>
 *   <li><b>One whose disk is stalled.</b> Ratis commits only what the leader has synced, but the leader's heartbeats go
 *       on, so no follower starts an election. While this node's disk is stalled, it sends neither AppendEntries nor
 *       RequestVote, and the other replicas replace it as they would replace a dead leader. That takes none of Ratis'
 *       locks, which a thread that waits for the disk may hold.
 *   <li><b>One that lacks an entry that this node's store has applied.</b> Ratis compares only the logs. If a disk has
 *       lost the end of this node's log, its vote could elect a leader without a committed entry. An applied entry is
 *       committed, so every candidate that may win has it, and this rule never prevents a correct election.
 * </ul>
 *
 * <p>{@code DiskFaultIntegrationTest} covers both rules. The first can be removed when a Ratis leader steps down by
 * itself after a stalled sync.
 */
public final class ElectionGuard {
    private final BooleanSupplier diskStalled;
    private final Function<RaftGroupId, @Nullable TermIndex> appliedBeyondLog;

    /**
     * Creates the guard.
     *
     * @param diskStalled must not block
     * @param appliedBeyondLog returns the last entry that the store has applied, if the group's log may lack it
     */
    public ElectionGuard(BooleanSupplier diskStalled, Function<RaftGroupId, @Nullable TermIndex> appliedBeyondLog) {
        this.diskStalled = diskStalled;
        this.appliedBeyondLog = appliedBeyondLog;
    }

    /** Returns whether this node must not send what would win or keep a leadership. Never blocks. */
    boolean mustNotLead() {
        return diskStalled.getAsBoolean();
    }

    /** Returns why the candidate, which may be this node, must not get this node's vote; null if Ratis may decide. */
    @Nullable
    String objection(RequestVoteRequestProto request) {
        TermIndex applied = appliedBeyondLog.apply(
                RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId()));
        // A candidate with an empty log sends term 0.
        return applied != null
                        && TermIndex.valueOf(request.getCandidateLastEntry()).compareTo(applied) < 0
                ? "The candidate's log lacks the committed entry " + applied
                : null;
    }
}
