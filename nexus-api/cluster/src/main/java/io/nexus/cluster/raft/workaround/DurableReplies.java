package io.nexus.cluster.raft.workaround;

import io.nexus.cluster.common.concurrent.Threads;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a follower's acknowledgement of an entry until the entry is on disk.
 *
 * <p>Ratis 3.3.0 waits for the disk only when an entry first arrives. If the entry arrives again, after a reconnect or
 * a leader change, Ratis acknowledges it from memory. With a slow disk, the leader could then commit an entry that no
 * quorum has stored. If the follower's log then failed, the leader would never resend the entries that the restarted
 * process has lost.
 *
 * <p>This interceptor holds such replies until the log is synced or the call ends. Their number is bounded by the
 * leader's limit of outstanding appends. Thread-safe; the polling thread starts when the first reply is held.
 *
 * <p>{@code DurableRepliesTest.repeatedEntry_withRatisAlone_answeredFromMemory} shows the defect. This class can be
 * removed when a new version of Ratis makes that test fail.
 */
public final class DurableReplies implements ServerInterceptor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DurableReplies.class);
    private static final long POLL_INTERVAL_MILLIS = 5;

    private final ToLongFunction<RaftGroupId> lastSyncedIndex;
    private final ScheduledThreadPoolExecutor timer =
            Threads.daemons("raft-replies").scheduler();

    /**
     * @param lastSyncedIndex returns the index of a Raft group's last log entry on disk, or -1 if the group is not
     *     running
     */
    public DurableReplies(ToLongFunction<RaftGroupId> lastSyncedIndex) {
        this.lastSyncedIndex = lastSyncedIndex;
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(new DelayingCall<>(call), headers);
    }

    @Override
    public void close() {
        timer.shutdown();
    }

    private boolean isPremature(Object message) {
        return message instanceof AppendEntriesReplyProto reply
                && reply.getResult() == AppendResult.SUCCESS
                && !reply.getIsHearbeat()
                && reply.getMatchIndex()
                        > lastSyncedIndex.applyAsLong(RaftGroupId.valueOf(
                                reply.getServerReply().getRaftGroupId().getId()));
    }

    /** Holds the premature replies of one call. Its lock serializes the release of held replies with new replies. */
    private final class DelayingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final Queue<A> held = new ArrayDeque<>();
        private boolean closed;

        DelayingCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!isPremature(message)) {
                super.sendMessage(message);
                return;
            }
            if (held.isEmpty()) {
                LOG.atInfo().log("Delaying the acknowledgement of a resent entry until it is on disk");
                schedulePoll();
            }
            held.add(message);
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            closed = true;
            held.clear();
            super.close(status, trailers);
        }

        private void schedulePoll() {
            if (!timer.isShutdown()) {
                var unused = timer.schedule(this::releaseDurable, POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        private synchronized void releaseDurable() {
            if (closed || isCancelled()) {
                held.clear();
                return;
            }
            for (A first = held.peek(); first != null && !isPremature(first); first = held.peek()) {
                super.sendMessage(held.remove());
            }
            if (!held.isEmpty()) {
                schedulePoll();
            }
        }
    }
}
