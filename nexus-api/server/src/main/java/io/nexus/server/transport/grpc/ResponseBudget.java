package io.nexus.server.transport.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.peer.call.RefusableCall;
import io.nexus.server.access.AccessRules;
import io.nexus.server.access.Permission;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/**
 * Bounds the direct memory that the large responses of one gRPC server take until they are sent. It refuses only the responses of unary
 * reads, because OVERLOADED promises that nothing was changed, and a stream waits for its client by itself. Thread-safe.
 */
final class ResponseBudget implements ServerInterceptor {
    /** A quarter of the direct memory of the smallest node. */
    static final int BYTES_MAX = 16 << 20;

    /** A response of up to this size is never refused, so lookups do not depend on the large responses. */
    private static final int SMALL_BYTES_MAX = 16 << 10;

    private static final Problem OVERLOADED = Problem.retry(
            Reason.OVERLOADED,
            Duration.ofSeconds(1),
            "This node has yet to send other large responses, and keeps at most %d MiB of them. Retry later.",
            BYTES_MAX >> 20);

    private final Semaphore freeBytes = new Semaphore(BYTES_MAX);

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
        private int heldBytes;
        private boolean hasEnded;

        BudgetedCall(ServerCall<Q, R> call) {
            super(call, refusal -> {});
        }

        @Override
        public synchronized void sendMessage(R message) {
            // A response that exceeds the whole budget can still be sent while no other is waiting.
            int bytes = message instanceof MessageLite proto ? Math.min(proto.getSerializedSize(), BYTES_MAX) : 0;
            if (bytes > SMALL_BYTES_MAX && !hasEnded) {
                if (!freeBytes.tryAcquire(bytes)) {
                    refuse(GrpcErrors.of(OVERLOADED));
                    return;
                }
                heldBytes = bytes;
            }
            super.sendMessage(message);
        }

        synchronized void end() {
            hasEnded = true;
            freeBytes.release(heldBytes);
            heldBytes = 0;
        }
    }
}
