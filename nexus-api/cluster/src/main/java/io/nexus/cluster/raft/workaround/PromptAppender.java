package io.nexus.cluster.raft.workaround;

import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.DataQueue;
import org.jspecify.annotations.Nullable;

/**
 * Replicates a Raft log to one follower. It differs from the appender of Ratis 3.3.0 in nine ways.
 *
 * <ul>
 *   <li>Its thread is woken only if there is something to send. Ratis wakes it five times for each entry, which is a
 *       large part of an entry's cost with many Raft groups. {@code RaftBench} measures that cost.
 *   <li>Its thread never misses a wake-up; see {@link LatchedSignal}.
 *   <li>The follower learns promptly that an entry is committed; see {@link CommitIndexDelay}. A voting replica
 *       would otherwise lag behind the read replicas. {@code CommitNewsIntegrationTest} covers this.
 *   <li>It resends entries that the follower has lost; see {@link LostEntryDetector}.
 *       {@code TruncatedFollowerLogIntegrationTest} covers this.
 *   <li>It resends an entry whose acknowledgement was lost; see {@link #resendIfUnacknowledged}.
 *       {@code LostAcknowledgementIntegrationTest} covers this.
 *   <li>It survives a purge of the entry that it was about to send; see {@link #requestUnlessPurged}.
 *       {@code PurgedEntryIntegrationTest} covers this.
 *   <li>Its heartbeat interval does not grow with the election timeout; see {@link #getHeartbeatWaitTimeMs}.
 *       {@code ElectionTimeoutIntegrationTest} covers this.
 *   <li>It sends nothing while the disk is stalled; see {@link ElectionGuard}.
 *   <li>It omits the replicas' commit indexes while the follower has acknowledged an uncommitted entry. Ratis keeps
 *       matchIndex when a follower restarts, so the leader may commit an entry that the follower has lost; see
 *       {@link TornAppendTracker}. {@code RequiredEntryIntegrationTest} covers this.
 * </ul>
 *
 * <p>This class can go when the classes above have gone, Ratis has a setting for the heartbeat interval, and {@code RaftBench} shows no gain over Ratis' appender.
 */
public final class PromptAppender extends GrpcLogAppender {
    /** The property with which a test can replace the heartbeat interval. */
    public static final String HEARTBEAT_MILLIS_KEY = "nexus.raft.heartbeat.millis";

    /** The 75 ms that follow from Ratis' default election timeout spend half a core on heartbeats. */
    private static final long HEARTBEAT_MILLIS = 500;

    private static final long STALL_POLL_MILLIS = 100;
    private static final long RESEND_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CommitIndexDelay commitDelay;
    private final ElectionGuard guard;
    private final long heartbeatMillis;
    private final LostEntryDetector lostEntries = new LostEntryDetector();
    private final LatchedSignal wakeUp = new LatchedSignal(getFollower().getName());
    /** The highest commit index that a request to the follower has carried so far. */
    private volatile long sentCommitIndex = RaftLog.INVALID_LOG_INDEX;
    /** True while the appender's thread will wake by itself to check whether the commit index is due. */
    private volatile boolean hasCommitTimeout;
    /** When the follower was last sent entries, or a heartbeat for the commit index. */
    private volatile long commitDelayStartNanos = System.nanoTime();
    /** The moving average of the time between two requests with entries. Only the appender's thread writes it. */
    private volatile long entryGapNanos = CommitIndexDelay.LONG_NANOS;
    /** When the last request with entries was built. Guarded by the lock under which Ratis builds requests. */
    private long entriesSentNanos = System.nanoTime();

    public PromptAppender(
            RaftServer.Division group,
            LeaderState leader,
            FollowerInfo follower,
            CommitIndexDelay commitDelay,
            ElectionGuard guard) {
        super(group, leader, follower);
        this.commitDelay = commitDelay;
        this.guard = guard;
        this.heartbeatMillis = group.getRaftServer().getProperties().getLong(HEARTBEAT_MILLIS_KEY, HEARTBEAT_MILLIS);
    }

    /**
     * Ratis sends a heartbeat after half of the leader's own election timeout, so followers with a shorter timeout would depose
     * a healthy leader. This override applies Ratis' rule to a fixed interval: a heartbeat is due one interval after the last
     * reply, but no sooner than half an interval after the last heartbeat.
     */
    @Override
    public long getHeartbeatWaitTimeMs() {
        long afterReply =
                heartbeatMillis - getFollower().getLastRpcResponseTime().elapsedTimeMs();
        long afterHeartbeat =
                heartbeatMillis / 2 - getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
        return Math.min(super.getHeartbeatWaitTimeMs(), Math.max(afterReply, afterHeartbeat));
    }

    /**
     * Called by the appender's thread before it waits. While the follower lacks the commit index of an entry, the wait ends when that
     * index is due. The next entry usually ends it sooner, so a busy group needs neither a timer nor a heartbeat.
     */
    @Override
    public long getWaitTimeMs() {
        if (guard.mustNotLead()) {
            return STALL_POLL_MILLIS;
        }
        long now = System.nanoTime();
        long nanosUntilDue = commitDelayStartNanos + commitDelay.nanos(entryGapNanos, now) - now;
        hasCommitTimeout = nanosUntilDue > 0 && getFollower().getNextIndex() - 1 > sentCommitIndex;
        if (hasCommitTimeout) {
            return Math.min(super.getWaitTimeMs(), TimeUnit.NANOSECONDS.toMillis(nanosUntilDue) + 1);
        }
        if (needsHeartbeatForCommitIndex() && !hasAppendEntries() && nanosUntilDue <= 0) {
            commitDelayStartNanos = now;
            triggerHeartbeat();
        }
        return super.getWaitTimeMs();
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return wakeUp;
    }

