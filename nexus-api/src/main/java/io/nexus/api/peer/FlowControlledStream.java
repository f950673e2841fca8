package io.nexus.api.peer;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a bulk response stream from a dedicated thread, which blocks while gRPC flow control allows no more data.
 *
 * <p>The call is aborted if the receiver accepts nothing for 30 seconds, because the data comes from a store snapshot
 * and an open snapshot holds back compaction. There is no overall timeout, because a slow receiver would have to start
 * again from the beginning.
 */
public final class FlowControlledStream<T> {
    private static final Logger LOG = LoggerFactory.getLogger(FlowControlledStream.class);
    private static final int READY_THRESHOLD_BYTES = 512 << 10;
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_INTERVAL_MILLIS = 1_000;

    private final ServerCallStreamObserver<T> out;
    private final Object readiness = new Object();

    /** Sends all messages of the stream. An exception ends the call with an error. */
    @FunctionalInterface
    public interface Body {
        void send() throws InterruptedException;
    }

    /** Must be called before the handler of the gRPC call returns. */
    public FlowControlledStream(ServerCallStreamObserver<T> out) {
        this.out = out;
        out.setOnReadyThreshold(READY_THRESHOLD_BYTES);
        out.setOnReadyHandler(this::wakeSender);
        out.setOnCancelHandler(this::wakeSender);
    }

    /** Wakes the sending thread because the stream is writable or cancelled. Called on any thread. */
    private void wakeSender() {
        synchronized (readiness) {
            readiness.notifyAll();
        }
    }

    /** Runs the body on the calling thread, then completes the call or ends it with the error. */
    public void run(Body body) {
        try {
            body.send();
            out.onCompleted();
        } catch (StatusRuntimeException e) {
            if (!out.isCancelled()) {
                out.onError(e);
            }
        } catch (InterruptedException e) {
            // Only a closing endpoint interrupts this thread, which then ends.
            Thread.currentThread().interrupt();
            out.onError(status(Status.UNAVAILABLE, "the node is stopping"));
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Failed to send a snapshot");
            out.onError(status(Status.INTERNAL, "the snapshot could not be read"));
        }
    }

    /** Blocks until the stream is writable, then sends the message. Only the body may call this method. */
    public void send(T message) throws InterruptedException {
        long since = System.nanoTime();
        synchronized (readiness) {
            while (!out.isReady()) {
                if (out.isCancelled()) {
                    throw status(Status.CANCELLED, "the receiver cancelled the call");
                }
                if (System.nanoTime() - since > STALL_TIMEOUT_NANOS) {
                    throw status(Status.ABORTED, "the receiver stopped reading");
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
