package io.nexus.cluster.peer;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The server side of a long-lived call that streams new changes to a peer. It queues nothing: a subclass keeps a cursor
 * and reads from it while the transport is ready, so a slow peer costs no memory.
 *
 * <p>An idle stream sends a change at once. After a send, the next wake-up is delayed until two milliseconds have
 * passed, which batches changes under load.
 *
 * <p>{@link #wake} may be called from any thread. All other methods run on the single serving thread.
 *
 * @param <T> the response type
 */
public abstract class LiveStreamSender<T> {
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ServerCallStreamObserver<T> out;
    private final ScheduledExecutorService servingThread;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile long lastSentNanos = System.nanoTime() - LINGER_NANOS;
    private boolean closed;

    protected LiveStreamSender(ServerCallStreamObserver<T> out, ScheduledExecutorService servingThread) {
        this.out = out;
        this.servingThread = servingThread;
    }

    /** Sends the available changes for as long as {@link #canSend} is true. */
    protected abstract void sendAvailable();

    /** Removes the sender's registrations. May be called more than once. */
    protected abstract void onClose();

    /** Signals that there may be something to send, or that the transport is ready again. Does not block. */
    public final void wake() {
        if (!scheduled.compareAndSet(false, true)) {
            return;
        }
        long delayNanos = lastSentNanos + LINGER_NANOS - System.nanoTime();
        try {
            if (delayNanos <= 0) {
                servingThread.execute(this::flush);
            } else {
                ScheduledFuture<?> unused = servingThread.schedule(this::flush, delayNanos, TimeUnit.NANOSECONDS);
            }
        } catch (RejectedExecutionException e) {
            scheduled.set(false); // The endpoint is closing.
        }
    }

    /** Sends the available changes now, without lingering. */
    protected final void flush() {
        scheduled.set(false);
        sendAvailable();
    }

    protected final boolean isClosed() {
        return closed;
    }

    protected final boolean canSend() {
        return !closed && out.isReady();
    }

    /** Returns true if the stream was idle for a second. The peer treats a longer silence as a dead connection. */
    protected final boolean isKeepAliveDue() {
        return System.nanoTime() - lastSentNanos >= KEEP_ALIVE_NANOS && canSend();
    }

    protected final void emit(T message) {
        lastSentNanos = System.nanoTime();
        out.onNext(message);
    }

    /** Ends the call with an error, unless the sender is closed. */
    public final void fail(StatusRuntimeException error) {
        if (!closed) {
            close();
            out.onError(error);
        }
    }

    /** Completes the call normally, unless the sender is closed. */
    public final void complete() {
        if (!closed) {
            close();
            out.onCompleted();
        }
    }

    /** Stops sending without notifying the peer, for a call that has already ended. */
    public final void close() {
        closed = true;
        onClose();
    }
}
