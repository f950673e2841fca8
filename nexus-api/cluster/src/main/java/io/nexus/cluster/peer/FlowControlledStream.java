package io.nexus.cluster.peer;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The response stream of a bulk transfer. A dedicated thread sends it and blocks while the transport is full.
 *
 * <p>The call is aborted if the receiver accepts nothing for 30 seconds, because the data comes from a store snapshot
 * and an open snapshot holds back compaction. There is no limit on the total time, because a slow receiver would have
 * to start again from the beginning.
 */
public final class FlowControlledStream<T> {
    private static final Logger LOG = LoggerFactory.getLogger(FlowControlledStream.class);
    private static final int READY_THRESHOLD_BYTES = 512 << 10;
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_INTERVAL_MILLIS = 1_000;

    private final ServerCallStreamObserver<T> out;
    private final Object readiness = new Object();

    /** Sends all messages of the call. An exception ends the call with an error. */
    @FunctionalInterface
    public interface Body {
        void send() throws InterruptedException;
    }

    /** Wraps the stream. Must be called in the service method, while gRPC still accepts handlers. */
    public FlowControlledStream(ServerCallStreamObserver<T> out) {
        this.out = out;
        out.setOnReadyThreshold(READY_THRESHOLD_BYTES);
        out.setOnReadyHandler(this::wakeSender);
        out.setOnCancelHandler(this::wakeSender);
    }

    /** Wakes the sender when the transport is ready or the call is cancelled. Any thread. */
    private void wakeSender() {
        synchronized (readiness) {
            readiness.notifyAll();
        }
    }

    /** Runs the body on the calling thread, then completes the call or fails it with the body's error. */
    public void run(Body body) {
        try {
            body.send();
            out.onCompleted();
        } catch (StatusRuntimeException e) {
            if (!out.isCancelled()) {
                out.onError(e);
            }
        } catch (InterruptedException e) {
            // Only the closing endpoint interrupts, and the thread then ends.
            Thread.currentThread().interrupt();
            out.onError(status(Status.UNAVAILABLE, "The node is stopping."));
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Could not send a snapshot");
            out.onError(status(Status.INTERNAL, "This node could not read the snapshot."));
        }
    }

    /** Sends a message, blocking until the transport is ready. Only the body may call this method. */
    public void send(T message) throws InterruptedException {
        long startNanos = System.nanoTime();
        synchronized (readiness) {
            while (!out.isReady()) {
                if (out.isCancelled()) {
                    throw status(Status.CANCELLED, "The receiver cancelled the call.");
                }
                if (System.nanoTime() - startNanos > STALL_TIMEOUT_NANOS) {
                    throw status(Status.ABORTED, "The receiver is too slow: it accepted no data within the timeout.");
                }
                readiness.wait(POLL_INTERVAL_MILLIS);
            }
        }
        out.onNext(message);
    }

    public static StatusRuntimeException status(Status status, String description) {
        return status.withDescription(description).asRuntimeException();
    }
}
