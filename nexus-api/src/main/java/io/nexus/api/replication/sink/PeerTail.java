package io.nexus.api.replication.sink;

import io.grpc.Channel;
import io.nexus.api.peer.InboundStream;
import io.nexus.api.peer.v1.FeedServiceGrpc;
import io.nexus.api.peer.v1.TailBatch;
import io.nexus.api.peer.v1.TailRequest;
import io.nexus.api.replication.FeedMapper;
import io.nexus.crdt.Cursor;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Tail call to one peer, for all streams that are followed there. Answers are handed to the writer one by one; so
 * many are in flight as the writer can take. Used by the writer thread; only the callbacks come from gRPC.
 */
final class PeerTail {
    private static final int IN_FLIGHT = 8;
    /** So many are asked for together: each asking wakes the connection's thread. */
    private static final int ASKED_AT_ONCE = IN_FLIGHT / 2;
    /** The peer times what it hears; hearing of every batch would cost both as much as the batch. */
    private static final long ACKNOWLEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final String peer;
    private final String selfId;
    private final String clusterId;
    private final InboundStream<TailRequest, TailBatch> call;

    private long acknowledgedNanos = System.nanoTime() - ACKNOWLEDGE_NANOS;

    /** Called on the writer thread. */
    interface Events {
        void batch(PeerTail from, TailBatch batch);

        /** The call is over; {@code cause} is null if the peer ended it in good order. */
        void ended(PeerTail tail, @Nullable Throwable cause);
    }

    PeerTail(String peer, String selfId, String clusterId, Executor writer, Events events) {
        this.peer = peer;
        this.selfId = selfId;
        this.clusterId = clusterId;
        this.call = new InboundStream<>(
                IN_FLIGHT,
                ASKED_AT_ONCE,
                writer,
                batch -> events.batch(this, batch),
                cause -> events.ended(this, cause));
    }

    String peer() {
        return peer;
    }

    /** When the peer last sent anything, of {@link System#nanoTime}. */
    long heardNanos() {
        return call.lastReceivedNanos();
    }

    void open(Channel channel) {
        // Batches are handed over where they arrive.
        FeedServiceGrpc.newStub(channel).withExecutor(Runnable::run).tail(call);
    }

    void subscribe(Cursor from) {
        send(request().addSubscribe(FeedMapper.position(from)));
    }

    void unsubscribe(int stream) {
        send(request().addUnsubscribe(stream));
    }

    /** At once, or not at all if the peer heard a moment ago. */
    void acknowledge(Cursor applied) {
        long now = System.nanoTime();
        if (now - acknowledgedNanos >= ACKNOWLEDGE_NANOS && call.isReady()) {
            acknowledgedNanos = now;
            send(request().addApplied(FeedMapper.position(applied)));
        }
    }

    void close() {
        call.cancel("This node no longer follows any stream on the peer.");
    }

    private TailRequest.Builder request() {
        return TailRequest.newBuilder().setClusterId(clusterId).setFrom(selfId);
    }

    private void send(TailRequest.Builder request) {
        call.send(request.build());
    }
}
