package io.nexus.api.client.stream;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.nexus.api.client.call.Failure;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.CallBatch;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.ReplyBatch;
import io.nexus.api.v1.StreamServiceGrpc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes calls on one bidirectional gRPC stream to a node. The stream opens with the first call, and reopens with
 * the first call after a failure. A call is sent immediately if the stream is ready and idle. Calls made while replies
 * are being dispatched, or while the stream is busy, are sent as one batch. Thread-safe and non-blocking.
 */
public final class NodeStream implements AutoCloseable {
    private static final int MAX_BATCH_CALLS = 256;
    /** Leaves room below the node's message limit of 64 KB. */
    private static final int MAX_BATCH_BYTES = 48 << 10;

    private final Channel channel;
    private final int maxInFlight;
    private final Object lock = new Object();

    /* The following fields are guarded by the lock. */
    private final ArrayDeque<Pending> sendQueue = new ArrayDeque<>();
    private @Nullable Connection connection;
    private int inFlight;
    private long lastId;
    private boolean closed;

    private record Pending(Call.Builder call, ReplySink sink, long deadlineNanos) {}

    private record Sent(ReplySink sink, long deadlineNanos) {}

    /**
     * Creates a stream that is not open yet.
     *
     * @param channel the node's channel, which the caller owns
     * @param maxInFlight the maximum number of calls in flight
     */
    public NodeStream(Channel channel, int maxInFlight) {
        this.channel = channel;
        this.maxInFlight = maxInFlight;
    }

    /**
     * Submits a call.
     *
     * @param call the call without an id; the caller must not use the builder afterwards
     * @param deadlineNanos the {@link System#nanoTime} after which {@link #expire} fails the call
     * @return false, without any effect, if the stream is closed or has too many calls in flight
     */
    public boolean call(Call.Builder call, ReplySink sink, long deadlineNanos) {
        Connection current;
        synchronized (lock) {
            if (closed || inFlight >= maxInFlight) {
                return false;
            }
            inFlight++;
            sendQueue.add(new Pending(call, sink, deadlineNanos));
            if (connection == null) {
                connection = new Connection();
            }
            current = connection;
        }
        current.start();
        current.send();
        return true;
    }

    /**
     * Fails the calls whose deadline has passed, in submission order. The stream's user must call this periodically.
     */
    public void expire(long nowNanos) {
        List<ReplySink> sent = new ArrayList<>();
        List<ReplySink> unsent = new ArrayList<>();
        synchronized (lock) {
            while (!sendQueue.isEmpty() && sendQueue.peek().deadlineNanos - nowNanos <= 0) {
                unsent.add(sendQueue.remove().sink);
            }
            if (connection != null) {
                connection.expire(nowNanos, sent);
            }
            inFlight -= sent.size() + unsent.size();
        }
        Throwable cause = Status.DEADLINE_EXCEEDED
                .withDescription("The node did not respond in time.")
                .asRuntimeException();
        sent.forEach(sink -> sink.onFailure(cause, true));
        unsent.forEach(sink -> sink.onFailure(cause, false));
    }

    /** Returns the number of submitted calls without a reply. */
    public int inFlight() {
        synchronized (lock) {
            return inFlight;
        }
    }

    /** Closes the stream and fails its pending calls. Idempotent. */
    @Override
    public void close() {
        Connection current;
        synchronized (lock) {
            closed = true;
            current = connection;
        }
        if (current != null) {
            current.cancel();
        }
    }

    /** True if a node or a proxy takes no stream now, although it may take unary calls. */
    public static boolean isUnsupported(Failure failure) {
        return failure.code() == Status.Code.UNIMPLEMENTED || failure.reason().equals("OVERLOADED");
    }

    /** True for the answers that a node gives before it reads a call. */
    private static boolean isRefusal(Failure failure) {
        return failure.concernsCredentials()
                || isUnsupported(failure)
                || failure.reason().equals("NODE_STARTING");
    }

    /** One gRPC stream, from its start to its end. */
    private final class Connection implements ClientResponseObserver<CallBatch, ReplyBatch> {
        private final Map<Long, Sent> awaitingReply = new LinkedHashMap<>();
        /**
         * Null until the stream has started, because gRPC forbids sending, cancelling and readiness checks before that.
         */
        private volatile @Nullable ClientCallStreamObserver<CallBatch> requestStream;

        private @Nullable ClientCallStreamObserver<CallBatch> startingStream;
        private boolean started;
        private boolean sending;
        /** True while replies are being dispatched. Calls made by their callbacks are sent afterwards as one batch. */
        private boolean dispatching;

        private boolean ended;

        private boolean hasReplied;

