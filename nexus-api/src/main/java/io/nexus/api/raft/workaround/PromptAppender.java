package io.nexus.api.raft.workaround;

import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/**
 * Sends a group's log to one follower, as Ratis 3.3.0 does but for two things and
 * {@link #getNextIndexForInconsistency one repair}. Its thread is woken only if there is
 * something to send: Ratis wakes it five times for an entry, and with many groups that is much of what an entry costs.
 * And a follower hears soon that an entry is committed ({@link CommitIndexNotifier}): Ratis tells it with the next entry, or after
 * half a second, and a member would know less than a node that follows the feed.
 */
public final class PromptAppender extends GrpcLogAppender {
    private final CommitIndexNotifier news;
    private final LostEntryDetector lostEntries = new LostEntryDetector();
    /** Up to here the follower was told, or will be before it could hear anything else. */
    private volatile long toldIndex = RaftLog.INVALID_LOG_INDEX;

    public PromptAppender(
            RaftServer.Division group, LeaderState leader, FollowerInfo follower, CommitIndexNotifier news) {
        super(group, leader, follower);
        this.news = news;
    }

    @Override
    public GrpcServicesImpl getServerRpc() {
        return ForcedElectionLimiter.wire(getServer().getRaftServer().getServerRpc());
    }

    /** The log, the commit index or what is known of the follower changed. Any thread, also with the group's lock held. */
    @Override
    public void notifyLogAppender() {
        if (!getRaftLog().isOpened()) {
            return; // an answer that comes after the group was closed
        }
        if (shouldSendAppendEntries() || getLeaderState().isFollowerBootstrapping(getFollower())) {
            super.notifyLogAppender();
        } else if (hasNews()) {
            news.tellSoon(this);
        }
    }

    /**
     * After a rejected heartbeat Ratis 3.3.0 never lowers nextIndex below matchIndex + 1, so a follower that lost
     * acknowledged entries would stay behind in an idle group. This resends the log from where the follower's ends.
     */
    @Override
    protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
        long next = super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
        boolean lost = lostEntries.rejected(getFollower().getMatchIndex(), replyNextIndex, System.nanoTime());
        return lost ? Math.min(next, replyNextIndex) : next;
    }

    /** The follower has entries that it does not know to be committed. */
    private boolean hasNews() {
        long committed = getRaftLog().getLastCommittedIndex();
        return committed > toldIndex && getFollower().getMatchIndex() >= committed;
    }

    /** Tells the follower, if nothing did meanwhile. */
    void tell() {
        // With data under way a heartbeat does not say what is committed; its answer brings us back here.
        if (hasNews() && !hasPendingDataRequests()) {
            triggerHeartbeat();
        }
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat) throws RaftLogIOException {
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
        if (request != null) {
            // A follower believes no more than what the request shows it to have.
            long shown = request.getPreviousLog().getIndex() + request.getEntriesCount();
            toldIndex = Math.max(toldIndex, Math.min(request.getLeaderCommit(), shown));
        }
        return request;
    }
}
