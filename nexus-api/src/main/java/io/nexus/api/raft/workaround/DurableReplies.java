package io.nexus.api.raft.workaround;

import io.nexus.api.common.concurrent.Threads;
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
    private static final long AGAIN_MILLIS = 5;

    private final ToLongFunction<RaftGroupId> synced;
    private final ScheduledThreadPoolExecutor later =
            Threads.daemons("raft-replies").scheduler();

    /**
     * Creates the interceptor.
     *
     * @param synced returns the index of a Raft group's last log entry on disk, or -1 if the group is not running
     */
    public DurableReplies(ToLongFunction<RaftGroupId> synced) {
        this.synced = synced;
        later.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(new Waiting<>(call), headers);
    }

    @Override
    public void close() {
        later.shutdown();
    }

    private boolean isEarly(Object message) {
        return message instanceof AppendEntriesReplyProto reply
                && reply.getResult() == AppendResult.SUCCESS
                && !reply.getIsHearbeat()
                && reply.getMatchIndex()
                        > synced.applyAsLong(RaftGroupId.valueOf(
                                reply.getServerReply().getRaftGroupId().getId()));
    }

    /** Holds the premature replies of one call. Its lock serializes the release of held replies with new replies. */
    private final class Waiting<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final Queue<A> early = new ArrayDeque<>();
        private boolean closed;

        Waiting(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!isEarly(message)) {
                super.sendMessage(message);
                return;
            }
            if (early.isEmpty()) {
                LOG.atInfo().log("Delaying the acknowledgement of a resent entry until it is on disk");
                askAgain();
            }
            early.add(message);
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            closed = true;
            early.clear();
            super.close(status, trailers);
        }

        private void askAgain() {
            if (!later.isShutdown()) {
                later.schedule(this::letGo, AGAIN_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        private synchronized void letGo() {
            if (closed || isCancelled()) {
                early.clear();
                return;
            }
            for (A first = early.peek(); first != null && !isEarly(first); first = early.peek()) {
                super.sendMessage(early.remove());
            }
            if (!early.isEmpty()) {
                askAgain();
            }
        }
    }
}
