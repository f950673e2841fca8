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
 * Tells a leader that this member has an entry when it is on this node's disk, and not before. Ratis 3.3.0 waits for the
 * disk when an entry comes first; when it comes again, because the connection broke or another member leads now, it
 * answers at once for what it has in memory. While the disk is slow a majority could be counted that no disk has; and
 * after the log failed, the leader would never send the entries that the dead process only had in memory to the new one.
 *
 * <p>Such answers wait here until the log was synced, or the connection ends. They are as few as the appends that a leader
 * leaves unanswered. Thread-safe; the thread that asks the log again exists only once an answer had to wait.
 */
public final class DurableReplies implements ServerInterceptor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DurableReplies.class);
    private static final long AGAIN_MILLIS = 5;

    private final ToLongFunction<RaftGroupId> synced;
    private final ScheduledThreadPoolExecutor later =
            Threads.daemons("raft-replies").scheduler();

    /** @param synced index of the last entry of a group's log that is on disk; -1 where the group does not run */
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

    /** One connection's answers. Its lock keeps answers that were let go apart from new ones. */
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
                LOG.atInfo().log("an entry came again and is not on disk yet: its leader waits");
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
