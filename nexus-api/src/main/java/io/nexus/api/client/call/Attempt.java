package io.nexus.api.client.call;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.node.NodeLink;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a unary call on one node. Tracks whether the request may have reached the node, and updates the node's
 * health with the result.
 */
final class Attempt<Q, R> implements StreamObserver<R> {
    /** Receives the attempt's result at most once, on a network thread. */
    interface End<Q, R> {
        void answered(Attempt<Q, R> attempt, R value);

        void failed(Attempt<Q, R> attempt, Failure failure);
    }

    /** A healthy node responds within this time. */
    private static final long SILENT_NANOS = 100_000_000;

    final NodeLink link;
    private final End<Q, R> end;
    private final long startNanos = System.nanoTime();
    private final AtomicBoolean over = new AtomicBoolean();
    private volatile boolean sent;
    private final CallHandle call = new CallHandle();
    private @Nullable R value;

    Attempt(NodeLink link, End<Q, R> end) {
        this.link = link;
        this.end = end;
    }

    void start(MethodDescriptor<Q, R> method, Q request, long nanos) {
        link.began();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(nanos, TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(new SentTracer());
        ClientCall<Q, R> started = link.channel().newCall(method, options);
        ClientCalls.asyncUnaryCall(started, request, this);
        call.started(started);
    }

    /** Cancels the attempt without penalizing the node, because the call has finished without it. */
    void drop() {
        if (over.compareAndSet(false, true)) {
            link.dropped();
            call.cancel("The call finished without this attempt.");
        }
    }

    /**
     * Cancels the attempt for the application. If the node has had time to respond, this counts as its failure, so
     * applications with short timeouts of their own also steer away from an unresponsive node.
     */
    void giveUp() {
        if (over.compareAndSet(false, true)) {
            long took = tookNanos();
            if (took < SILENT_NANOS) {
                link.dropped();
            } else {
                link.failed(took);
            }
            call.cancel("The application cancelled the call.");
        }
    }

    long tookNanos() {
        return System.nanoTime() - startNanos;
    }

    @Override
    public void onNext(R next) {
        value = next;
    }

    @Override
    public void onCompleted() {
        R answer = value;
        if (answer == null) {
            onError(Status.INTERNAL
                    .withDescription("The node completed the call without a response.")
                    .asRuntimeException());
        } else if (over.compareAndSet(false, true)) {
            link.answered(tookNanos());
            end.answered(this, answer);
        }
    }

    @Override
    public void onError(Throwable thrown) {
        if (!over.compareAndSet(false, true)) {
            return;
        }
        Failure failure = Failure.of(thrown, sent);
        if (failure.byNode() || failure.kind() == Failure.Kind.REJECTED) {
            link.answered(tookNanos());
        } else {
            link.failed(tookNanos());
        }
        end.failed(this, failure);
    }

    /** Records when the request reaches a connection. Before that, it cannot have had an effect. */
    private final class SentTracer extends ClientStreamTracer.Factory {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transportAttributes, Metadata sentHeaders) {
                    sent = true;
                }
            };
        }
    }
}