        void start() {
            synchronized (lock) {
                if (started) {
                    return;
                }
                started = true;
            }
            // The stream outlives its first caller, whose context may be cancelled.
            Context.ROOT.run(() -> ClientCalls.asyncBidiStreamingCall(
                    channel.newCall(StreamServiceGrpc.getCallsMethod(), CallOptions.DEFAULT), this));
            synchronized (lock) {
                requestStream = startingStream;
            }
            if (hasEnded()) {
                cancelStream();
            }
        }

        /** Runs on the thread that starts the stream. */
        @Override
        public void beforeStart(ClientCallStreamObserver<CallBatch> stream) {
            startingStream = stream;
            stream.setOnReadyHandler(this::send);
        }

        /**
         * Sends the queued calls. Only one thread sends at a time, and it also sends the calls that others queue
         * meanwhile.
         */
        void send() {
            while (true) {
                CallBatch batch;
                ClientCallStreamObserver<CallBatch> stream = requestStream;
                synchronized (lock) {
                    if (sending || dispatching || ended || stream == null || sendQueue.isEmpty() || !stream.isReady()) {
                        return;
                    }
                    sending = true;
                    batch = takeBatch();
                }
                try {
                    stream.onNext(batch);
                } catch (IllegalStateException e) {
                    if (!hasEnded()) {
                        throw e;
                    } // The stream was just cancelled, which has already failed these calls.
                } finally {
                    synchronized (lock) {
                        sending = false;
                    }
                }
            }
        }

        private boolean hasEnded() {
            synchronized (lock) {
                return ended;
            }
        }

        private CallBatch takeBatch() {
            CallBatch.Builder batch = CallBatch.newBuilder();
            int bytes = 0;
            while (!sendQueue.isEmpty() && batch.getCallsCount() < MAX_BATCH_CALLS && bytes < MAX_BATCH_BYTES) {
                Pending next = sendQueue.remove();
                long id = ++lastId;
                Call call = next.call.setId(id).build();
                awaitingReply.put(id, new Sent(next.sink, next.deadlineNanos));
                bytes += call.getSerializedSize();
                batch.addCalls(call);
            }
            return batch.build();
        }

        @Override
        public void onNext(ReplyBatch batch) {
            List<@Nullable ReplySink> sinks = new ArrayList<>(batch.getRepliesCount());

            synchronized (lock) {
                dispatching = true;
                hasReplied = true;
                for (Reply reply : batch.getRepliesList()) {

                    Sent call = awaitingReply.remove(reply.getId());
                    inFlight -= call == null ? 0 : 1;
                    sinks.add(call == null ? null : call.sink);
                }
            }
            try {
                for (int i = 0; i < sinks.size(); i++) {
                    ReplySink sink = sinks.get(i);
                    if (sink != null) {
                        sink.onReply(batch.getReplies(i));
                    }
                }

            } finally {
                synchronized (lock) {
                    dispatching = false;
                }
                send();
            }
        }

        @Override
        public void onError(Throwable failure) {
            end(failure);
        }

        @Override
        public void onCompleted() {
            end(Status.UNAVAILABLE.withDescription("The node ended the stream.").asRuntimeException());
        }

        /** Moves timed-out calls to {@code expired}. The caller holds the lock. */
        void expire(long nowNanos, List<ReplySink> expired) {
            Iterator<Sent> iterator = awaitingReply.values().iterator();
            while (iterator.hasNext()) {
                Sent call = iterator.next();
                if (call.deadlineNanos - nowNanos > 0) {
                    return; // Later calls have later deadlines, or expire together with this one.
                }
                iterator.remove();
                expired.add(call.sink);
            }
        }

        void cancel() {
            end(Status.CANCELLED
                    .withDescription("The client closed the stream.")
                    .asRuntimeException());
            cancelStream();
        }

        private void cancelStream() {
            ClientCallStreamObserver<CallBatch> stream = requestStream;
            if (stream != null) {
                stream.cancel("closed", null);
            }
        }

        private void end(Throwable cause) {
            List<Sent> sent;
            List<Pending> unsent;
            boolean neverAccepted;
            synchronized (lock) {
                if (ended) {
                    return;
                }
                ended = true;
                connection = connection == this ? null : connection;
                neverAccepted = !hasReplied && isRefusal(Failure.of(cause, true));
                sent = List.copyOf(awaitingReply.values());
                unsent = List.copyOf(sendQueue);
                awaitingReply.clear();
                sendQueue.clear();
                inFlight -= sent.size() + unsent.size();
            }
            sent.forEach(call -> call.sink.onFailure(cause, !neverAccepted));
            unsent.forEach(pending -> pending.sink.onFailure(cause, false));
        }
    }
}
