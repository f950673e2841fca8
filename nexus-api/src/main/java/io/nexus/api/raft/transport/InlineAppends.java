package io.nexus.api.raft.transport;

import java.util.concurrent.Executor;
import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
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
 * <p>A request is routine if it continues the synced end of the log in the same term. Ratis then only queues the entries for its log
 * writer, whose queue is empty. Any other request may wait for the disk, for example to store a new term, and runs on the executor.
 */
final class InlineAppends implements ServerCallExecutorSupplier, ServerInterceptor {
    private static final int GROUP_ID_BYTES = 16;

    private final Executor executor;
    private final ToLongFunction<RaftGroupId> lastSyncedIndex;

    InlineAppends(Executor executor, ToLongFunction<RaftGroupId> lastSyncedIndex) {
        this.executor = executor;
        this.lastSyncedIndex = lastSyncedIndex;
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

    private boolean isRoutine(AppendEntriesRequestProto request) {
        ByteString group = request.getServerRequest().getRaftGroupId().getId();
        return request.hasPreviousLog()
                && request.getPreviousLog().getTerm() == request.getLeaderTerm()
                && group.size() == GROUP_ID_BYTES
                && request.getPreviousLog().getIndex() == lastSyncedIndex.applyAsLong(RaftGroupId.valueOf(group));
    }
}
