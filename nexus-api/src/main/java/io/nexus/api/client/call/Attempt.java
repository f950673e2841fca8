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
    interface Listener<Q, R> {
        void onResponse(Attempt<Q, R> attempt, R value);

        void onFailure(Attempt<Q, R> attempt, Failure failure);
    }

    /** A healthy node responds within this time. */
    private static final long UNRESPONSIVE_AFTER_NANOS = 100_000_000;

    final NodeLink link;
    private final Listener<Q, R> listener;
    private final long startNanos = System.nanoTime();
    private final AtomicBoolean finished = new AtomicBoolean();
    private volatile boolean sent;
    private final CallHandle call = new CallHandle();
    private @Nullable R value;

    Attempt(NodeLink link, Listener<Q, R> listener) {
        this.link = link;
        this.listener = listener;
    }

    void start(MethodDescriptor<Q, R> method, Q request, long timeoutNanos) {
        link.recordStart();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(new SentTracer());
        ClientCall<Q, R> started = link.channel().newCall(method, options);
        ClientCalls.asyncUnaryCall(started, request, this);
        call.onStarted(started);
    }

    /** Cancels the attempt without penalizing the node, because the call has finished without it. */
    void discard() {
        if (finished.compareAndSet(false, true)) {
            link.recordAbandoned();
            call.cancel("The call finished without this attempt.");
        }
    }

    /**
     * Cancels the attempt for the application. If the node has had time to respond, this counts as its failure, so
     * applications with short timeouts of their own also steer away from an unresponsive node.
     */
    void cancel() {
        if (finished.compareAndSet(false, true)) {
            long elapsed = elapsedNanos();
            if (elapsed < UNRESPONSIVE_AFTER_NANOS) {
                link.recordAbandoned();
            } else {
                link.recordFailure(elapsed);
            }
            call.cancel("The application cancelled the call.");
        }
    }

    long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    @Override
    public void onNext(R next) {
        value = next;
    }

    @Override
    public void onCompleted() {
        R response = value;
        if (response == null) {
            onError(Status.INTERNAL
                    .withDescription("The node completed the call without a response.")
                    .asRuntimeException());
        } else if (finished.compareAndSet(false, true)) {
            link.recordResponse(elapsedNanos());
            listener.onResponse(this, response);
        }
    }

    @Override
    public void onError(Throwable thrown) {
        if (!finished.compareAndSet(false, true)) {
            return;
        }
        Failure failure = Failure.of(thrown, sent);
        if (failure.reportedByNode() || failure.kind() == Failure.Kind.REJECTED) {
            link.recordResponse(elapsedNanos());
        } else {
            link.recordFailure(elapsedNanos());
        }
        listener.onFailure(this, failure);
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