    @Override
    public GrpcServicesImpl getServerRpc() {
        return ForcedElectionLimiter.unwrap(getServer().getRaftServer().getServerRpc());
    }

    /**
     * Called when the log, the commit index or the follower's state has changed. The caller may be any thread, and may
     * hold the Raft group's lock.
     */
    @Override
    public void notifyLogAppender() {
        if (!getRaftLog().isOpened()) {
            return; // a response arrived after the group was closed
        }
        if (shouldSendAppendEntries()
                || getLeaderState().isFollowerBootstrapping(getFollower())
                || (!hasCommitTimeout && needsHeartbeatForCommitIndex())) {
            super.notifyLogAppender();
        }
    }

    /**
     * After a rejected heartbeat Ratis 3.3.0 never lowers nextIndex below matchIndex + 1, so a follower that lost
     * acknowledged entries would stay behind in an idle group. This override resends from the end of the follower's
     * log.
     */
    @Override
    protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
        long next = super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
        boolean lost = lostEntries.rejected(getFollower().getMatchIndex(), replyNextIndex, System.nanoTime());
        return lost ? Math.min(next, replyNextIndex) : next;
    }

    /**
     * Returns whether the follower has all committed entries but has not been sent the current commit index. While entries are in flight,
     * a heartbeat cannot advance that index, and their response leads to another check.
     */
    private boolean needsHeartbeatForCommitIndex() {
        long committed = getRaftLog().getLastCommittedIndex();
        return committed > sentCommitIndex && getFollower().getMatchIndex() >= committed && !hasPendingDataRequests();
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        boolean acknowledgedUncommitted =
                getFollower().getMatchIndex() > getRaftLog().getLastCommittedIndex();
        AppendEntriesRequestProto request = guard.mustNotLead() ? null : requestUnlessPurged(callId, heartbeat);
        if (request == null) {
            return null;
        }
        long now = System.nanoTime();
        hasCommitTimeout = true; // the thread is about to compute its wait
        if (request.getEntriesCount() > 0) {
            long average = entryGapNanos;
            entryGapNanos = average + (Math.min(now - entriesSentNanos, 2 * CommitIndexDelay.LONG_NANOS) - average) / 8;
            entriesSentNanos = now;
            commitDelayStartNanos = now;
        } else {
            resendIfUnacknowledged();
        }
        // A follower advances its commit index only up to the last entry that the request matches.
        long lastMatchedIndex = request.getPreviousLog().getIndex() + request.getEntriesCount();
        sentCommitIndex = Math.max(sentCommitIndex, Math.min(request.getLeaderCommit(), lastMatchedIndex));
        return acknowledgedUncommitted ? request.toBuilder().clearCommitInfos().build() : request;
    }

    /**
     * Returns null if the next entry has been purged, so that the next round sends the snapshot. Ratis 3.3.0 checks for that
     * beforehand, but a purge or a failed stream can come in between. The exception would end the appender, and a node that
     * is still joining the Raft group would then not catch up under this leader. If the purge falls between two entries of
     * one request, Ratis keeps the first in a private buffer, which must be empty before the next request.
     */
    private @Nullable AppendEntriesRequestProto requestUnlessPurged(long callId, boolean heartbeat)
            throws RaftLogIOException {
        try {
            return super.newAppendEntriesRequest(callId, heartbeat);
        } catch (RaftLogIOException e) {
            if (getFollower().getNextIndex() < getRaftLog().getStartIndex()) {
                clearBuffer();
                return null;
            }
            throw e;
        }
    }

    private void clearBuffer() throws RaftLogIOException {
        try {
            Field buffer = LogAppenderBase.class.getDeclaredField("buffer");
            buffer.setAccessible(true);
            ((DataQueue<?>) buffer.get(this)).clear();
        } catch (ReflectiveOperationException e) {
            throw new RaftLogIOException("Cannot clear the buffer of " + this, e);
        }
    }

    /**
     * Lowers nextIndex to the last entry if that entry is uncommitted and Ratis no longer waits for its acknowledgement.
     *
     * <p>Ratis 3.3.0 keeps nextIndex when a stream breaks, and a successful heartbeat does not raise matchIndex. For
     * example, the follower stores entry 7 and its reply is lost: nextIndex stays 8 and matchIndex stays 6 until the
     * leader appends again. If entry 7 is the first of the term, the leader accepts no command and never appends again.
     */
    private void resendIfUnacknowledged() {
        long lastSent = getFollower().getNextIndex() - 1;
        if (System.nanoTime() - entriesSentNanos >= RESEND_INTERVAL_NANOS
                && !hasPendingDataRequests()
                && !hasAppendEntries()
                && lastSent
                        > Math.max(getFollower().getMatchIndex(), getRaftLog().getLastCommittedIndex())) {
            getFollower().setNextIndex(lastSent);
        }
    }
}
