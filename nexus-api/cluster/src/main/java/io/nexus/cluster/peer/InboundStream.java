package io.nexus.cluster.peer;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client side of a streaming call to a peer, with flow control. Responses are handled on an executor, and more are
 * requested only after earlier ones were handled. A slow receiver therefore queues at most one window of responses.
 *
 * <p>Pass the instance to a stub to start the call. gRPC calls the observer methods on its own threads. All other
 * methods belong to the executor's thread, and the executor must run its tasks one at a time and in order.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
public final class InboundStream<Q, R> implements ClientResponseObserver<Q, R> {
    private final int window;
    private final int requestBatch;
    private final Executor executor;
    private final Consumer<R> responseHandler;
    private final Consumer<@Nullable Throwable> endHandler;
    private volatile @Nullable ClientCallStreamObserver<Q> call;
    private volatile long lastReceivedNanos = System.nanoTime();
    private volatile boolean closed;
    private int handledSinceRequest;

    /**
     * Creates the stream without starting a call.
     *
     * @param window the maximum number of responses in flight
     * @param requestBatch the number of responses to request at a time, at most {@code window}. Each request wakes the
     *     connection's thread.
     * @param endHandler called at most once, when the call ends before this side has closed it. The argument is null if
     *     the peer completed the call normally.
     */
    public InboundStream(
            int window,
            int requestBatch,
            Executor executor,
            Consumer<R> responseHandler,
            Consumer<@Nullable Throwable> endHandler) {
        this.window = window;
        this.requestBatch = requestBatch;
        this.executor = executor;
        this.responseHandler = responseHandler;
        this.endHandler = endHandler;
    }

    /** Returns the {@link System#nanoTime} of the last response, or of construction if none has arrived. */
    public long lastReceivedNanos() {
        return lastReceivedNanos;
    }

    /** Returns true once the call has ended, or has been cancelled or detached. */
    public boolean isClosed() {
        return closed;
    }

    /** Returns true if the transport accepts a request without buffering it. */
    public boolean isReady() {
        ClientCallStreamObserver<Q> started = call;
        return started != null && started.isReady();
    }

    /** Sends a request on a bidirectional call. Does nothing if the call has not started or is closed. */
    public void send(Q request) {
        ClientCallStreamObserver<Q> started = call;
        if (started != null && !closed) {
            started.onNext(request);
        }
    }

    /** Stops calling the handlers but lets the peer complete the call. Use it after the last expected response. */
    public void detach() {
        closed = true;
    }

    /** Cancels the call. No handler is called afterwards. */
    public void cancel(String reason) {
        closed = true;
        ClientCallStreamObserver<Q> started = call;
        if (started != null) {
            started.cancel(reason, null);
        }
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> requests) {
        requests.disableAutoRequestWithInitial(window);
        call = requests;
    }

    @Override
    public void onNext(R response) {
        lastReceivedNanos = System.nanoTime();
        executor.execute(() -> handle(response));
    }

    @Override
    public void onError(Throwable cause) {
        executor.execute(() -> end(cause));
    }

    @Override
    public void onCompleted() {
        executor.execute(() -> end(null));
    }

    private void handle(R response) {
        if (closed) {
            return;
        }
        responseHandler.accept(response);
        ClientCallStreamObserver<Q> started = call;
        if (++handledSinceRequest == requestBatch && started != null && !closed) {
            handledSinceRequest = 0;
            started.request(requestBatch);
        }
    }

    private void end(@Nullable Throwable cause) {
        if (!closed) {
            closed = true;
            endHandler.accept(cause);
        }
    }
}
