package io.nexus.cluster.raft.transport;

import io.nexus.cluster.raft.HostedGroup;
import io.nexus.statemachine.ratis.SyncedLog;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Lets a follower handle a routine AppendEntries request on the event loop. The hand-off to another thread would cost two wake-ups,
 * because gRPC then also wakes the event loop to ask for the next message.
 *
 * <p>A request is routine if it reaches a follower of the same term, and continues a log that is completely on disk. Ratis then only
 * queues the entries for its log writer. Any other request runs on the executor, because it may block: a new term has to be stored, and
 * a candidate first waits for the end of its election, which can take an election timeout.
 */
final class InlineAppends implements ServerCallExecutorSupplier, ServerInterceptor {
    private static final int GROUP_ID_BYTES = 16;

    private final Executor executor;
    private final Function<RaftGroupId, @Nullable HostedGroup> hosted;

    InlineAppends(Executor executor, Function<RaftGroupId, @Nullable HostedGroup> hosted) {
        this.executor = executor;
        this.hosted = hosted;
    }

    static boolean isAppendEntries(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName()
                .equals(RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName());
    }

    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        return isAppendEntries(call.getMethodDescriptor()) ? Runnable::run : null;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall.Listener<Q> ratis = next.startCall(call, headers);
        if (!isAppendEntries(call.getMethodDescriptor())) {
            return ratis;
        }
        CallbackSequence callbacks =
                new CallbackSequence(executor, failure -> call.close(Status.fromThrowable(failure), new Metadata()));
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q message) {
                callbacks.run(!isRoutine((AppendEntriesRequestProto) message), () -> ratis.onMessage(message));
            }

            @Override
            public void onReady() {
                callbacks.run(false, ratis::onReady);
            }

            @Override
            public void onHalfClose() {
                callbacks.run(true, ratis::onHalfClose);
            }

            @Override
            public void onCancel() {
                callbacks.run(true, ratis::onCancel);
            }

            @Override
            public void onComplete() {
                callbacks.run(true, ratis::onComplete);
            }
        };
    }

    /** Takes no lock, because the event loop must not wait for one that is held during a write to the disk. */
    private boolean isRoutine(AppendEntriesRequestProto request) {
        ByteString id = request.getServerRequest().getRaftGroupId().getId();
        HostedGroup group = id.size() == GROUP_ID_BYTES ? hosted.apply(RaftGroupId.valueOf(id)) : null;
        return group != null && isRoutine(request, group.division());
    }

    static boolean isRoutine(AppendEntriesRequestProto request, RaftServer.Division replica) {
        return replica.getInfo().isFollower()
                && replica.getInfo().getCurrentTerm() == request.getLeaderTerm()
                && request.getPreviousLog().getTerm() == request.getLeaderTerm()
                && request.getPreviousLog().getIndex() == SyncedLog.end(replica)
                && SyncedLog.syncInProgress(replica) < 0;
    }
}
