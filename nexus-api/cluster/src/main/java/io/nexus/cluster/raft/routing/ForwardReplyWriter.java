package io.nexus.cluster.raft.routing;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.nexus.cluster.common.concurrent.CoalescingTask;
import io.nexus.cluster.peer.v1.ForwardReply;
import io.nexus.cluster.peer.v1.ForwardedOutcome;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Writes the responses of one inbound forwarding stream. Responses accumulate until the worker writes them, many in
 * each message, as fast as the sender reads. While too many commands await a response, the writer requests no further
 * frames. Thread-safe and non-blocking.
 */
final class ForwardReplyWriter {
    private static final int MAX_OUTCOMES_PER_REPLY = 512;

    private final ServerCallStreamObserver<ForwardReply> stream;
    private final int maxInFlight;

    private final Queue<ForwardedOutcome> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final CoalescingTask writeTask;
    private final AtomicBoolean readPending = new AtomicBoolean();
    private volatile boolean closed;
    private volatile @Nullable Status closeStatus;

    /** Must be called before the handler of the gRPC call returns. */
    ForwardReplyWriter(ServerCallStreamObserver<ForwardReply> stream, Executor worker, int maxInFlight) {
        this.stream = stream;
        this.writeTask = new CoalescingTask(worker, this::writeQueued, this::abort);
        this.maxInFlight = maxInFlight;
        stream.disableAutoRequest();
        stream.setOnReadyHandler(writeTask::wake);
        stream.setOnCancelHandler(this::abort);
        stream.request(1);
    }

    /** Records that this many commands have arrived and await a response. */
    void expect(int commands) {
        inFlight.addAndGet(commands);
    }

    void respond(ForwardedOutcome outcome) {
        if (!closed) {
            queue.add(outcome);
            if (inFlight.get() == 1) {
                writeTask.runHereOrWake(); // no other response could share the message
            } else {
                writeTask.wake();
            }
        }
    }

    /** Requests the next frame as soon as the number of commands in flight is below the limit. */
    void requestMore() {
        readPending.set(true);
        readIfRoom();
    }

    /** Closes the stream after the queued responses have been written. */
    void close(Status status) {
        closeStatus = status;
        writeTask.wake();
    }

    /** Discards all responses, because the sender has disconnected. */
    void abort() {
        closed = true;
        queue.clear();
    }

    private void readIfRoom() {
        if (inFlight.get() < maxInFlight && !closed && readPending.compareAndSet(true, false)) {
            stream.request(1);
        }
    }

    private void writeQueued() {
        while (!closed && stream.isReady() && !queue.isEmpty()) {
            ForwardReply.Builder reply = ForwardReply.newBuilder();
            for (int i = 0; i < MAX_OUTCOMES_PER_REPLY; i++) {
                ForwardedOutcome next = queue.poll();
                if (next == null) {
                    break;
                }
                reply.addOutcomes(next);
            }
            stream.onNext(reply.build());
            inFlight.addAndGet(-reply.getOutcomesCount());
            readIfRoom();
        }
        Status status = closeStatus;
        if (status != null && !closed && queue.isEmpty()) {
            closed = true;
            if (status.isOk()) {
                stream.onCompleted();
            } else {
                stream.onError(status.asRuntimeException());
            }
        }
    }
}
