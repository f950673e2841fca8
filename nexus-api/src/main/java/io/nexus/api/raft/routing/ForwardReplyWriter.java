package io.nexus.api.raft.routing;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.nexus.api.common.concurrent.CoalescingTask;
import io.nexus.api.peer.v1.ForwardReply;
import io.nexus.api.peer.v1.ForwardedOutcome;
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
    private static final int OUTCOMES_MAX = 512;

    private final ServerCallStreamObserver<ForwardReply> stream;
    private final int unansweredMax;

    private final Queue<ForwardedOutcome> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final CoalescingTask stepping;
    private final AtomicBoolean readPending = new AtomicBoolean();
    private volatile boolean gone;
    private volatile @Nullable Status closing;

    /** Must be called before the handler of the gRPC call returns. */
    ForwardReplyWriter(ServerCallStreamObserver<ForwardReply> stream, Executor worker, int unansweredMax) {
        this.stream = stream;
        this.stepping = new CoalescingTask(worker, this::step, this::gone);
        this.unansweredMax = unansweredMax;
        stream.disableAutoRequest();
        stream.setOnReadyHandler(stepping::wake);
        stream.setOnCancelHandler(this::gone);
        stream.request(1);
    }

    /** Records that this many commands have arrived and await a response. */
    void expect(int commands) {
        unanswered.addAndGet(commands);
    }

    void answer(ForwardedOutcome outcome) {
        if (!gone) {
            queue.add(outcome);
            stepping.wake();
        }
    }

    /** Requests the next frame as soon as the number of commands in flight is below the limit. */
    void requestMore() {
        readPending.set(true);
        readIfRoom();
    }

    /** Closes the stream after the queued responses have been written. */
    void close(Status status) {
        closing = status;
        stepping.wake();
    }

    /** Discards all responses, because the sender has disconnected. */
    void gone() {
        gone = true;
        queue.clear();
    }

    private void readIfRoom() {
        if (unanswered.get() < unansweredMax && !gone && readPending.compareAndSet(true, false)) {
            stream.request(1);
        }
    }

    private void step() {
        while (!gone && stream.isReady() && !queue.isEmpty()) {
            ForwardReply.Builder reply = ForwardReply.newBuilder();
            for (int i = 0; i < OUTCOMES_MAX; i++) {
                ForwardedOutcome next = queue.poll();
                if (next == null) {
                    break;
                }
                reply.addOutcomes(next);
            }
            stream.onNext(reply.build());
            unanswered.addAndGet(-reply.getOutcomesCount());
            readIfRoom();
        }
        Status status = closing;
        if (status != null && !gone && queue.isEmpty()) {
            gone = true;
            if (status.isOk()) {
                stream.onCompleted();
            } else {
                stream.onError(status.asRuntimeException());
            }
        }
    }
}
