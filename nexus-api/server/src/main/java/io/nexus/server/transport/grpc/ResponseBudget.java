package io.nexus.server.transport.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.peer.call.RefusableCall;
import io.nexus.server.access.AccessRules;
import io.nexus.server.access.Permission;
import io.nexus.server.transport.ResponseMemory;
import io.nexus.server.transport.grpc.inbound.Http2CallStream;
import java.time.Duration;
import java.util.concurrent.Future;

/**
 * Bounds the direct memory that the large responses of one gRPC server take until they are sent. It refuses only the responses of unary
 * reads, because OVERLOADED promises that nothing was changed, and a stream waits for its client by itself. Thread-safe.
 */
final class ResponseBudget implements ServerInterceptor {
    private final ResponseMemory memory = new ResponseMemory();
    private final Duration sendingTimeMax;

    ResponseBudget(Duration sendingTimeMax) {
        this.sendingTimeMax = sendingTimeMax;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Permission permission =
                AccessRules.of(call.getMethodDescriptor().getFullMethodName()).permission();
        if (!call.getMethodDescriptor().getType().serverSendsOneMessage()
                || (permission != Permission.MONITOR && permission != Permission.READ)) {
            return next.startCall(call, headers);
        }
        BudgetedCall<Q, R> budgeted = new BudgetedCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(budgeted, headers)) {
            /** gRPC calls this once it has written the whole response to the socket. */
            @Override
            public void onComplete() {
                budgeted.end();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                budgeted.end();
                super.onCancel();
            }
        };
    }

    private final class BudgetedCall<Q, R> extends RefusableCall<Q, R> {
        private final Http2CallStream stream = Http2CallStream.starting();
        private Runnable release = () -> {};
        private boolean hasEnded;

        BudgetedCall(ServerCall<Q, R> call) {
            super(call, refusal -> {});
        }

        @Override
        public synchronized void sendMessage(R message) {
            int bytes = message instanceof MessageLite proto ? proto.getSerializedSize() : 0;
            if (ResponseMemory.isLarge(bytes) && !hasEnded) {
                Runnable share = memory.tryTake(bytes);
                if (share == null) {
                    refuse(GrpcErrors.of(ResponseMemory.OVERLOADED));
                    return;
                }
                Future<?> reset = stream.resetAfter(sendingTimeMax);
                release = () -> {
                    reset.cancel(false);
                    share.run();
                };
            }
            super.sendMessage(message);
        }

        synchronized void end() {
            hasEnded = true;
            release.run();
        }
    }
}
